// The clients of a Fleet. Each has one request under way, at any node, and repeats it until it succeeds.
//
// - Producers get an id, and write numbered records to one partition at its leader.
// - An operator creates, grows, alters and deletes a topic, again and again. The node that has answered shows the change.
// - A consumer commits rising positions at its coordinator, and a program writes a rising setting.
//   Then it reads that setting at any node, also at a paused one.
// - A person searches a topic whose oldest records are being deleted (users_search.cc).
// - Programs contend for a lock (lock_users.h).
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "tests/sim/nodes/fleet.h"
#include "tests/sim/nodes/lock_users.h"

namespace sluice::broker::sim {

class Users {
 public:
  static constexpr const char* kOrders = "orders";  ///< the producers' topic
  static const CallerPtr& caller();

  Users(Fleet& world, Millis pace) : world_(world), pace_(pace) {}
  /// Other clients may create their topics when `others` is called.
  void begin(const std::function<void()>& others);
  /// No client begins another request.
  void wind_down() {
    winding_down_ = true;
    locks_.wind_down();
  }
  /// Reads back everything that was acknowledged.
  void check_everything();
  /// The consumer commits any offsets. A recovery moves its position back to the end of the partition.
  void expect_mended_position() { position_ = std::min<std::int64_t>(position_, producers_.front().acknowledged); }
  /// Writes a record of the true time to each Raft group, and reads the first record of first_partition().
  void probe();
  bool probes() const { return probes_ > 0; }
  /// The number of acknowledged records in kOrders.
  std::uint64_t orders() const;
  /// A partition that has records, with its group; nothing: there is none yet.
  std::optional<std::pair<PartitionId, RaftGroupId>> first_partition();
  /// A request that has not succeeded yet; empty: there is none.
  std::string waits_for() const {
    if (locks_.waits()) return "taking the lock";
    return under_way_.empty() ? "" : *under_way_.begin();
  }

 private:
  struct Producer {
    PartitionIndex partition;
    ProducerId id{-1};
    std::int32_t acknowledged = 0;
  };
  /// An attempt calls this with the error of its answer, or with none.
  using Outcome = std::function<void(const std::optional<Error>&)>;
  /// Makes attempts until one succeeds, and then calls `next`. An attempt may never call back.
  void retry(const std::string& what, const std::function<void(Outcome)>& attempt, const std::function<void()>& next);
  ShardServices* leader_of(std::string_view topic, PartitionIndex partition);

  void create(const std::string& topic, const std::function<void()>& next, std::int32_t partitions = 4);
  void change_topic(int step);
  void get_id(Producer& producer);
  void produce(Producer& producer);
  void commit();
  void configure();
  void read_setting(const std::string& key);
  void read_behind(const Producer& producer);
  void check_records(const Producer& producer, Offset from);
  void begin_searches();
  void write_searched();
  void search(const std::string& cursor);

  Fleet& world_;
  const std::chrono::microseconds pace_;
  LockUsers locks_{world_};
  std::vector<Producer> producers_;
  std::set<ProducerId> ids_;
  std::multiset<std::string> under_way_;
  std::int64_t position_ = 0, setting_ = 0;  ///< the last ones that were acknowledged
  int probes_ = 0;                           ///< under way
  bool winding_down_ = false;
  using Place = std::pair<std::int32_t, std::int64_t>;
  std::set<Place> remaining_, unfound_;  ///< the records that a search has to find, and those that it has not found yet
  std::map<PartitionIndex, std::int64_t> last_written_;
};

}  // namespace sluice::broker::sim
