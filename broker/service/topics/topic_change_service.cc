#include "broker/service/topics/topic_change_service.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/core/cluster/partition_limit.h"
#include "broker/core/topics/user_topics.h"
#include "broker/service/topics/ask_controller.h"
#include "broker/service/topics/compaction_level.h"
#include "broker/service/topics/telemetry_shares.h"
#include "broker/service/topics/topic_service.h"

namespace sluice::broker {

void TopicChangeService::grow(std::vector<GrowTopicRequest> topics, Millis limit,
                              UniqueFunction<void(std::vector<Result<void>>)> done) {
  ask_controller<GrowTopicRequest, Result<void>>(
      context_, std::move(topics), limit,
      [](ServiceContext& controller, GrowTopicRequest request, Answer answer) {
        controller.service<TopicChangeService>().change_here(std::move(request), &TopicChangeService::plan_growth,
                                                             std::move(answer));
      },
      std::move(done));
}

void TopicChangeService::alter(std::vector<AlterTopicRequest> topics, Millis limit,
                               UniqueFunction<void(std::vector<Result<void>>)> done) {
  ask_controller<AlterTopicRequest, Result<void>>(
      context_, std::move(topics), limit,
      [](ServiceContext& controller, AlterTopicRequest request, Answer answer) {
        controller.service<TopicChangeService>().change_here(std::move(request), &TopicChangeService::plan_settings,
                                                             std::move(answer));
      },
      std::move(done));
}

// ---- On the controller's shard ----

/// `plan` returns the topic with the changes to make. If there are none, nothing is done.
template <class Request>
void TopicChangeService::change_here(Request request,
                                     Result<TopicInfo> (TopicChangeService::*plan)(const Request&) const,
                                     Answer answer) {
  const std::string name = request.name;
  jobs_.when_free(
      name, [this, request = std::move(request), plan, answer = std::move(answer)](Result<void> ok) mutable {
        if (ok) ok = jobs_.controller_ready();
        if (!ok) return answer(std::move(ok));
        auto topic = (this->*plan)(request);
        if (!topic) return answer(fail(topic.error()));
        if (request.validate_only || (topic->growing.empty() && !topic->altering)) return answer({});
        if (topic->settings.compacts() && !has_formats(context_, kTransactionFormats))
          return allow_compaction(
              context_, [this, request, plan, answer = std::move(answer)](const Result<void>& allowed) mutable {
                allowed ? change_here(request, plan, std::move(answer)) : answer(allowed);
              });
        jobs_.change(std::move(*topic), request.attributes,
                     [answer = std::move(answer)](std::optional<Error> error) mutable {
                       if (!error) return answer({});
                       // Somebody else has changed the topic's row. The client only has to try again.
                       if (error->code == Errc::conflict) error->code = Errc::not_ready;
                       answer(fail(std::move(*error)));
                     });
      });
}

Result<TopicInfo> TopicChangeService::live_topic(const std::string& name) const {
  const TopicInfo* const topic = context_.view.find(name);
  if (topic == nullptr || topic->phase == TopicPhase::deleting)
    return fail(Errc::unknown_topic, fmt::format("there is no topic '{}'", name.substr(0, kMaxTopicNameSize)));
  if (topic->internal) return fail(Errc::invalid_topic, fmt::format("'{}' belongs to the broker", name));
  // The topic is not whole, and no job continues with it. The next start of the controller does that.
  if (topic->phase == TopicPhase::creating || !topic->growing.empty() || topic->altering)
    return fail(Errc::not_ready, fmt::format("topic '{}' is being created or changed; retry", name));
  return *topic;
}

Result<TopicInfo> TopicChangeService::plan_growth(const GrowTopicRequest& request) const {
  auto topic = live_topic(request.name);
  if (!topic) return topic;
  const auto have = static_cast<std::int64_t>(topic->partitions.size());
  if (request.count <= have)
    return fail(Errc::invalid_partitions, fmt::format("topic '{}' has {} partitions already; it can have more, not {}",
                                                      request.name, have, request.count));
  if (request.count > static_cast<std::int64_t>(kMaxPartitionsOfTopic))
    return fail(Errc::invalid_partitions,
                fmt::format("{} partitions were asked for; a topic can have {}", request.count, kMaxPartitionsOfTopic));
  const std::int64_t more = request.count - have;
  if (request.assignments) {
    if (static_cast<std::int64_t>(request.assignments->size()) != more)
      return fail(Errc::invalid_argument, fmt::format("{} new partitions need as many assignments; {} are given", more,
                                                      request.assignments->size()));
    std::vector<std::pair<std::int32_t, std::vector<std::int32_t>>> assignments;
    for (const std::vector<std::int32_t>& nodes : *request.assignments)
      assignments.emplace_back(static_cast<std::int32_t>(have) + static_cast<std::int32_t>(assignments.size()), nodes);
    if (auto ok = check_assignments(context_, have, assignments); !ok) return fail(ok.error());
  }
  if (const std::size_t queues = context_.view.queues().queues_of(request.name).size(); queues > 0) {
    if (const UserQueues held = queues_of_user(context_.auth, request.limited_user, context_.view);
        !held.user.empty()) {
      const Access& rights = context_.auth.access_of(request.limited_user);
      const auto own =
          std::ranges::count_if(context_.view.queues().queues_of(request.name),
                                [&](const std::string& queue) { return queue_counts_for_user(rights, queue); });
      if (auto room = held.has_room_for(0, static_cast<std::size_t>(own * more)); !room) return fail(room.error());
    }
    const std::size_t count = queue_partition_count(context_.view) + queues * static_cast<std::size_t>(more);
    if (auto room = check_queue_partitions(count, partition_limit(context_.view, context_.options.max_partitions));
        !room)
      return fail(room.error());
  }
  if (auto room = jobs_.has_room_for(static_cast<std::size_t>(more), request.limited_user); !room)
    return fail(room.error());
  if (auto share = context_.service<TelemetryShares>().fit(*topic, static_cast<std::uint64_t>(request.count),
                                                           request.validate_only);
      !share)
    return fail(share.error());
  if (request.validate_only) return topic;
  auto placed = jobs_.place(static_cast<std::size_t>(more), false, topic->partitions);
  if (!placed) return fail(placed.error());
  topic->growing = std::move(*placed);
  const std::uint32_t level = context_.view.level();
  if (topic->settings.compacts() && (level == 0 || level >= kLevelOfGrowthFences))
    topic->settings.grown_to = static_cast<std::uint32_t>(request.count);
  topic->altering = topic->settings != context_.view.find(request.name)->settings;
  return topic;
}

Result<TopicInfo> TopicChangeService::plan_settings(const AlterTopicRequest& request) const {
  auto topic = live_topic(request.name);
  if (!topic) return topic;
  auto settings = change_topic_settings(with_defaults(topic->settings, context_.view.topic_defaults()), request.changes,
                                        request.replace);
  if (!settings) return fail(settings.error());
  if (!topic->settings.needs_two_replicas)
    if (auto enough = check_replicas_for(context_, *settings); !enough) return fail(enough.error());
  if (auto known = check_level_for(context_, *settings); !known) return fail(known.error());
  settings->grown_to = topic->settings.grown_to;
  const TopicSettings before = std::exchange(topic->settings, *settings);
  if (auto share = context_.service<TelemetryShares>().fit(*topic, topic->partitions.size(), request.validate_only);
      !share)
    return fail(share.error());
  topic->altering = topic->settings != before;
  return topic;
}

}  // namespace sluice::broker
