#include "broker/core/queues/queue_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/queues/queue_rows.h"
#include "broker/core/queues/queue_settings.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/topic_pattern.h"

namespace sluice::broker {
namespace {

class QueuePlanner {
 public:
  QueuePlanner(const ClusterView& view, const pb::QueueOrder& order, const QueueRoom& room)
      : view_(view),
        order_(order),
        room_(room),
        name_(order.queue()),
        ties_(view.queues().ties_of(name_)),
        before_{name_} {
    if (const auto row = view.queues().rows().find(name_); row != view.queues().rows().end()) before_ = row->second;
    plan_.queue = before_;
    for (const std::string& topic : order.may_keep()) may_keep_.insert(topic);
  }

  Result<QueuePlan> plan() && {
    for (const auto step : {&QueuePlanner::find_or_create, &QueuePlanner::change_settings, &QueuePlanner::detach,
                            &QueuePlanner::check_keep, &QueuePlanner::attach, &QueuePlanner::check_names})
      if (auto done = (this->*step)(); !done) return fail(std::move(done.error()));
    if (!ties_.empty() && plan_.queue.rules != before_.rules) plan_.queue.phase = QueuePhase::altering;
    return std::move(plan_);
  }

 private:
  bool enlists() const { return order_.kind() == pb::QueueOrder::ENLIST; }
  bool may_keep(std::string_view topic) const { return order_.may_keep_all() || may_keep_.contains(topic); }

  Result<void> find_or_create() {
    if (auto valid = check_queue_name(name_); !valid) return valid;
    if (order_.id() != 0 && order_.id() != before_.id.value)
      return fail(Errc::unknown_queue, fmt::format("queue '{}' was deleted", name_));
    if (before_.exists() && order_.kind() == pb::QueueOrder::CREATE && order_.new_id() != before_.id.value)
      return fail(Errc::queue_exists, fmt::format("queue '{}' exists already", name_));
    if (before_.exists() || order_.kind() == pb::QueueOrder::CONFIGURE) return {};
    if (order_.kind() == pb::QueueOrder::ALTER) return fail(no_queue_named(name_));
    if (order_.creates_nothing()) return fail(Errc::not_found, no_queue_named(name_).message);
    plan_.creates = true;
    plan_.queue.id = QueueId(order_.new_id());
    plan_.queue.phase = QueuePhase::live;
    plan_.queue.made_by = order_.by_kafka() ? WorkerKind::kafka : WorkerKind::native;
    plan_.queue.awaits_topic = enlists();
    for (const auto& [name, topic] : view_.topics())
      plan_.queue.after_topics = std::max(plan_.queue.after_topics, topic.revision);
    return {};
  }

  Result<void> change_settings() {
    std::vector<TopicSettingChange> changes;
    for (const auto& one : order_.settings())
      changes.push_back({one.name(), static_cast<TopicSettingChange::Operation>(one.operation()),
                         one.has_value() ? std::optional(one.value()) : std::nullopt});
    auto changed = change_queue_settings(plan_.queue, changes, order_.replace());
    if (!changed) return fail(std::move(changed.error()));
    plan_.queue = *std::move(changed);
    // Kafka's defaults have no `keep`, so only the order itself can turn it on here.
    const auto alone = change_queue_settings({}, changes, false);
    asks_for_keep_ = alone && alone->rules.keep;
    if (plan_.queue.rules.per_key == before_.rules.per_key || ties_.empty()) return {};
    return fail(Errc::config,
                fmt::format("per_key is fixed, because queue '{}' has a topic. Create a new queue with it", name_));
  }

  Result<void> detach() {
    if (!enlists() && std::cmp_greater(order_.attach_size() + order_.detach_size(), kMostTiesAWrite))
      return fail(Errc::invalid_argument, fmt::format("one change of a queue may name {} topics", kMostTiesAWrite));
    for (const std::string& topic : order_.detach()) {
      const auto tie = ties_.find(topic);
      if (tie == ties_.end() && std::erase(plan_.queue.deleted_topics, topic) != 0) continue;
      if (tie == ties_.end()) return fail(Errc::unknown_topic, lacks_topic(topic));
      plan_.ties[topic] = {tie->second.topic, QueueTie::Phase::detaching};
    }
    return {};
  }

