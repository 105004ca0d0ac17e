#include "broker/service/console/survey.h"

#include <algorithm>
#include <set>

#include "broker/api/node_api.h"
#include "broker/api/open_transactions.h"
#include "broker/core/cluster/spread.h"
#include "broker/core/console/backlog.h"
#include "broker/core/console/lag_cause.h"
#include "broker/core/stored_values.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/service/console/queue_survey.h"
#include "broker/service/records/batch_reads.h"
#include "broker/service/records/log_figures.h"
#include "broker/service/shard_services.h"

namespace sluice::broker {
namespace {

constexpr Millis kGoodFor{1'800}, kGoodDespiteNewTopics{250}, kRoundLimit{1'000};
constexpr Millis kWatchedFor = std::chrono::minutes(15);
constexpr std::size_t kMostTimesARound = 32, kMostRecordTimes = 20'000;

void set_shares_of_fullest(const ClusterView& view, Figures& figures) {
  const pb::NodeFigures* const fullest = has_spread_groups(view) ? totals_of(figures).fullest : nullptr;
  if (fullest == nullptr) return;
  const auto is_there = [&](const PartitionPlacement& placed) {
    const GroupRow* const row = view.group_row(placed.group);
    return row == nullptr || row->names(NodeId(fullest->id()));
  };
  for (TopicFigures& sums : figures.topics)
    if (const TopicInfo* const topic = view.find(sums.id); topic != nullptr && !topic->partitions.empty())
      sums.share_of_fullest = static_cast<double>(std::ranges::count_if(topic->partitions, is_there)) /
                              static_cast<double>(topic->partitions.size());
}

}  // namespace

PartitionFigures surveyed_partition(const LogFigures& log) {
  // A leader that has started again has another term.
  const auto node = static_cast<std::uint32_t>(log.told_by.value);
  return {.start = log.start.value,
          .end = log.end.value,
          .bytes = log.bytes,
          .appended_bytes = log.appended_bytes,
          .newest_ms = log.newest_ms,
          .uncommitted_tail = log.end.value - log.committed_end.value,
          .stable = log.stable.value,
          .open_producer = log.oldest ? log.oldest->producer.id : ProducerId(-1),
          .outdated = log.outdated,
          .counter = node == 0 ? 0 : (node << 20) + static_cast<std::uint32_t>(log.term.value),
          .has_gaps = log.has_gaps,
          .aborted_before_start = log.aborted_before_start};
}

GroupFigures surveyed_group(const pb::CoordinatedGroup& told) {
  GroupFigures group{told.id(), told.state()};
  for (const auto& member : told.members())
    group.members.push_back({member.id(), member.instance(), member.client(), member.host(), member.awaited(),
                             static_cast<Contact>(member.contact())});
  group.facts = {.muted = told.muted(),
                 .turnover = {told.joins(), told.leaves(), told.failures()},
                 .self_assigned = told.self_assigned(),
                 .loss = {told.lost_records(), told.lost_topic()},
                 .last_member_failed = told.last_member_failed()};
  for (const std::string& name : told.missing_topics()) group.facts.missing_topics.push_back(name);
  for (const std::int64_t time_ms : told.restarts_ms()) group.facts.turnover.restarts_ms.push_back(time_ms);
  for (const std::string& name : told.subscribed()) group.subscribed.push_back(name);
  group.positions.reserve(static_cast<std::size_t>(told.positions_size()));
  std::string_view topic;
  for (const auto& one : told.positions()) {
    if (!one.topic().empty()) topic = one.topic();
    group.positions.push_back({.topic = std::string(topic),
                               .partition = one.partition(),
                               .position = one.offset(),
                               .committed_ms = one.committed_ms(),
                               .since_ms = one.since_ms()});
    if (one.member() > 0 && one.member() <= group.members.size()) group.positions.back().member = one.member() - 1;
  }
  return group;
}

struct Survey::Round {
  Figures figures;
  std::set<RaftGroupId> with_memory;  ///< below level 2: groups that other nodes lead
  CountedWorkers workers;
  std::size_t missing = 0;
  Clock::TimerId timer = 0;
  bool is_over = false;
};

void Survey::begin() {
  keeps_history_ = true;
  watch(true, [](const FiguresPtr&) {});
}

void Survey::watch(bool fresh, Done done) {
  watched_ = context_.clock.steady();
  figures(fresh, [this, done = std::move(done)](const FiguresPtr& taken) mutable {
    if (!sampled_) {
      sampled_ = taken;
      await_minute();
    }
    done(taken);
  });
}

void Survey::figures(bool fresh, Done done) {
  const bool has_same_topics = topics_revision_ == context_.view.topics_revision();
  if (!fresh && has_groups_ &&
      context_.clock.steady() - latest_->taken < (has_same_topics ? kGoodFor : kGoodDespiteNewTopics))
    return done(latest_);
  if (!fresh && !in_round_.empty()) return in_round_.push_back(std::move(done));
  next_.push_back(std::move(done));
  if (in_round_.empty()) begin_round();
}

// ---- A round ----

template <class Take>
auto Survey::part_of(const RoundPtr& round, Take take) {
  ++round->missing;
  return [this, alive = std::weak_ptr(alive_), round, take](const auto& answer) {
    if (alive.expired() || round->is_over) return;
    take(round->figures, answer);
    if (--round->missing == 0) add_up(round);
  };
}

void Survey::begin_round() {
  in_round_ = std::exchange(next_, {});
  topics_revision_ = context_.view.topics_revision();
  const auto round = std::make_shared<Round>();
  round->figures.self = context_.options.node;
  round->figures.time_ms = context_.clock.wall().count();
  round->figures.taken = context_.clock.steady();
  round->timer = context_.clock.call_after(kRoundLimit + Millis(100), [this, alive = std::weak_ptr(alive_), round] {
    if (!alive.expired()) add_up(round);
  });
  ask_logs(round);
  ask_leaders(round);
  ask_nodes(round);
  ask_damage(round);
  ask_transactions(round);
  ask_queues(round);
}

void Survey::ask_logs(const RoundPtr& round) {
  Figures& figures = round->figures;
  std::vector<WantedLog> logs;
  figures.buckets = buckets_in(context_.view);
  figures.broken_buckets = broken_buckets_in(context_.view);
  figures.topics.reserve(context_.view.topics().size());
  for (const auto& [name, topic] : context_.view.topics()) {
    if (topic.phase != TopicPhase::live) continue;
    const bool memory = topic.settings.storage == TopicStorage::memory;
    const auto place = static_cast<std::uint32_t>(logs.size());
    figures.topics.push_back(
        {name, topic.id, topic.internal, memory, place, static_cast<std::uint32_t>(topic.partitions.size())});
    figures.topics.back().lacks_size = lacks_telemetry_size(topic);
    figures.topics.back().is_half_restored = topic.settings.are_of_a_restore();
    PartitionIndex index(0);
    for (const PartitionPlacement& partition : topic.partitions) {
      if (memory && context_.view.level() < kLevelOfGroupRows &&
          context_.view.leadership(partition.group).leader != context_.options.node)
        round->with_memory.insert(partition.group);
      logs.push_back({partition.group, {topic.id, index}});
      index = index.next();
    }
  }
  figures.partitions.resize(logs.size());
  ask_log_figures(context_, std::move(logs), {.limit = kRoundLimit, .with_newest = true, .also_unserved = true},
                  part_of(round, [](Figures& into, const std::vector<LogFigures>& told) {
                    for (std::size_t nth = 0; nth < told.size(); ++nth)
                      if (!told[nth].error) into.partitions[nth] = surveyed_partition(told[nth]);
                  }));
}

void Survey::ask_leaders(const RoundPtr& round) {
  for (const RaftGroupId group : round->with_memory) {
    pb::ConsoleQuestion question;
    question.set_memory_of(group.value);
    ask_leader_of(
        context_, group, std::move(question), kRoundLimit,
        part_of(round, [this](Figures& into, const pb::ConsoleAnswer& answer) {
          for (const pb::MemoryFigures& told : answer.memory()) {
            const TopicInfo* const named = context_.view.find(load_topic_id(told.topic_id()).value_or(TopicId()));
            const TopicFigures* const topic = named == nullptr ? nullptr : into.topic(named->name);
            const auto index = static_cast<std::uint32_t>(told.partition());
            if (topic != nullptr && index < topic->partitions && told.start() >= 0 && told.start() <= told.end())
              into.partitions[topic->first + index] = {told.start(), told.end(), told.bytes(), told.appended_bytes(),
                                                       told.newest_ms()};
          }
        }));
  }
  const TopicInfo* const coordinators = context_.view.find(kGroupsTopic);
  if (coordinators == nullptr || coordinators->phase != TopicPhase::live) return;
  for (std::size_t index = 0; index < coordinators->partitions.size(); ++index) {
    pb::ConsoleQuestion question;
    question.set_groups_of(static_cast<std::int32_t>(index));
    const RaftGroupId raft_group = coordinators->partitions[index].group;
    const bool is_here = context_.view.leadership(raft_group).leader == context_.options.node;
    ask_leader_of(context_, raft_group, std::move(question), kRoundLimit,
                  part_of(round, [is_here](Figures& into, const pb::ConsoleAnswer& answer) {
                    into.has_all_groups &= answer.error().empty();
                    for (const pb::CoordinatedGroup& group : answer.groups())
                      into.groups.emplace_back(surveyed_group(group)).is_reported_here = is_here;
                  }));
  }
}

void Survey::ask_nodes(const RoundPtr& round) {
  pb::ConsoleQuestion question;
  question.set_node(true);
  for (const auto& [id, row] : context_.view.node_rows()) {
    if (row.state == NodeState::removed) continue;
    round->figures.missing.push_back(id);
    ask_node(context_, id, question, kRoundLimit, part_of(round, [id](Figures& into, const pb::ConsoleAnswer& answer) {
               if (answer.node().id() != id.value) return;
               into.nodes.push_back(answer.node());
               std::erase(into.missing, id);
             }));
  }
  if (context_.view.group_rows().empty()) return;
  const auto take = [](Figures& into, const ToldBalance& told) {
    into.has_all_causes &= !told.error;
    if (!told.error) into.balance = told.report;
  };
  context_.service<ShardServices>().nodes().describe_balance(nullptr, part_of(round, take));
}

/// The view knows only the damaged Raft groups. A sound cluster sends no message for this.
void Survey::ask_damage(const RoundPtr& round) {
  const ClusterView& view = context_.view;
  for (const auto& [node, row] : view.node_rows()) {
    if (row.state == NodeState::removed) continue;
    std::set<RaftGroupId> groups = view.faults(node).damaged;
    // The view of a single node has no faults.
    if (view.member_count() <= 1)
      for (const auto& [group, leadership] : view.groups()) groups.insert(group);
    for (const RaftGroupId group : groups) {
      const auto has_damage = [&](NodeId voter) { return view.faults(voter).damaged.contains(group); };
      const bool everywhere = std::ranges::all_of(view.replicas(group, context_.options.node).voters, has_damage);
      const auto take = [this, node, everywhere](Figures& into, const pb::ConsoleAnswer& answer) {
        for (const auto& id : answer.damaged_topics())
          if (const TopicInfo* const topic = context_.view.find(load_topic_id(id).value_or(TopicId())))
            into.damaged.push_back({topic->name, node, everywhere});
      };
      pb::ConsoleQuestion question;
      question.set_damage_of(group.value);
      ask_replica(context_, node, group, std::move(question), kRoundLimit, part_of(round, take));
    }
  }
}

/// Readers always wait for some young transaction, so these explain nothing.
void Survey::ask_transactions(const RoundPtr& round) {
  constexpr Millis kYoung{5'000};
  if (context_.view.find(kTransactionsTopic) == nullptr) return;
  const Millis stuck_after = context_.options.consumer_groups.stuck_after;
  TransactionFilter filter = unfinished_transactions();
  filter.longer_than = std::min(kYoung, stuck_after);
  const auto take = [stuck_after](Figures& into, const TransactionList& list) {
    into.has_all_causes &= !list.error;
    for (const TransactionDescription& one : list.transactions) {
      const std::int64_t age_ms = age_ms_of(one, WallTime(into.time_ms));
      into.transactions[one.producer.id] =
          std::make_shared<TransactionFigures>(one.id, one.owner, age_ms, age_ms >= stuck_after.count());
    }
  };
  context_.service<ShardServices>().transactions().list(nullptr, std::move(filter), part_of(round, take));
}

void Survey::ask_queues(const RoundPtr& round) {
  for (const RaftGroupId group : list_queues(context_, round->figures)) {
    pb::ConsoleQuestion question;
    question.set_queues_of(group.value);
    ask_leader_of(context_, group, std::move(question), kRoundLimit,
                  part_of(round, [this, round](Figures& into, const pb::ConsoleAnswer& answer) {
                    add_led_queues(context_, answer, round->workers, into);
                  }));
  }
}

void Survey::add_up(const RoundPtr& round) {
  round->is_over = true;
  context_.clock.cancel(round->timer);
  Figures& figures = round->figures;
  figures.has_all_groups &= round->missing == 0;
  std::ranges::sort(figures.nodes, {}, &pb::NodeFigures::id);
  std::ranges::sort(figures.groups, {}, &GroupFigures::id);
  figures.add_up();
  set_shares_of_fullest(context_.view, figures);
  if (latest_) figures.compare_with(*latest_);
  figures.requires_login = context_.auth.policy().login;
  for (const auto& [name, user] : context_.auth.users())
    for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
      if (const Secret* const secret = context_.auth.secret(name, slot);
          secret != nullptr && secret->expires_ms > figures.time_ms)
        figures.ending_secrets.emplace_back(name, secret->expires_ms);

  const std::int64_t unmoved_since_ms = figures.time_ms - context_.options.consumer_groups.stuck_after.count();
  std::vector<std::pair<const GroupFigures*, PositionFigures*>> unmoved;
  for (GroupFigures& group : figures.groups) {
    if (const auto trend = trends_.find(group.id); trend != trends_.end())
      group.growing_minutes = trend->second.growing_minutes;
    for (PositionFigures& position : group.positions)
      if (((group.has_consumers() && position.since_ms <= unmoved_since_ms) ||
           (restarts_often(group) && position.since_ms < group.facts.turnover.restarts_ms.back())) &&
          records_to_read(position) > 0)
        unmoved.emplace_back(&group, &position);
  }
  time_positions(unmoved, [this, round, unmoved, known_before = record_times_.size()] {
    // A round reads only some times, and the next one goes on. A time that nobody can read is no gap, or it would last.
    const auto lacks_time = [](const auto& one) { return one.second->next_ms < 0; };
    if (record_times_.size() != known_before && std::ranges::any_of(unmoved, lacks_time))
      round->figures.has_all_causes = false;
    end_round(std::move(round->figures));
  });
}

void Survey::time_positions(std::vector<std::pair<const GroupFigures*, PositionFigures*>> positions,
                            UniqueFunction<void()> done) {
  const auto place_of = [this](const PositionFigures& position) {
    const TopicInfo* const topic = context_.view.find(position.topic);
    return Place(topic ? topic->id : TopicId(), position.partition, position.next());
  };
  if (record_times_.size() >= kMostRecordTimes) record_times_.clear();
  std::vector<BatchRead> reads;
  std::vector<Place> places;
  for (const auto& [group, position] : positions) {
    const Place place = place_of(*position);
    if (record_times_.contains(place) || reads.size() == kMostTimesARound) continue;
    places.push_back(place);
    reads.push_back({{{}, std::get<TopicId>(place)}, PartitionIndex(position->partition), Offset(position->next())});
  }
  read_batches(
      context_, std::move(reads), kRoundLimit,
      [this, alive = std::weak_ptr(alive_), place_of, places = std::move(places), positions = std::move(positions),
       done = std::move(done)](const std::vector<BatchesRead>& read) mutable {
        if (alive.expired()) return;
        for (std::size_t nth = 0; nth < read.size(); ++nth)
          if (const auto time = time_of_record(read[nth].batches, std::get<std::int64_t>(places[nth])))
            record_times_[places[nth]] = *time;
        for (const auto& [group, position] : positions) {
          if (const auto time = record_times_.find(place_of(*position)); time != record_times_.end())
            position->next_ms = time->second;
          position->stuck =
              is_stuck(*group, *position, context_.clock.wall().count(), context_.options.consumer_groups.stuck_after);
        }
        done();
      });
}

void Survey::end_round(Figures figures) {
  latest_ = std::make_shared<const Figures>(std::move(figures));
  has_groups_ = true;
  if (keeps_history_) follow_traffic();
  const FiguresPtr shared = latest_;
  for (Done& done : std::exchange(in_round_, {})) done(shared);
  if (in_round_.empty() && !next_.empty()) begin_round();
}

// ---- The history ----

/// An idle node does not wake up for the recent history, and a large cluster does not pay for its rounds.
void Survey::follow_traffic() {
  constexpr std::size_t kMostFollowed = 2'000;
  std::size_t followed = latest_->partitions.size();
  for (const GroupFigures& group : latest_->groups) followed += group.positions.size();
  bool flows = totals_of(*latest_).bytes_a_second > 0 || latest_->fetched_a_second > 0;
  for (const QueueFigures& queue : latest_->queues)
    for (const auto& [topic, jobs] : queue.topics) {
      followed += jobs.partitions;
      flows |= jobs.done_a_second + jobs.failed_a_second > 0;
    }
  if (followed > kMostFollowed || !flows) return;
  if (!follows_until_) await_recent_sample(latest_);
  follows_until_ = latest_->taken + std::chrono::minutes(1);
}

/// It asks in the middle of the next sample's time. So it can share the round of a viewer, which is a little older.
void Survey::await_recent_sample(FiguresPtr before) {
  constexpr Millis kStep{History::kRecentSampleMs};
  static_assert(kGoodFor < kStep / 2);
  const auto take = [this, before = std::move(before)](const FiguresPtr& taken) {
    Figures step = *taken;
    step.compare_with(*before);
    recent_.record(step);
    await_recent_sample(taken);
  };
  const Millis wait = kStep + kStep / 2 - context_.clock.wall() % kStep;
  context_.clock.call_after(wait, [this, alive = std::weak_ptr(alive_), take] {
    if (alive.expired() || context_.draining) return;
    if (context_.clock.steady() > follows_until_) return follows_until_.reset();
    figures(false, take);
  });
}

void Survey::await_minute() {
  constexpr Millis kMinute = std::chrono::minutes(1), kBehindItsBeginning{500};
  context_.clock.call_after(kMinute - context_.clock.wall() % kMinute + kBehindItsBeginning,
                            [this, alive = std::weak_ptr(alive_)] {
                              if (alive.expired() || context_.draining) return;
                              if (!keeps_history_ && context_.clock.steady() - watched_ > kWatchedFor)
                                return stop_watching();
                              figures(true, [this](const FiguresPtr& taken) {
                                sample(*taken);
                                await_minute();
                              });
                            });
}

void Survey::stop_watching() {
  latest_ = sampled_ = nullptr;
  has_groups_ = false;
  trends_.clear();
  record_times_.clear();
}

void Survey::sample(const Figures& figures) {
  decltype(trends_) trends;
  for (const GroupFigures& group : figures.groups) {
    const std::uint64_t lag = group.lag();
    const auto before = trends_.find(group.id);
    // A part of the lag says nothing about the trend.
    if (!group.has_all_ends() && before != trends_.end()) trends.insert(*before);
    if (lag == 0 || !group.has_all_ends()) continue;
    trends.emplace(
        group.id,
        Trend{lag, before != trends_.end() && lag > before->second.lag ? before->second.growing_minutes + 1 : 0});
  }
  trends_ = std::move(trends);
  // The rates of a sample are those of its whole minute.
  const auto minute = std::make_shared<Figures>(figures);
  minute->compare_with(*sampled_);
  if (keeps_history_) history_.record(*minute);
  minute->groups = {};
  minute->partitions = {};
  minute->transactions = {};
  // While nobody looks, only the counters stay in memory.
  latest_ = sampled_ = minute;
  has_groups_ = false;
}

}  // namespace sluice::broker
