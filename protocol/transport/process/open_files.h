// How the process's limit of open files is divided. Connections and segment files have their own bounds, and the
// system may allow fewer. The soft limit is raised as far as that is needed and allowed. Closed standard streams are
// opened first; otherwise the next opened file would get the number of one, and the log would go into that file.
#pragma once

#include <cstdint>

namespace sluice::broker {

struct OpenFiles {
  std::uint64_t connections = 0;    ///< of the node
  std::uint64_t segment_files = 0;  ///< of a shard

  /// The number of open files that these need, together with everything else.
  std::uint64_t needed(std::uint32_t shards) const;
};

/// Reduces `wanted` to what `limit` open files have room for. Segment
/// files keep a quarter of the room, and connections get the rest.
OpenFiles fit_open_files(const OpenFiles& wanted, std::uint32_t shards, std::uint64_t limit);

/// Opens each closed standard stream on /dev/null. Called before anything else is opened.
void open_standard_streams();

/// Raises this process's soft limit to `needed` if it is lower, at most to the hard limit. Returns the resulting limit.
std::uint64_t raise_open_files(std::uint64_t needed);

/// Makes the kernel enlarge the process's descriptor table for that many open files; the table
/// never shrinks. The table also doubles by itself. But once the process has threads, each
/// doubling waits for all processors: an accept() or open() in a shard's loop took 5 to 25 ms
/// because of it. So this is called before the threads start. It takes 8 bytes per file.
void widen_descriptor_table(std::uint64_t open_files);

}  // namespace sluice::broker
