// The two forms of an entry with direct writes. Memory and the wire have its appends. The journal has the *short* form,
// with runs in their place. Thread safety: the shard's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "broker/core/commands.h"
#include "storage/log/partition_log.h"

namespace sluice::broker {

/// Whether the entry begins with an append.
bool has_appends(ByteSpan entry);
/// These two end silently at a damaged command, because applying the entry reports it.
void for_each_append(ByteSpan entry, const std::function<void(const AppendCommand&)>& visit);
void for_each_run(ByteSpan entry, const std::function<void(const AppendRunCommand&)>& visit);

/// The short form of an entry of appends. An append without a place stays as it is.
SharedBytes shorten(ByteSpan entry,
                    const std::function<std::optional<storage::RunPlace>(const AppendCommand&)>& place_of);

struct RestoreFailure {
  PartitionId partition;
  Error error;
};
/// Reads the runs of a short entry from the segments below a group's directory, and gives the original entry. `done`
/// may be called inside this call. Errors: not_found (a segment was removed, or the entry would exceed `most_bytes`),
/// corrupt, io_error.
void restore_entry(storage::Disk& disk, std::string directory, SharedBytes entry, std::size_t most_bytes,
                   UniqueFunction<void(tl::expected<SharedBytes, RestoreFailure>)> done);

}  // namespace sluice::broker
