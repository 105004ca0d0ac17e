// A whole simulated world of one seed: a disk, a node that crashes and restarts on it, its clients, and faults. run()
// returns the first violation of a promise.
//
// A life ends with a loss of power, a kill -9, a clean stop, or by the node's own decision after a device error. During
// a life the disk may become full or fail a write or a read. Between two lives, bits may flip. These faults allow three
// failures, which are violations otherwise:
// - After a flipped bit in a journal or checkpoint, the node may refuse to start with `corrupt`. The bit is then
//   flipped back, as if restored from a backup.
// - After a device error, the node may exit.
// - Reads of a partition with a damaged segment may fail.
//
// Silent loss of data is never allowed. Bits never flip in the last flushes of the journal: no later flush proves that
// these were durable, so such damage can't be distinguished from a torn write. Owner: the test. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "tests/sim/node/callers.h"
#include "tests/sim/node/config_clients.h"
#include "tests/sim/node/group_members.h"
#include "tests/sim/node/history.h"
#include "tests/sim/node/node_life.h"
#include "tests/sim/node/subscribers.h"
#include "tests/sim/node/topic_changes.h"
#include "tests/sim/node/workload.h"
#include "tests/sim/stage/shared_workload.h"

namespace sluice::broker::sim {

class NodeWorld {
 public:
  /// The clients of transactions and those of queues run without the others, so their seeds are cheap.
  enum class Clients : std::uint8_t { general, transactions, queues };
  explicit NodeWorld(std::uint64_t seed, Clients clients = Clients::general);
  ~NodeWorld();

  /// Returns the first violation, or an empty string.
  std::string run();
  std::uint64_t hash() const { return history_.hash(); }
  std::string summary() const;
  const History& history() const { return history_; }
  const TopicChanges& changes() const { return changes_; }
  const Subscribers& subscribers() const { return subscribers_; }
  const Callers& callers() const { return callers_; }
  const GroupMembers& group_members() const { return group_members_; }
  const ConfigClients& config() const { return config_; }
  const Stage& stage() const { return shared_->stage(); }

  struct Counts {
    std::uint64_t lives = 0, crashes = 0, kills = 0, stops = 0, fatal = 0, refused = 0, died_starting = 0;
    std::uint64_t full_disks = 0, device_errors = 0, flips = 0;
  };
  const Counts& counts() const { return counts_; }

 private:
  struct Flip {
    std::string path;
    std::uint64_t offset = 0;
    unsigned bit = 0;
    std::vector<std::byte> file;  ///< the content with the flipped bit
  };

  const std::string& violation() const {
    return shared_ && history_.violation().empty() ? stage().violation() : history_.violation();
  }
  bool ok() const { return violation().empty(); }
  bool one_in(std::uint64_t n) { return random_.one_in(n); }
  Millis millis(std::uint64_t least, std::uint64_t most) { return Millis(least + random_.below(most - least)); }

  void live();
  void bring_up(bool quiet);
  bool start_once(bool quiet);
  void refused(const Error& error);
  void clients_up();
  void clients_down();
  void expect_io_errors();
  void die(bool power_lost);
  void stop_cleanly();
  void fill_disk();
  void break_device();
  void flip_something();
  std::optional<std::pair<std::string, std::uint64_t>> journal_target();
  bool as_flipped() const;
  void restore_flip();
  void finish();
  void settle();
  void read_everything();
  void no_leftovers();

  // node_shared_workload.cc
  void add_shared_workload(Clients clients);
  void damage_for_one_life(const std::vector<std::string>& segments);
  void mend_segment();
  void finish_shared_workload();
  void await_shared_workload();

  const std::uint64_t seed_;
  SeededRandom random_;
  SimScheduler scheduler_;
  SimStore store_;
  History history_;
  Workload workload_;
  TopicChanges changes_;
  Subscribers subscribers_;
  Callers callers_;
  GroupMembers group_members_;
  ConfigClients config_;
  std::unique_ptr<SharedWorkload> shared_;
  Settings settings_;
  NodeIdentity identity_;
  std::unique_ptr<NodeLife> life_;
  bool formatted_ = false, serves_ = false;
  bool fault_planned_ = false;  ///< a device error is or was possible in this life
  bool disk_full_ = false;      ///< the capacity is or was limited in this life
  std::optional<Flip> flip_;    ///< in a journal or checkpoint
  std::optional<Flip> damaged_segment_;
  Counts counts_;
};

}  // namespace sluice::broker::sim