  Result<void> check_keep() {
    if (!plan_.queue.rules.keep) return {};
    if (!before_.rules.keep)
      for (const auto& [topic, tie] : ties_)
        if (!plan_.ties.contains(topic) && !may_keep(topic))
          return fail(
              Errc::topic_unauthorized,
              fmt::format(
                  "keep makes topics hold their records, so it needs the right 'write' or 'alter_configs' on each "
                  "topic of queue '{}'. An administrator grants it with `sluice auth allow USER --produce TOPIC`",
                  name_));
    if (asks_for_keep_ || order_.creates_nothing() || !(plan_.creates || before_.awaits_topic)) return {};
    // Only a topic that is about to be attached decides.
    for (const std::string& topic : order_.attach())
      if (!may_keep(topic) && readable(topic)) return give_up_keep(topic);
    return {};
  }

  Result<void> give_up_keep(const std::string& topic) {
    plan_.note = fmt::format(
        "queue '{0}' has neither keep nor per_key, because its creator may only read topic '{1}'. So retention can "
        "delete unread "
        "jobs. A user with the right 'write' or 'alter_configs' on the topic turns keep on with `sluice queue set {2} "
        "keep=true`. "
        "per_key needs a new queue: `sluice queue delete {2}`, then `sluice queue create {2} --topic {1} per_key={3}`",
        name_, topic, shell_word(name_), std::max(1U, plan_.queue.rules.per_key));
    plan_.queue.given.erase(std::string(kPerKeySetting));
    plan_.queue.given[std::string(kKeepSetting)] = "false";
    return derive_queue_rules(plan_.queue);
  }

  Result<void> attach() {
    if (order_.attach().empty()) return {};
    if (!plan_.queue.exists()) return fail(no_queue_named(name_));
    const std::size_t have = queue_partition_count(view_) + room_.planned_partitions;
    for (const std::string& topic : order_.attach()) {
      if (ties_.contains(topic) && plan_.ties.contains(topic))
        return fail(Errc::invalid_argument, fmt::format("one change can't both add and remove topic '{}'", topic));
      if (ties_.contains(topic) || plan_.ties.contains(topic)) continue;
      plan_.has_more = plan_.ties.size() == kMostTiesAWrite;
      if (plan_.has_more) break;
      auto attached = attach_one(topic, have);
      if (!attached && !enlists()) return attached;
      if (!attached) plan_.refused.emplace(topic, std::move(attached.error()));
    }
    if (plan_.creates && plan_.ties.empty())
      for (const auto& [topic, error] : plan_.refused)
        if (error.code != Errc::unknown_topic) return fail(error);
    return {};
  }

  Result<void> attach_one(const std::string& name, std::size_t have) {
    if (order_.creates_nothing()) return fail(Errc::not_found, lacks_topic(name));
    if (const auto pattern = TopicPattern::parse(name); !enlists() && pattern && !pattern->is_literal())
      return fail(Errc::invalid_topic,
                  fmt::format("'{0}' is a pattern, and a queue stores only the names of topics. Leave it out here, and "
                              "give it to the workers: `sluice work '{0}' --queue {1} -- PROGRAM`",
                              name, shell_word(name_)));
    const auto topic = readable(name);
    if (!topic) return fail(topic.error());
    if (plan_.queue.rules.keep && !may_keep(name))
      return fail(Errc::topic_unauthorized,
                  fmt::format("queue '{0}' would make topic '{1}' keep its records, which needs the right 'write' or "
                              "'alter_configs' on the "
                              "topic. A user with that right runs `sluice queue {3} {2} --topic {1}`",
                              name_, name, shell_word(name_), plan_.creates ? "create" : "set"));
    const std::size_t with_it = plan_.partitions + (*topic)->partitions.size() + (*topic)->growing.size();
    if (auto room = check_queue_partitions(have + with_it, room_.most); !room) return room;
    if (auto room = room_.caller.has_room_for(0, with_it); !room) return room;
    plan_.partitions = with_it;
    plan_.ties[name] = {(*topic)->id, QueueTie::Phase::attaching, joins_from_start(**topic)};
    std::erase(plan_.queue.deleted_topics, name);
    plan_.queue.awaits_topic = false;
    return {};
  }

