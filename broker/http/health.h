// Says whether the node is live and ready, for /livez and /readyz. Kubernetes kills a container whose liveness probe
// fails, and sends no clients to one whose readiness probe fails. So the node is not live only if a restart helps:
//
//   phase      live                        ready
//   starting   yes: a restart would begin  no
//              the replay anew
//   serving    every loop turns            every loop turns, and all groups are led
//   ending     yes: it makes checkpoints   no
//
// A full disk changes neither: reads are served, and a restart
// frees no space. `sluice status` and the metrics report it.
//
// A look asks the loops of all shards and of the platform. It waits for at most kPatience, so that a probe with a
// time-out of one second gets its answer. A loop that has owed an answer for kStuckAfter is stuck. Nothing
// happens between looks. Thread safety: the thread of its Clock. Owner: OperatorServer.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

class Health {
 public:
  static constexpr Nanos kPatience = std::chrono::milliseconds(500);
  static constexpr Nanos kStuckAfter = std::chrono::seconds(10);

  /// Asks a shard's loop whether all its groups are led. The answer comes on the thread of `clock`.
  using AskShard = UniqueFunction<void(UniqueFunction<void(bool led)> answer)>;
  struct Verdict {
    bool good = false;
    std::string reason;                ///< one line
    std::vector<std::string> details;  ///< one line per shard, and one for a stuck platform
  };

  Health(Clock& clock, std::vector<AskShard> shards);
  ~Health();
  Health(const Health&) = delete;
  Health& operator=(const Health&) = delete;

  /// Also asks the platform's thread, which serves HTTP and DNS. It has no groups, so any answer is good.
  void watch_platform(AskShard ask) { loops_.push_back({std::move(ask)}); }
  void serving() { phase_ = Phase::serving; }
  void ending() { phase_ = Phase::ending; }
  /// The start has come so far that it waits for other nodes.
  void waits_for_cluster(bool has_shards) { phase_ = has_shards ? Phase::waiting : Phase::joining; }
  /// For a member, the shards' answers say whether its replicas have been in sync since the start.
  void is_member() { member_ = true; }
  bool is_starting() const { return phase_ == Phase::starting || phase_ == Phase::joining; }

  void live(UniqueFunction<void(Verdict)> done);
  void ready(UniqueFunction<void(Verdict)> done);

 private:
  enum class Phase : std::uint8_t { starting, joining, waiting, serving, ending };
  struct Asked {
    AskShard ask;
    std::optional<SteadyTime> since = {};  ///< when it was asked, if it still owes the answer
    std::optional<bool> led = {};          ///< its last answer
  };
  struct Look {
    Clock::TimerId timer = 0;
    UniqueFunction<void()> done;
  };

  void look(UniqueFunction<void()> done);
  void answered(std::size_t loop, bool led);
  bool is_stuck(const Asked& loop) const;
  Verdict judge(bool with_leaders) const;

  Clock& clock_;
  Phase phase_ = Phase::starting;
  bool member_ = false;
  const std::size_t shard_count_;
  std::vector<Asked> loops_;  ///< the shards, and then the platform
  std::vector<std::shared_ptr<Look>> looks_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
