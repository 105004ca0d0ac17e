#include "broker/service/topics/topic_questions.h"

#include <algorithm>
#include <utility>

#include "broker/core/stored_values.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/topics/topic_change_service.h"
#include "broker/service/topics/topic_service.h"

namespace sluice::broker {
namespace {

using AskedTopic = pb::Question::Topic;
using TopicAnswered = UniqueFunction<void(pb::Answer)>;

/// The asking node has the client's time limit. This one only has to be longer than that of a question.
constexpr Millis kForwardedLimit = std::chrono::minutes(1);

std::string bytes_of(const TopicId& id) { return std::string(as_text(std::as_bytes(std::span(id.bytes)))); }

void add_assignment(AskedTopic& to, std::int32_t partition, const std::vector<std::int32_t>& nodes) {
  pb::Question::Assignment& assignment = *to.add_assignments();
  assignment.set_partition(partition);
  for (const std::int32_t node : nodes) assignment.add_nodes(node);
}

void add_setting(AskedTopic& to, const TopicSettingChange& change) {
  pb::Question::Setting& setting = *to.add_settings();
  setting.set_name(change.name);
  setting.set_operation(static_cast<std::uint32_t>(change.operation));
  if (change.value) setting.set_value(*change.value);
}

std::optional<std::string> value_of(const pb::Question::Setting& setting) {
  return setting.has_value() ? std::optional(setting.value()) : std::nullopt;
}

void ask_for_outcome(ServiceContext& context, const pb::Question& question, UniqueFunction<void(Result<void>)> done) {
  context.service<Leaders>().ask(kControllerGroup, question,
                                 [done = std::move(done)](const pb::Answer& answer) mutable {
                                   auto error = error_of(answer);
                                   done(error ? Result<void>(fail(std::move(*error))) : Result<void>());
                                 });
}

pb::Answer answer_of(const Result<void>& outcome) {
  pb::Answer answer;
  if (!outcome) set_error(answer, outcome.error());
  return answer;
}

void answer_create(ServiceContext& context, const AskedTopic& asked, TopicAnswered done) {
  CreateTopicRequest request{
      asked.name(), asked.partitions(),    static_cast<std::int16_t>(asked.replication_factor()),       {},
      {},           asked.validate_only(), {asked.first_offsets().begin(), asked.first_offsets().end()}};
  request.attributes = load_attributes(asked);
  request.limited_user = asked.limited_user();
  request.restores = asked.restores();
  request.most_log_topics = asked.most_log_topics();
  for (const auto& each : asked.assignments())
    request.assignments.emplace_back(each.partition(), std::vector(each.nodes().begin(), each.nodes().end()));
  for (const auto& each : asked.settings()) request.settings.emplace_back(each.name(), value_of(each));
  context.service<TopicService>().create(
      {std::move(request)}, kForwardedLimit, [done = std::move(done)](std::vector<CreateTopicResult> results) mutable {
        CreateTopicResult& result = results.front();
        if (result.error) return done(answer_of(fail(*result.error)));
        pb::Answer answer;
        answer.set_number(static_cast<std::uint64_t>(result.partitions));
        result.topic.first_offsets.clear();
        if (result.topic.partitions.empty())
          result.topic.partitions.push_back({RaftGroupId(1), LeaderEpoch(0)});  // a row needs one
        answer.set_topic_row(encode_topic_row(result.topic));
        done(std::move(answer));
      });
}

void answer_remove(ServiceContext& context, const AskedTopic& asked, TopicAnswered done) {
  context.service<TopicService>().remove(
      {{{asked.name(), load_topic_id(asked.id()).value_or(TopicId())}, load_attributes(asked)}}, kForwardedLimit,
      [done = std::move(done)](const std::vector<DeleteTopicResult>& results) mutable {
        pb::Answer answer;
        if (results.front().error) set_error(answer, *results.front().error);
        answer.set_name(results.front().name);
        answer.set_topic_id(bytes_of(results.front().id));
        done(std::move(answer));
      });
}

void answer_change(ServiceContext& context, const pb::Question& question, TopicAnswered done) {
  auto changed = [done = std::move(done)](const std::vector<Result<void>>& results) mutable {
    done(answer_of(results.front()));
  };
  if (question.has_grow()) {
    const AskedTopic& asked = question.grow();
    GrowTopicRequest request{asked.name(), asked.partitions(), {}, asked.validate_only(), load_attributes(asked)};
    request.limited_user = asked.limited_user();
    if (asked.assigned()) {
      auto& assignments = request.assignments.emplace();
      for (const auto& each : asked.assignments()) assignments.emplace_back(each.nodes().begin(), each.nodes().end());
    }
    return context.service<TopicChangeService>().grow({std::move(request)}, kForwardedLimit, std::move(changed));
  }
  const AskedTopic& asked = question.alter();
  AlterTopicRequest request{asked.name(), {}, asked.replace(), asked.validate_only(), load_attributes(asked)};
  for (const auto& each : asked.settings()) {
    if (each.operation() > static_cast<std::uint32_t>(TopicSettingChange::Operation::subtract))
      return changed({fail(Errc::unsupported, "the controller does not know this change of a setting")});
    request.changes.push_back(
        {each.name(), static_cast<TopicSettingChange::Operation>(each.operation()), value_of(each)});
  }
  context.service<TopicChangeService>().alter({std::move(request)}, kForwardedLimit, std::move(changed));
}

void answer_topic_question(ServiceContext& context, const pb::Question& question,
                           UniqueFunction<void(pb::Answer)> done) {
  if (question.has_create()) return answer_create(context, question.create(), std::move(done));
  if (question.has_remove()) return answer_remove(context, question.remove(), std::move(done));
  if (question.has_grow() || question.has_alter()) return answer_change(context, question, std::move(done));
  const std::string& topic = question.create_coordinators().name();
  if (!coordinator_topic_id(topic))
    return done(answer_of(fail(Errc::unsupported, "the controller does not know the question")));
  context.service<TopicService>().create_coordinators(
      topic, [done = std::move(done)](const Result<void>& outcome) mutable { done(answer_of(outcome)); });
}

std::optional<RaftGroupId> group_of_topic_question(const pb::Question& question) {
  return controller_if(question.has_create() || question.has_remove() || question.has_grow() || question.has_alter() ||
                       question.has_create_coordinators());
}

}  // namespace

void forward_request(ServiceContext& context, const CreateTopicRequest& request,
                     UniqueFunction<void(CreateTopicResult)> done) {
  pb::Question question;
  AskedTopic& to = *question.mutable_create();
  to.set_name(request.name);
  to.set_partitions(request.partitions);
  to.set_limited_user(request.limited_user);
  to.set_restores(request.restores);
  to.set_most_log_topics(request.most_log_topics);
  to.set_replication_factor(request.replication_factor);
  for (const auto& [partition, nodes] : request.assignments) add_assignment(to, partition, nodes);
  for (const auto& [name, value] : request.settings) add_setting(to, {.name = name, .value = value});
  to.set_validate_only(request.validate_only);
  store_attributes(request.attributes, to);
  for (const std::int64_t offset : request.first_offsets) to.add_first_offsets(offset);
  context.service<Leaders>().ask(kControllerGroup, question,
                                 [name = request.name, validated = request.validate_only,
                                  done = std::move(done)](const pb::Answer& answer) mutable {
                                   const auto error = error_of(answer);
                                   auto topic = error ? fail(*error) : decode_topic_row(name, answer.topic_row());
                                   if (!topic) return done({std::move(topic.error()), {}, 0});
                                   if (validated) topic->partitions.clear();
                                   done({std::nullopt, std::move(*topic), static_cast<std::int32_t>(answer.number())});
                                 });
}

void forward_request(ServiceContext& context, const RemoveTopicRequest& removed,
                     UniqueFunction<void(DeleteTopicResult)> done) {
  pb::Question question;
  question.mutable_remove()->set_name(removed.name);
  question.mutable_remove()->set_id(bytes_of(removed.id));
  store_attributes(removed.attributes, *question.mutable_remove());
  context.service<Leaders>().ask(kControllerGroup, question,
                                 [removed, done = std::move(done)](const pb::Answer& answer) mutable {
                                   done({error_of(answer), answer.name().empty() ? removed.name : answer.name(),
                                         load_topic_id(answer.topic_id()).value_or(removed.id)});
                                 });
}

void forward_request(ServiceContext& context, const GrowTopicRequest& request,
                     UniqueFunction<void(Result<void>)> done) {
  pb::Question question;
  AskedTopic& to = *question.mutable_grow();
  to.set_name(request.name);
  to.set_partitions(request.count);
  to.set_limited_user(request.limited_user);
  to.set_assigned(request.assignments.has_value());
  if (request.assignments)
    for (const std::vector<std::int32_t>& nodes : *request.assignments) add_assignment(to, 0, nodes);
  to.set_validate_only(request.validate_only);
  store_attributes(request.attributes, to);
  ask_for_outcome(context, question, std::move(done));
}

void forward_request(ServiceContext& context, const AlterTopicRequest& request,
                     UniqueFunction<void(Result<void>)> done) {
  pb::Question question;
  AskedTopic& to = *question.mutable_alter();
  to.set_name(request.name);
  for (const TopicSettingChange& change : request.changes) add_setting(to, change);
  to.set_replace(request.replace);
  to.set_validate_only(request.validate_only);
  store_attributes(request.attributes, to);
  ask_for_outcome(context, question, std::move(done));
}

void forward_coordinators(ServiceContext& context, const std::string& topic, UniqueFunction<void(Result<void>)> done) {
  pb::Question question;
  question.mutable_create_coordinators()->set_name(topic);
  ask_for_outcome(context, question, std::move(done));
}

void add_topic_handler(ServiceContext& context) {
  context.service<QuestionHandlers>().add_for_leader(group_of_topic_question,
                                                     [&context](const pb::Question& question, TopicAnswered done) {
                                                       answer_topic_question(context, question, std::move(done));
                                                     });
}

}  // namespace sluice::broker