  /// Sluice's workers miss no job of a topic that is newer than the queue, even if none of them ran when it appeared.
  bool joins_from_start(const TopicInfo& topic) const {
    return order_.from_start() || (enlists() && !order_.by_kafka() && topic.after_queues > plan_.queue.after_topics);
  }

  Result<void> check_names() {
    plan_.writes = plan_.creates || !plan_.ties.empty() || plan_.queue.given != before_.given ||
                   plan_.queue.deleted_topics != before_.deleted_topics;
    if (!plan_.writes || before_.revision != 0) return {};
    if (view_.queues().rows().size() + room_.planned_names < room_.most) return room_.caller.has_room_for(1, 0);
    return fail(
        Errc::limit_reached,
        fmt::format("there may be only {} queues: delete queues that nobody needs, or raise topics.max_partitions",
                    room_.most));
  }

  /// A topic that is being created counts, because its job ends before the queue's commands are sent.
  Result<const TopicInfo*> readable(const std::string& name) const {
    const TopicInfo* const topic = view_.find(name);
    if (is_reserved_topic_name(name))
      return fail(Errc::invalid_topic, fmt::format("topic '{}' is internal, and can't have a queue", name));
    if (topic == nullptr || topic->phase == TopicPhase::deleting)
      return fail(Errc::unknown_topic, fmt::format("there is no topic '{}'", name.substr(0, kMaxTopicNameSize)));
    if (topic->settings.storage == TopicStorage::memory)
      return fail(
          Errc::invalid_topic,
          fmt::format("'{}' is a memory topic, and can't have a queue: use a queue group, or a topic on disk", name));
    return topic;
  }

  std::string lacks_topic(const std::string& topic) const {
    return fmt::format("queue '{}' does not have topic '{}'", name_, topic.substr(0, kMaxTopicNameSize));
  }

  const ClusterView& view_;
  const pb::QueueOrder& order_;
  const QueueRoom& room_;
  const std::string& name_;
  const QueueView::Ties& ties_;
  QueueDefinition before_;
  std::set<std::string_view> may_keep_;
  bool asks_for_keep_ = false;
  QueuePlan plan_;
};

}  // namespace

const TopicInfo* tied_topic(const ClusterView& view, const QueueTie& tie) {
  const TopicInfo* const topic = view.find(tie.topic);
  return topic != nullptr && topic->phase != TopicPhase::deleting ? topic : nullptr;
}

bool is_queue_settled(const ClusterView& view, std::string_view name) {
  const auto row = view.queues().rows().find(name);
  if (row == view.queues().rows().end() || row->second.phase == QueuePhase::absent) return true;
  return row->second.phase == QueuePhase::live &&
         std::ranges::all_of(view.queues().ties_of(name), [&](const auto& tie) {
           return tie.second.phase == QueueTie::Phase::attached && tied_topic(view, tie.second) != nullptr;
         });
}

const QueueDefinition* enlisted_already(const ClusterView& view, const pb::QueueOrder& order) {
  const QueueDefinition* const queue = view.queues().find(order.queue());
  if (order.kind() != pb::QueueOrder::ENLIST || queue == nullptr || (order.id() != 0 && order.id() != queue->id.value))
    return nullptr;
  for (const std::string& topic : order.attach())
    if (attached_topic(view, order.queue(), topic) == nullptr) return nullptr;
  return queue;
}

Result<QueuePlan> plan_queue(const ClusterView& view, const pb::QueueOrder& order, const QueueRoom& room) {
  return QueuePlanner(view, order, room).plan();
}

}  // namespace sluice::broker
