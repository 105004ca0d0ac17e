// All clients of a workload share the wire, the random numbers and the counts of events. Owner: a SharedWorkload.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "broker/api/topic_api.h"
#include "tests/sim/stage/wire.h"

namespace sluice::broker::sim {

inline constexpr Millis kTimeLimit{400};  ///< of a request

/// How often each kind of event has happened.
using EventCounts = std::map<std::string_view, std::uint64_t>;
/// For a summary: `3 aborts, 5 commits`.
std::string text_of(const EventCounts& counts);

using Step = std::function<void()>;
using Done = Reply<void>;

class Stage {
 public:
  /// A client usually pauses for up to `longest_pause` between two steps.
  Stage(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed, Nanos longest_pause)
      : random(seed), wire(scheduler, random, std::move(nodes)), pace(longest_pause) {}

  virtual void violate(const std::string& what) = 0;
  /// The first violation; empty: there is none.
  virtual const std::string& violation() const = 0;
  void unexpected(const Error& error) {
    violate("wrong answer: " + std::string(errc_name(error.code)) + ": " + error.message);
  }

  /// Runs a client's next step after a pause, unless the workload winds down.
  void later(Step step, int times_slower = 1) {
    wire.within(pace * times_slower, [this, step = std::move(step)] {
      if (!winding_down) step();
    });
  }
  /// Returns a callback for a call that must succeed.
  template <class Value, class Then>
  Reply<Value> expect(Then then) {
    return [this, then = std::move(then)](Result<Value> result) {
      if (!result) return unexpected(result.error());
      result.map(then);
    };
  }
  WallTime true_time() const {
    return sluice::sim::SimClockOptions().wall_start + std::chrono::duration_cast<Millis>(wire.now());
  }

  /// Makes the limits of logs and compaction tiny, and their times short.
  void tune_logs(Settings& settings, Nanos clocks_agree_for);
  /// Creates a topic whose only partition has tiny segments.
  void create_topic(const Address& address, const decltype(CreateTopicRequest::settings)& settings, const Step& then);
  void delete_records(const Address& address, Offset before, const Step& then);
  /// Reads the counters of the shards again and again.
  void watch_nodes();
  /// `counts`, and the events that the shards have counted.
  EventCounts all_counts() const;

  SeededRandom random;
  Wire wire;
  EventCounts counts;
  const Nanos pace;
  bool winding_down = false;

 protected:
  ~Stage() = default;

 private:
  void shrink_segments(const Address& address, const Step& then);

  std::map<std::pair<OwnerId, std::uint32_t>, ShardCounters> shards_;  ///< of each life
};

}  // namespace sluice::broker::sim
