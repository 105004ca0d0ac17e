// The directory of a replica at a start: its first files, and the checkpoint from which it goes on. All calls block.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "broker/shard/shard_options.h"

namespace sluice::broker {

/// The only file in the directory of a replica that has no checkpoint yet. It is empty, or has an index in decimal digits.
inline constexpr std::string_view kInvitedFile = "invited";

std::vector<std::byte> first_checkpoint(const ShardOptions& options, RaftGroupId group, RaftConfiguration members);

/// Makes the directory and its first file, unless it has one. The caller makes the directory's name durable.
Result<void> format_replica(storage::Disk& disk, const ShardOptions& options, const Replica& replica);

struct LoadedReplica {
  storage::JournalProof proof;
  LogIndex newest;  ///< index of the newest checkpoint, which is damaged if the proof has another
  std::optional<LogIndex> invited_at = {};  ///< of an empty replica
};
/// Gives a new replica the content of its directory.
Result<LoadedReplica> load_replica(storage::Disk& disk, const ShardOptions& options, Replica& replica,
                                   bool of_any_cluster = false);

}  // namespace sluice::broker
