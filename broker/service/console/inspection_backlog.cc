// The part of Inspection that collects the figures of one backlog. It asks only leaders, and shares no answer between
// calls. So the backlog has each record that was acknowledged before the call.
#include <fmt/format.h>

#include "broker/api/access_api.h"
#include "broker/core/console/backlog.h"
#include "broker/core/console/lag_cause.h"
#include "broker/core/console/phrases.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/console/inspection.h"
#include "broker/service/console/survey.h"
#include "broker/service/queues/queue_figures.h"
#include "broker/service/records/batch_reads.h"
#include "broker/service/records/log_figures.h"

namespace sluice::broker {
namespace {

constexpr Millis kBacklogStepLimit{2'000};
constexpr std::size_t kBacklogReadsAtOnce = 32;

/// One call. The questions under way keep it alive.
class BacklogCensus : public std::enable_shared_from_this<BacklogCensus> {
 public:
  using Done = UniqueFunction<void(Result<native::pb::Backlog>)>;
  BacklogCensus(ServiceContext& context, std::weak_ptr<int> alive, std::string name, Done done)
      : context_(context), alive_(std::move(alive)), name_(std::move(name)), done_(std::move(done)) {}

  /// Another node may just have added a topic or a partition.
  void begin() { catch_up_view(context_, then(&BacklogCensus::ask_by_name)); }

 private:
  template <class Answer>
  UniqueFunction<void(Answer)> then(void (BacklogCensus::*step)(const Answer&)) {
    return [self = shared_from_this(), step](const Answer& answer) {
      if (!self->alive_.expired()) ((*self).*step)(answer);
    };
  }
  void end_unknown(std::string_view why) {
    done_(fail(Errc::not_ready, fmt::format("the backlog is unknown, because {}", why)));
  }
  void end_absent() {
    done_(fail(Errc::unknown_group, fmt::format("there is no group or queue '{}'", phrase::shortened(name_))));
  }

  void ask_by_name(const Result<void>& caught_up) {
    if (!caught_up) return end_unknown(caught_up.error().message);
    const QueueDefinition* const queue = context_.view.queues().find(name_);
    if (queue == nullptr) return ask_coordinator();
    for (const auto& [topic, tie] : context_.view.queues().ties_of(name_))
      if (tie.phase == QueueTie::Phase::attaching) return end_unknown("the queue is getting a topic; retry");
    describe_queue_figures(context_, QueueRights(context_, nullptr), *queue, then(&BacklogCensus::take_queue));
  }

  void take_queue(const DescribedQueue& described) { done_(backlog_of(QueueFigures::of(described))); }

  void ask_coordinator() {
    if (context_.view.find(kGroupsTopic) == nullptr) return end_absent();
    const PartitionIndex partition = coordinator_partition(name_);
    const auto route = context_.route({std::string(kGroupsTopic), {}}, partition);
    if (!route) return end_unknown("the group has no coordinator; retry");
    pb::ConsoleQuestion question;
    question.set_groups_of(partition.value);
    question.set_only_group(name_);
    ask_leader_of(context_, route->group, std::move(question), kBacklogStepLimit, then(&BacklogCensus::take_group));
  }

  /// The ends are read after the positions. So they have the records that a member wrote before it committed.
  void take_group(const pb::ConsoleAnswer& answer) {
    if (!answer.error().empty()) return end_unknown("the group's coordinator has not answered; retry");
    for (const pb::CoordinatedGroup& told : answer.groups())
      if (told.id() == name_) group_ = surveyed_group(told);
    if (group_.id != name_) return end_absent();
    std::vector<WantedLog> logs;
    for (const std::string& name : topics_read_by(group_)) {
      const TopicInfo* const topic = context_.view.find(name);
      if (topic == nullptr || topic->phase != TopicPhase::live) continue;
      figures_.topics.push_back({.name = name,
                                 .id = topic->id,
                                 .first = static_cast<std::uint32_t>(logs.size()),
                                 .partitions = static_cast<std::uint32_t>(topic->partitions.size())});
      for (PartitionIndex index(0); const PartitionPlacement& placed : topic->partitions) {
        logs.push_back({placed.group, {topic->id, index}});
        index = index.next();
      }
    }
    ask_log_figures(context_, std::move(logs), {.limit = kBacklogStepLimit, .only_leaders = true},
                    then(&BacklogCensus::take_ends));
  }

  void take_ends(const std::vector<LogFigures>& told) {
    for (const LogFigures& log : told)
      figures_.partitions.push_back(log.error ? PartitionFigures() : surveyed_partition(log));
    group_ = with_all_partitions(group_, figures_);
    if (!group_.has_all_ends()) return done_(backlog_of(group_));
    for (PositionFigures& one : group_.positions) {
      const TopicInfo* const topic = context_.view.find(one.topic);
      const bool unmoved = (group_.has_consumers() || restarts_often(group_)) && one.since_ms >= 0 &&
                           WallTime(one.since_ms) + stuck_after() <= context_.clock.wall();
      if (topic != nullptr && records_to_read(one) > 0 && (unmoved || topic->settings.compacts()))
        doubtful_.push_back(&one);
    }
    reads_until_ = context_.clock.steady() + kBacklogStepLimit;
    read_next_records();
  }

  /// Only the next record tells whether a position is stuck, and whether compaction has left anything to read.
  void read_next_records() {
    if (doubtful_.empty()) return done_(backlog_of(group_));
    std::vector<BatchRead> reads;
    for (auto at = doubtful_.rbegin(); at != doubtful_.rend() && reads.size() < kBacklogReadsAtOnce; ++at)
      reads.push_back({{(*at)->topic, {}}, PartitionIndex((*at)->partition), Offset((*at)->next())});
    read_batches(context_, std::move(reads), kBacklogStepLimit, then(&BacklogCensus::take_next_records));
  }

  /// A partition without a read counts in full. The reads go on only while they lower the backlog.
  void take_next_records(const std::vector<BatchesRead>& reads) {
    bool lowered = false;
    for (const BatchesRead& read : reads) {
      PositionFigures& one = *doubtful_.back();
      doubtful_.pop_back();
      if (read.error) continue;
      one.at_last_gap = !has_record_below(read, Offset(one.end - one.uncommitted_tail));
      one.next_ms = time_of_record(read.batches, one.next()).value_or(-1);
      one.stuck = is_stuck(group_, one, context_.clock.wall().count(), stuck_after());
      lowered |= one.at_last_gap || one.stuck;
    }
    if (!lowered || context_.clock.steady() > reads_until_) doubtful_.clear();
    read_next_records();
  }

  Millis stuck_after() const { return context_.options.consumer_groups.stuck_after; }

  ServiceContext& context_;
  const std::weak_ptr<int> alive_;
  const std::string name_;
  Done done_;
  GroupFigures group_;
  Figures figures_;                         ///< only the group's topics
  std::vector<PositionFigures*> doubtful_;  ///< in `group_`; the last ones are read first
  SteadyTime reads_until_{0};
};

}  // namespace

void Inspection::backlog(const CallerPtr& caller, const std::string& name,
                         UniqueFunction<void(Result<native::pb::Backlog>)> done) {
  if (name.empty()) return done(fail(Errc::invalid_group, "the name is empty; name a consumer group or a queue"));
  if (auto allowed = access_.require(*caller, {Resource::group, Operation::describe}, name); !allowed)
    return done(fail(allowed.error()));
  std::make_shared<BacklogCensus>(context_, alive_, name, std::move(done))->begin();
}

}  // namespace sluice::broker
