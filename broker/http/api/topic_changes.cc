// Topics are created, changed, trimmed and deleted.
#include <fmt/format.h>

#include <set>

#include "broker/api/topic_api.h"
#include "broker/core/console/phrases.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostTopicCommentBytes = 3U << 10;

RowAttributes comment_of(Arguments& given) {
  RowAttributes attributes;
  const std::string comment = given.optional_text("comment").value_or("");
  if (comment.size() > kMostTopicCommentBytes)
    given.refuse(fmt::format("the comment has {} bytes, and may have {}", comment.size(), kMostTopicCommentBytes));
  add_attribute(attributes, attribute::kComment, comment);
  return attributes;
}

template <class Outcome>
Result<void> first_outcome(const std::vector<Outcome>& outcomes) {
  for (const Outcome& one : outcomes)
    if (one.error) return fail(*one.error);
  return {};
}

/// The words before a number of offsets that stands for records.
std::string bound_in(const Figures& figures, const std::string& topic) {
  const TopicFigures* const sums = figures.topic(topic);
  return sums != nullptr && sums->has_gaps ? "at most " : "";
}

/// `deleted_below(partition)` is the new start. The figures have no id for a transaction of the last few seconds.
template <class DeletedBelow>
void add_transactions(const ApiCall& call, const Figures& figures, const std::string& topic, Plan& plan,
                      DeletedBelow deleted_below) {
  const TopicFigures* const sums = figures.topic(topic);
  if (sums == nullptr) return;
  std::set<std::string> ids;
  std::int32_t index = 0;
  for (const PartitionFigures& one : figures.partitions_of(*sums)) {
    if (one.stable >= deleted_below(index++) || one.open_producer.value < 0) continue;
    const auto known = figures.transactions.find(one.open_producer);
    ids.insert(known == figures.transactions.end() ? std::string() : known->second->seen_by(call.rights()).id);
  }
  for (const std::string& id : ids)
    plan.effects.push_back(
        fmt::format("An open transaction{} loses records, so readers get only a part of it if it commits.",
                    id.empty() ? id : fmt::format(" ({})", phrase::shortened(id))));
}

/// `missed(position)` is the number of records that a group will never get.
template <class Missed>
void add_readers(const ApiCall& call, const Figures& figures, const std::string& topic, Plan& plan, Missed missed) {
  for (const GroupFigures& group : figures.groups) {
    std::uint64_t records = 0;
    for (const PositionFigures& position :
         std::ranges::equal_range(group.positions, topic, {}, &PositionFigures::topic))
      records += missed(position);
    if (records > 0 && may_see_group(call.rights(), group.id))
      plan.effects.push_back(fmt::format("Group {} has not read {} of them.", group.id,
                                         bound_in(figures, topic) + phrase::count(records, "record")));
  }
  if (const TopicFigures* const sums = figures.topic(topic);
      !figures.has_all_groups || (sums != nullptr && !sums->known))
    plan.effects.emplace_back("Some leaders do not answer, so more records, groups or jobs may be affected.");
}

void add_queues(const ApiCall& call, const Figures& figures, const std::string& topic, Plan& plan,
                std::string_view fate) {
  for (const QueueFigures& queue : figures.queues)
    if (const JobSums* const jobs = queue.in_topic(topic);
        jobs != nullptr && jobs->unfinished() > 0 && may_see_group(call.rights(), queue.name))
      plan.effects.push_back(fmt::format("Queue {} has {} in the topic. {}", queue.name,
                                         bound_in(figures, topic) + phrase::count(jobs->unfinished(), "unfinished job"),
                                         fate));
  const auto is_hidden = [&](const QueueFigures& queue) {
    const JobSums* const jobs = queue.in_topic(topic);
    return jobs != nullptr && jobs->unfinished() > 0 && !may_see_group(call.rights(), queue.name);
  };
  if (std::ranges::any_of(figures.queues, is_hidden))
    plan.effects.push_back(fmt::format("A queue that you may not see has unfinished jobs in the topic. {}", fate));
}

void add_bucket(const ApiCall& call, const std::string& topic, Plan& plan, std::string_view fate) {
  if (const auto part = bucket_of_topic(topic); part && bucket_in(call.broker.cluster(call.caller), part->bucket))
    plan.effects.push_back(fmt::format("The topic belongs to the bucket {}. {}", part->bucket, fate));
}

const TopicInfo* own_topic_for(ApiCall& call, Operation operation, const std::string& name) {
  const TopicInfo* const topic = call.topic_for(operation, name);
  if (topic == nullptr || !topic->internal) return topic;
  call.fail({Errc::invalid_topic, fmt::format("'{}' belongs to the broker", name)});
  return nullptr;
}

