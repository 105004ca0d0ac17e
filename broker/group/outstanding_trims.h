// A full disk removes trimmed segments before a checkpoint says so. After a crash, their files are missing until the replica
// has applied the trim again. So a missing segment is only a suspect until then. The Reclaimer reports those that remain.
#pragma once

#include "broker/group/group_log.h"

namespace sluice::broker {

inline bool may_have_outstanding_trims(const GroupLog& log) {
  return !log.ready() && (log.leader() == NodeId() || log.is_behind() || log.has_committed());
}

}  // namespace sluice::broker
