// The last entry that each replica of a shard has applied. A member's DiskProbe writes these notes each second. So a start
// knows that the entries up to there were committed, although no checkpoint has them. The format is text:
//
//   GROUP TERM INDEX GROUP TERM INDEX ... #CRC32C\n   and perhaps the rest of longer, earlier notes
//
// Missing or damaged notes say nothing. Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "broker/group/replica.h"

namespace sluice::broker {

std::string applied_notes_of(std::span<const std::unique_ptr<Replica>> replicas);
/// Gives each replica its note from the file. Blocking.
void recover_applied_notes(storage::Disk& disk, const std::string& path,
                           std::span<const std::unique_ptr<Replica>> replicas);

}  // namespace sluice::broker
