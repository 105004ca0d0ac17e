// The medium of a simulated machine: a tree of files and directories that survives
// the processes using it (SimDisk). It distinguishes durable data from data that is
// only visible. A power failure loses the difference. The store also injects faults.
//
// Invariants: a name is durable only after a sync of its directory. It can be reached after a crash
// only if the names of all directories above it are durable. A rename is atomic, and is durable with
// the directory that it moves *into*. Of the unsynced operations on one name a prefix survives a crash.
// Owner: a test, or a testing::Broker; the store outlives every SimDisk on it. Thread safety: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/random.h"
#include "storage/io/disk.h"
#include "storage/sim/sim_content.h"

namespace sluice::sim {

/// A file or a directory.
struct SimNode {
  bool is_directory = false;
  SimContent content;                                       ///< files only
  std::map<std::string, std::shared_ptr<SimNode>> entries;  ///< directories only: the entries that processes see
  std::map<std::string, std::shared_ptr<SimNode>> durable_entries;
};
using SimNodePtr = std::shared_ptr<SimNode>;

enum class SimOp : std::uint8_t { read, write, sync, sync_dir, remove, open, truncate, rename, make_dirs };

/// A fault in operations that are started later. `skip` and `times` count the matching operations.
struct SimFault {
  SimOp op = SimOp::write;
  std::string path_contains = {};  ///< "" matches every path
  Errc error = Errc::io_error;     ///< io_error or no_space
  std::uint64_t skip = 0;          ///< the number of operations that succeed first
  std::uint64_t times = 1;         ///< then the number that fail, or kAlways
  std::uint64_t one_in = 1;        ///< each of them fails with a probability of 1 / one_in
  /// Only for writes: the device writes a part and reports no
  /// error. Engines then write the rest, but a dsync write fails.
  bool short_write = false;
  static constexpr std::uint64_t kAlways = std::numeric_limits<std::uint64_t>::max();
};

struct SimDiskCounters {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;  ///< includes dsync writes
  std::uint64_t dsync_writes = 0;
  std::uint64_t syncs = 0;
  std::uint64_t dir_syncs = 0;
  std::uint64_t removes = 0;
  std::uint64_t read_bytes = 0;
  std::uint64_t written_bytes = 0;
};

class SimDiskState;  // one process's side, in sim_disk.cc

class SimStore {
 public:
  /// `seed` decides what happens to the operations in flight when
  /// a process is killed, and which operations random faults hit.
  explicit SimStore(std::uint64_t seed = 1);
  SimStore(const SimStore&) = delete;
  SimStore& operator=(const SimStore&) = delete;
  ~SimStore();

  // Death. Afterwards every SimDisk on the store is dead: its operations in flight never complete, and it may be
  // destroyed before or after its Files. Call these functions before the objects of the dead process are destroyed.

  /// Simulates a power failure: a random part of the unsynced data survives (whole, torn by sectors, or nothing).
  void crash(Random& random);
  /// Simulates a killed process: written data stays visible, and no more of it
  /// became durable. Writes in flight happened in full, in part or not at all.
  void kill();

  // Faults.
  using FaultId = std::uint64_t;
  FaultId inject(SimFault fault);
  /// The next operation of this kind on a matching path fails.
  FaultId fail_next(SimOp op, std::string path_contains, Errc error = Errc::io_error) {
    return inject({.op = op, .path_contains = std::move(path_contains), .error = error});
  }
  void clear_fault(FaultId id);
  void clear_faults();
  /// `watch` is called before each operation. With clone(), a test can so keep a state from within a blocking call.
  using Watch = std::function<void(SimOp, const std::string& path)>;
  void set_watch(Watch watch) { watch_ = std::move(watch); }
  /// Operations on matching paths that start later take `extra` longer. 0 ends the stall.
  void stall(std::string path_contains, Nanos extra);
  /// Sets the number of bytes that files may use, counted in blocks
  /// of 4 KiB. Beyond it writes fail with no_space. 0 means no limit.
  void set_capacity(std::uint64_t bytes) { capacity_bytes_ = bytes; }
  /// Sets the number of files that can still be made. After that,
  /// new files fail with no_space. Removed files do not add to it.
  void set_free_files(std::uint64_t count) { free_files_ = count; }
  std::uint64_t used_bytes() const;
  storage::DiskSpace space() const;

