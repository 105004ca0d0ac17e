// Key-value views of one compacted topic. They raise a counter with conditional writes, and set and remove other keys.
// The promises:
// - Each step of the counter follows the one before it in the log. So no step is lost or doubled.
// - At every moment, each partition of a view equals the uncompacted log behind some batch.
// - A watch that applies its changes has the view's entries.
//
// The uncompacted log is made of the writes' outcomes, so the first two are checked at the end.
// Owner: Users. Thread safety: one thread.
#pragma once

#include <sluice/key_value.h>

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Tally {
 public:
  struct Counts {
    std::uint64_t steps = 0, conflicts = 0;
  };

  /// The calls of the processes must outlast every fault.
  Tally(Promises& promises, std::uint64_t seed, const std::vector<Process*>& processes);

  void step(bool busy);
  std::string unsettled() const;
  /// Checks the log, and closes the views.
  void close();
  const Counts& counts() const { return counts_; }

 private:
  static constexpr std::int32_t kPartitions = 2;
  using State = std::map<std::string, std::string>;
  using Writes = std::vector<KeyValueWrite>;
  struct Holder {
    Process* process = nullptr;
    std::optional<KeyValue> view = {};
    State watched = {};
    bool calling = false;
  };
  struct History {
    std::map<std::int64_t, Writes> batches;  ///< by offset
    std::set<State> shown;
  };
  static void replay(const Writes& writes, State& state);
  void make_topic();
  void open(Holder& holder);
  void look_at(const KeyValue& view);
  Writes next_step(const KeyValue& view) const;
  void write(Holder& holder, Writes writes);
  void check(History history);

  Promises& promises_;
  SeededRandom random_;
  std::deque<Holder> holders_;
  std::map<std::int32_t, History> histories_;  ///< by partition
  bool made_ = false, closed_ = false;
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