void trim_to(const ApiCallPtr& call, const PlanPtr& plan, const std::string& name, std::vector<DeleteRecordsPart> parts,
             const std::vector<PartitionFigures>& ranges) {
  call->console.figures(true, [call, plan, name, ranges, parts = std::move(parts)](const FiguresPtr& figures) mutable {
    std::map<std::int32_t, std::int64_t> starts;
    for (std::size_t nth = 0; nth < parts.size(); ++nth) {
      const std::int64_t start = starts[parts[nth].partition.value] = plan->offsets[nth];
      parts[nth].before = Offset(start);
      if (start > ranges[nth].start)
        plan->effects.push_back(fmt::format(
            "Partition {} loses {}{} for good, and begins at offset {}.", parts[nth].partition.value,
            bound_in(*figures, name), phrase::count(static_cast<std::uint64_t>(start - ranges[nth].start), "record"),
            phrase::number(start)));
    }
    if (plan->effects.empty()) plan->effects = {"No record is deleted."};
    add_transactions(*call, *figures, name, *plan, [&](std::int32_t partition) { return starts[partition]; });
    add_readers(*call, *figures, name, *plan, [&](const PositionFigures& one) {
      return one.position < 0
                 ? 0
                 : static_cast<std::uint64_t>(std::max<std::int64_t>(starts[one.partition] - one.next(), 0));
    });
    add_queues(*call, *figures, name, *plan, "It may lose those whose records are deleted.");
    if (plan->goes_ahead(*call))
      call->broker.topics().delete_records(call->caller, std::move(parts), kApiLimit,
                                           [call, plan](const std::vector<DeleteRecordsResult>& results) {
                                             plan->report(*call, first_outcome(results));
                                           });
  });
}

}  // namespace

void post_topic_create(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  CreateTopicRequest request;
  request.name = call->given.text("name");
  request.partitions =
      static_cast<std::int32_t>(call->given.optional_number("partitions", 1, kMaxPartitionsOfTopic).value_or(-1));
  request.attributes = comment_of(call->given);
  std::ranges::copy(call->given.settings(), std::back_inserter(request.settings));
  request.validate_only = true;
  if (call->refuses_arguments()) return;
  call->broker.topics().create_topics(
      call->caller, {request}, kApiLimit, [call, plan, request](const std::vector<CreateTopicResult>& checked) mutable {
        if (call->refuses(first_outcome(checked))) return;
        plan->command =
            fmt::format("sluice topic create {} --partitions {}", shell_word(request.name), checked.front().partitions);
        plan->effects = {
            fmt::format("Topic {} is created with {}.", request.name,
                        phrase::count(static_cast<std::uint64_t>(checked.front().partitions), "partition"))};
        for (const auto& [name, value] : request.settings) {
          plan->command += " --set " + shell_word(name + "=" + value.value_or(""));
          plan->effects.push_back(fmt::format("{} is {}.", name, value.value_or("")));
        }
        plan->depends_on(plan->command);
        request.validate_only = false;
        if (plan->goes_ahead(*call))
          call->broker.topics().create_topics(call->caller, {request}, kApiLimit,
                                              [call, plan](const std::vector<CreateTopicResult>& results) {
                                                plan->report(*call, first_outcome(results));
                                              });
      });
}

void post_topic_settings(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  AlterTopicRequest request;
  request.name = call->given.text("name");
  request.attributes = comment_of(call->given);
  plan->command = "sluice topic alter " + shell_word(request.name);
  for (const auto& [name, value] : call->given.settings()) {
    request.changes.push_back(
        {name, value ? TopicSettingChange::Operation::set : TopicSettingChange::Operation::remove, value});
    plan->command += value ? " --set " + shell_word(name + "=" + *value) : " --unset " + shell_word(name);
  }
  if (request.changes.empty())
    call->given.refuse(
        R"(`settings` names nothing; send for example {"retention.ms": "3600000"}, or null for a default)");
  if (call->refuses_arguments()) return;
  const TopicInfo* const topic = own_topic_for(*call, Operation::alter_configs, request.name);
  if (topic == nullptr) return;
  const auto changed = change_topic_settings(topic->settings, request.changes, false);
  if (call->refuses(changed)) return;
  plan->depends_on(plan->command + topic->id.hex());
  const std::vector<TopicSettingText> before = describe_topic_settings(topic->settings);
  std::vector<TopicSettingText> afterwards = describe_topic_settings(*changed);
  const bool gets_share = changed->has_share() && !topic->settings.has_share();
  if (gets_share || (changed->has_share() && changed->retention_bytes < 0))
    std::ranges::find(afterwards, "retention.bytes", &TopicSettingText::name)->value = kShareValue;
  for (const TopicSettingText& after : afterwards)
    if (const auto old = std::ranges::find(before, after.name, &TopicSettingText::name);
        old == before.end() || old->value != after.value) {
      plan->effects.push_back(
          fmt::format("{}: {} -> {}", after.name, old == before.end() ? "(unset)" : old->value, after.value));
      plan->depends_on(plan->effects.back());
    }
  const auto shrinks = [](std::int64_t old, std::int64_t limit) { return limit >= 0 && (old < 0 || limit < old); };
  if (changed->deletes() &&
      (!topic->settings.deletes() || gets_share || shrinks(topic->settings.retention_ms, changed->retention_ms) ||
       shrinks(topic->settings.retention_bytes, changed->retention_bytes)))
    plan->effects.emplace_back("Records beyond the new retention are deleted for good.");
  if (changed->compacts() && !topic->settings.compacts())
    plan->effects.emplace_back("Records whose key has a later one are deleted for good. New records need a key.");
  if (plan->effects.empty()) plan->effects = {"No value changes."};
  add_bucket(*call, request.name, *plan,
             changed->deletes() ? "It stops working, and loses objects."
                                : "The retention of its data topic holds its size, and the lifetime of new objects.");
  if (plan->goes_ahead(*call))
    call->broker.topics().alter_topics(
        call->caller, {request}, kApiLimit,
        [call, plan](const std::vector<Result<void>>& results) { plan->report(*call, results.front()); });
}