  /// Simulates rot: flips a bit of an existing byte, in the visible and the durable content.
  void flip_bit(const std::string& path, std::uint64_t offset, unsigned bit);
  /// Overwrites existing bytes, in the visible and the durable content.
  void overwrite(const std::string& path, std::uint64_t offset, ByteSpan bytes);

  // Setup and inspection. Paths are absolute, or relative to the root.

  /// Makes directories that are durable.
  void make_durable_dirs(const std::string& path);
  /// Makes or replaces a file, which is durable together with the directories above it.
  void put_file(const std::string& path, ByteSpan content);
  /// Returns the content that a process would read.
  Result<std::vector<std::byte>> read_view(const std::string& path) const;
  /// Returns the content that is sure to survive a crash. Returns not_found if the name may not survive.
  Result<std::vector<std::byte>> read_durable(const std::string& path) const;
  /// Paths of all files, sorted.
  std::vector<std::string> files() const;
  /// Erases everything, like an emptied or exchanged disk. No SimDisk may be alive.
  void wipe();
  /// Returns another store with the same tree and the same unsynced changes. A test can crash
  /// one and continue with the other. Operations in flight on the SimDisks are not copied.
  std::unique_ptr<SimStore> clone() const;

  const SimDiskCounters& counters() const { return counters_; }
  void reset_counters() { counters_ = {}; }

 private:
  friend class SimDiskState;
  friend class SimDisk;
  friend class SimFile;
  friend class PowerLossMedium;  // keeps a store equal to a real directory
  friend class PowerLossState;
  friend class PowerLossDisk;
  friend class PowerLossFile;

  struct Assignment {  // of a name in a directory; without a target the name is removed
    SimNodePtr directory;
    std::string name;
    SimNodePtr target;
  };
  struct NameChange {
    std::uint64_t sequence = 0;
    std::vector<Assignment> assignments;  // a sync of the last one's directory makes the change durable
  };
  struct PlannedFault {
    FaultId id = 0;
    SimFault fault;
    std::uint64_t seen = 0;
  };
  struct Outcome {
    std::optional<Errc> error;
    bool short_write = false;
  };
  struct Place {
    SimNodePtr directory;  // null: there is no such directory
    std::string name;      // "" for the root
    SimNodePtr node;       // null: no such entry
  };

  Place find(const std::string& path) const;
  void change_names(std::vector<Assignment> assignments);
  std::uint64_t names_mark() const { return next_sequence_; }
  void sync_names(const SimNodePtr& directory, std::uint64_t mark);
  Result<void> make_dirs(const std::string& path);
  /// Writes the bytes for which there is space. Returns whether all were written.
  bool write(const SimNodePtr& node, std::uint64_t offset, ByteSpan from, bool durable);
  Outcome outcome_of(SimOp op, const std::string& path);
  Nanos stall_of(const std::string& path) const;
  void disks_die();
  void apply_under_way(const SimNodePtr& node, std::uint64_t offset, ByteSpan from);
  void apply_remove(const std::string& path);

  SimNodePtr root_;
  std::vector<NameChange> unsynced_names_;
  std::uint64_t next_sequence_ = 1;
  std::uint64_t capacity_bytes_ = 0;
  std::uint64_t free_files_ = std::numeric_limits<std::uint64_t>::max();
  std::vector<PlannedFault> faults_;
  Watch watch_;
  FaultId last_fault_ = 0;
  std::map<std::string, Nanos> stalls_;
  SimDiskCounters counters_;
  SeededRandom random_;
  std::vector<SimDiskState*> disks_;
};

}  // namespace sluice::sim
