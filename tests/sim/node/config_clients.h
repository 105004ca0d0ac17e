// Writers and followers of the table `_config` on a simulated node. Followers take small pages at their own pace, and
// continue from their revision after a restart.
//
// The clients check five promises. An acknowledged write is in the table after every start, unless a later one has
// replaced it. The data directory is marked durably before the first write is acknowledged. Of several writes that
// expect the same revision of a key, one wins. A writer reads its own write in the node's view. The rows of a synced
// follower equal the table's at that revision, and every follower reaches the latest rows.
//
// Owner: NodeWorld. One thread.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "tests/sim/node/history.h"
#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

class ConfigClients {
 public:
  ConfigClients(SimScheduler& scheduler, History& history, const SimStore& store, std::uint64_t seed)
      : scheduler_(scheduler), history_(history), store_(store), random_(seed), active_(random_.one_in(2)) {}

  void node_up(NodeLife& life);
  /// The node died or stops. Call this before it is destroyed.
  void node_down();
  /// Sends no new writes from now on.
  void wind_down() { winding_down_ = true; }
  bool settled(std::string& why) const;

  std::uint64_t writes() const { return writes_; }
  std::uint64_t conflicts() const { return conflicts_; }
  std::uint64_t comparisons() const { return comparisons_; }

 private:
  using Values = std::map<std::string, std::string>;
  struct Follower {
    std::string prefix;
    Values synced = {}, taken = {};
    std::uint64_t revision = 0;  ///< of `synced`
    std::unique_ptr<RowReader> reader = {};
  };
  struct Acknowledged {
    std::uint64_t revision = 0;
    std::optional<std::string> value;
  };

  template <class F>
  void after(Nanos most, F run);
  ShardServices& any_shard() { return life_->api(static_cast<std::uint32_t>(random_.below(life_->shard_count()))); }
  const TableState* table() const { return life_->replica(kControllerGroup).table(kConfigTable); }
  Values rows_under(const std::string& prefix) const;
  void write();
  void written(const std::vector<RowChange>& rows, const Result<std::uint64_t>& revision);
  void follow(Follower& follower);
  void take(Follower& follower, const RowPage& page);
  void check_recovered();
  void violate(const std::string& what) { history_.violate("configuration: " + what); }

  SimScheduler& scheduler_;
  History& history_;
  const SimStore& store_;
  SeededRandom random_;
  const bool active_;  ///< in other worlds the table never exists
  const CallerPtr caller_ = std::make_shared<const Caller>();
  NodeLife* life_ = nullptr;
  std::uint64_t life_number_ = 0;
  bool winding_down_ = false;
  std::array<Follower, 3> followers_{{{"a/"}, {"b/"}, {""}}};
  std::map<std::string, Acknowledged> acknowledged_;
  std::set<std::pair<std::string, std::uint64_t>> won_;  ///< a key, and the revision that a write has replaced
  std::uint64_t last_value_ = 0, under_way_ = 0;
  std::uint64_t writes_ = 0, conflicts_ = 0, comparisons_ = 0;
};

}  // namespace sluice::broker::sim