void post_topic_trim(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string name = call->given.text("name");
  const std::optional<std::int32_t> only = call->given.partition();
  const Target target(call->given);
  if (call->refuses_arguments()) return;
  const TopicInfo* const topic = own_topic_for(*call, Operation::remove, name);
  if (topic == nullptr) return;
  if (!topic->settings.deletes())
    return call->fail({Errc::invalid_argument,
                       "the topic has cleanup.policy=compact; send a record without a value to delete a key"});
  if (target.offset && !only && topic->partitions.size() > 1)
    return call->fail({Errc::invalid_argument, "an offset belongs to one partition; give `partition`"});
  std::vector<std::pair<std::string, std::int32_t>> partitions;
  std::vector<DeleteRecordsPart> parts;
  for (std::int32_t nth = 0; nth < (only ? 1 : std::ssize(topic->partitions)); ++nth) {
    partitions.emplace_back(name, only.value_or(nth));
    parts.push_back({{{}, topic->id}, PartitionIndex(only.value_or(nth)), {}});
  }
  plan->is_logged = true;
  plan->command = fmt::format("sluice topic trim {} --before {}{}", shell_word(name), target.text(),
                              only ? fmt::format(" --partition {}", *only) : "");
  plan->depends_on(fmt::format("{} {} {}", plan->command, topic->id.hex(), parts.size()));
  target.look_up(call, partitions,
                 [call, plan, name, parts = std::move(parts)](std::vector<std::int64_t> offsets,
                                                              const std::vector<PartitionFigures>& ranges) mutable {
                   plan->choose(std::move(offsets));
                   trim_to(call, plan, name, std::move(parts), ranges);
                 });
}

void post_topic_delete(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string name = call->given.text("name");
  if (call->refuses_arguments() || own_topic_for(*call, Operation::remove, name) == nullptr) return;
  call->console.figures(true, [call, plan, name](const FiguresPtr& figures) {
    const TopicInfo* const topic = own_topic_for(*call, Operation::remove, name);
    if (topic == nullptr) return;
    const TopicFigures* const found = figures->topic(name);
    const TopicFigures sums = found ? *found : TopicFigures();
    plan->command = "sluice topic delete " + shell_word(name);
    plan->depends_on(topic->id.hex());
    const char* const bound = !sums.known ? "at least " : sums.has_gaps || topic->settings.compacts() ? "at most " : "";
    plan->effects = {fmt::format("Topic {} is deleted for good, with {} ({}).", name,
                                 bound + phrase::count(sums.records, "record"), size_text(sums.bytes))};
    add_readers(*call, *figures, name, *plan, [](const PositionFigures& one) { return one.lag().value_or(0); });
    add_queues(*call, *figures, name, *plan, "It loses them.");
    add_transactions(*call, *figures, name, *plan, [](std::int32_t) { return INT64_MAX; });
    add_bucket(*call, name, *plan, "All its objects are lost.");
    if (sums.newest_ms >= 0)
      plan->effects.push_back(
          fmt::format("Its newest record is {} old.", phrase::duration(figures->time_ms - sums.newest_ms)));
    if (sums.groups > 0)
      plan->effects.push_back(
          fmt::format("The positions of {} in it are deleted, too.", phrase::count(sums.groups, "group")));
    // By its id, so that a new topic of the same name stays.
    if (plan->goes_ahead(*call))
      call->broker.topics().delete_topics(
          call->caller, {{{}, topic->id}}, kApiLimit,
          [call, plan](const std::vector<DeleteTopicResult>& results) { plan->report(*call, first_outcome(results)); });
  });
}

}  // namespace sluice::broker
