// Converts between RaftMessage and libraft's message, and checks messages from peers before the core sees them.
// The core's own checks are asserts, and the packaged library is built without them. Owner: RaftGroup::Core.
#pragma once

#include <vector>

#include "broker/raft/raft_group.h"
#include "broker/raft/raft_library.h"

namespace sluice::broker {

/// The fault of a message, regardless of the group's state; nullptr: none.
const char* fault_of(const RaftMessage& message, NodeId self);
/// Converts a message for the core. `entries` are the converted entries
/// of to_core_entries(). A snapshot's configuration is left out.
raft_message to_core(const RaftMessage& message, raft_entry* entries);
RaftMessage from_core(const raft_message& message, NodeId self);
/// Converts entries for the core, which borrows their payloads. The core frees `batch` when it has finished with them.
void to_core_entries(std::span<const Entry> entries, void* batch, std::vector<raft_entry>& out);

}  // namespace sluice::broker
