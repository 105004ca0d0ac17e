// Collects the figures of the cluster: when somebody asks and the last ones are old, and once a minute for the history.
// While records flow in a cluster of moderate size, it also does so every five seconds for the recent history.
//
// The figures of partitions come from records/log_figures.h. Leaders tell their consumer groups and
// queues, and each node tells its own state. Invariants: one round runs at a time, and all viewers share it.
// A part that is missing after a second is unknown. Owner: PlatformUnit, or the first shard of a node without one.
// Thread safety: its owner's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/core/console/history.h"
#include "broker/service/console/console_answers.h"

namespace sluice::broker {

struct LogFigures;
PartitionFigures surveyed_partition(const LogFigures& log);
GroupFigures surveyed_group(const pb::CoordinatedGroup& told);

class Survey {
 public:
  using Done = UniqueFunction<void(FiguresPtr)>;

  explicit Survey(ServiceContext& context) : context_(context) {}
  /// Begins the history. The node serves.
  void begin();
  /// As in ConsoleApi. The connections of HTTP limit the callers that wait.
  void figures(bool fresh, Done done);
  /// The same for `sluice status` and the metrics. Some of their problems need a round each minute. Without a history,
  /// these rounds begin with this call, and end 15 minutes after the last one.
  void watch(bool fresh, Done done);
  const History& history(bool recent) const { return recent ? recent_ : history_; }
  /// Sets the time of the next record of these positions, and whether they are stuck. `done` may be called inside this call.
  void time_positions(std::vector<std::pair<const GroupFigures*, PositionFigures*>> positions,
                      UniqueFunction<void()> done);

 private:
  struct Round;
  using RoundPtr = std::shared_ptr<Round>;
  struct Trend {
    std::uint64_t lag = 0;
    std::uint32_t growing_minutes = 0;
  };
  using Place = std::tuple<TopicId, std::int32_t, std::int64_t>;

  void begin_round();
  void ask_logs(const RoundPtr& round);
  void ask_leaders(const RoundPtr& round);
  void ask_nodes(const RoundPtr& round);
  void ask_damage(const RoundPtr& round);
  void ask_transactions(const RoundPtr& round);
  void ask_queues(const RoundPtr& round);
  /// Returns the callback for one more part of the round.
  template <class Take>
  auto part_of(const RoundPtr& round, Take take);
  void add_up(const RoundPtr& round);
  void end_round(Figures figures);
  void follow_traffic();
  void await_recent_sample(FiguresPtr before);
  void await_minute();
  void stop_watching();
  void sample(const Figures& figures);

  ServiceContext& context_;
  History history_;
  History recent_{4U << 20, History::kRecentSampleMs, History::Span::hour};
  std::optional<SteadyTime> follows_until_;  ///< nullopt: `recent_` gets no samples
  FiguresPtr latest_;
  FiguresPtr sampled_;                 ///< null: there are no rounds each minute
  std::uint64_t topics_revision_ = 0;  ///< of `latest_`
  std::vector<Done> in_round_, next_;
  std::map<std::string, Trend, std::less<>> trends_;  ///< of the groups with lag
  std::map<Place, std::int64_t> record_times_;
  SteadyTime watched_{0};  ///< the last call of watch()
  bool keeps_history_ = false;
  bool has_groups_ = false;  ///< `latest_` has kept them
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
