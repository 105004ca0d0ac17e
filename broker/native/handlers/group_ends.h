// The last steps of DESCRIBE_GROUP: the ends of the partitions, and the transactions that the group waits for.
#pragma once

#include "broker/core/groups/group_facts.h"
#include "broker/native/call.h"
#include "protocol/native/groups.pb.h"

namespace sluice::broker {

void reply_with_ends(NativeCallPtr call, native::pb::GroupDescription group, const PendingCommits& pending);

}  // namespace sluice::broker
