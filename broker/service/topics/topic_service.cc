#include "broker/service/topics/topic_service.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/commands.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/topics/ask_controller.h"
#include "broker/service/topics/compaction_level.h"
#include "broker/service/topics/telemetry_shares.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// The name of a topic in Kafka's metrics. Two topics with the same name there can't both exist. Topics of logs are
/// exempt, because their services choose the names.
std::string metric_name(std::string topic) {
  if (!is_log_topic(topic)) std::ranges::replace(topic, '.', '_');
  return topic;
}

/// The nodes of each group that takes partitions. They ascend. Without rows, all groups are on the same nodes.
std::set<std::vector<std::int32_t>> replica_sets(const ServiceContext& context) {
  std::set<std::vector<std::int32_t>> sets;
  const auto add = [&](const std::vector<NodeId>& members) {
    std::vector<std::int32_t> nodes(members.size());
    std::ranges::transform(members, nodes.begin(), [](NodeId node) { return node.value; });
    std::ranges::sort(nodes);
    sets.insert(std::move(nodes));
  };
  for (const auto& [group, row] : context.view.group_rows())
    if (group != kControllerGroup) add(row.members);
  if (sets.empty()) add(context.view.listed_replicas(kControllerGroup, context.options.node).all);
  return sets;
}
/// A node that has joined a moment ago counts, because its replicas follow by themselves.
std::size_t replica_count(const ServiceContext& context) {
  return std::clamp<std::size_t>(context.view.member_count(), 1, kMostVoters);
}

}  // namespace

Result<void> check_replicas_for(const ServiceContext& context, const TopicSettings& settings) {
  if (!settings.needs_two_replicas) return {};
  if (replica_count(context) < kMostVoters)
    return fail(Errc::config,
                "min.insync.replicas: '2' needs a cluster of three nodes, since one replica acknowledges a write here: "
                "leave this setting out");
  for (const auto& [group, leadership] : context.view.groups()) {
    // A new group begins with three voters, although it may have no leader yet that says so.
    if (const GroupRow* const row = context.view.group_row(group); row != nullptr && row->first) continue;
    if (context.view.replicas(group, context.options.node).voters.size() < 2)
      return fail(Errc::not_ready, "min.insync.replicas=2 has to wait until the new nodes have their copies; retry");
  }
  return {};
}

Result<void> check_assignments(const ServiceContext& context, std::int64_t first,
                               const std::vector<std::pair<std::int32_t, std::vector<std::int32_t>>>& assignments) {
  const auto sets = replica_sets(context);
  const std::vector<std::int32_t>& members = *sets.begin();
  std::vector<bool> named(assignments.size());
  for (const auto& [index, nodes] : assignments) {
    const std::int64_t nth = index - first;
    if (nth < 0 || nth >= static_cast<std::int64_t>(named.size()) || named[static_cast<std::size_t>(nth)])
      return fail(Errc::invalid_argument, fmt::format("assignments must name partitions {} to {} once each", first,
                                                      first + static_cast<std::int64_t>(named.size()) - 1));
    named[static_cast<std::size_t>(nth)] = true;
    std::vector<std::int32_t> ascending = nodes;
    std::ranges::sort(ascending);
    if (sets.contains(ascending)) continue;
    if (sets.size() > 1)
      return fail(Errc::invalid_argument,
                  fmt::format("partition {} must be assigned to the members of a Raft group, such as {}. The cluster "
                              "places partitions by itself, so leave the assignment out",
                              index, fmt::join(members, ", ")));
    if (members.size() > 1)
      return fail(Errc::invalid_argument,
                  fmt::format("partition {} must be assigned to the nodes {}: every partition has "
                              "a replica on each of them",
                              index, fmt::join(members, ", ")));
    return fail(Errc::invalid_argument,
                fmt::format("partition {} is assigned to nodes that are not in the cluster; it has node {} alone",
                            index, members.front()));
  }
  return {};
}

TopicService::TopicService(ServiceContext& context, TopicJobs& jobs) : context_(context), jobs_(jobs) {
  context.offer(*this);
  add_topic_handler(context);
}

void TopicService::create(std::vector<CreateTopicRequest> topics, Millis limit,
                          UniqueFunction<void(std::vector<CreateTopicResult>)> done) {
  ask_controller<CreateTopicRequest, CreateTopicResult>(
      context_, std::move(topics), limit,
      [](ServiceContext& controller, CreateTopicRequest request, UniqueFunction<void(CreateTopicResult)> answer) {
        controller.service<TopicService>().create_here(std::move(request), std::move(answer));
      },
      std::move(done));
}

void TopicService::remove(std::vector<RemoveTopicRequest> topics, Millis limit,
                          UniqueFunction<void(std::vector<DeleteTopicResult>)> done) {
  ask_controller<RemoveTopicRequest, DeleteTopicResult>(
      context_, std::move(topics), limit,
      [](ServiceContext& controller, RemoveTopicRequest topic, UniqueFunction<void(DeleteTopicResult)> answer) {
        controller.service<TopicService>().remove_here(topic, std::move(answer));
      },
      std::move(done));
}

// ---- On the controller's shard ----

Result<std::int32_t> TopicService::count_partitions(const CreateTopicRequest& request) const {
  std::int64_t partitions = request.partitions;
  if (!request.assignments.empty()) {
    if (request.partitions != -1 || request.replication_factor != -1)
      return fail(Errc::invalid_argument, "give replica assignments, or counts of partitions and replicas, not both");
    partitions = static_cast<std::int64_t>(request.assignments.size());
    if (auto ok = check_assignments(context_, 0, request.assignments); !ok) return fail(ok.error());
  } else if (const std::size_t nodes = replica_count(context_);
             request.replication_factor != -1 &&
             (request.replication_factor < 1 || std::cmp_greater(request.replication_factor, nodes))) {
    if (nodes == kMostVoters)
      return fail(Errc::invalid_replication,
                  fmt::format("replication factor {} can't be had: every partition has three replicas",
                              request.replication_factor));
    return fail(Errc::invalid_replication, fmt::format("replication factor {} can't be had: the cluster has {} node{}",
                                                       request.replication_factor, nodes, nodes == 1 ? "" : "s"));
  }
  if (partitions == -1 && is_telemetry_topic(request.name)) partitions = usual_telemetry_partitions(request.name);
  if (partitions == -1) partitions = context_.options.default_partitions;
  if (partitions < 1 || partitions > static_cast<std::int64_t>(kMaxPartitionsOfTopic))
    return fail(Errc::invalid_partitions,
                fmt::format("{} partitions were asked for; 1 to {} are possible", partitions, kMaxPartitionsOfTopic));
  return static_cast<std::int32_t>(partitions);
}

Result<std::vector<Offset>> TopicService::check_first_offsets(const CreateTopicRequest& request,
                                                              std::int32_t partitions, TopicStorage storage) {
  std::vector<Offset> first;
  if (request.first_offsets.empty()) return first;
  if (storage == TopicStorage::memory)
    return fail(Errc::invalid_argument, "a memory topic begins where the broker says: leave its first offsets out");
  if (request.first_offsets.size() != static_cast<std::size_t>(partitions))
    return fail(Errc::invalid_argument,
                fmt::format("{} first offsets were given for {} partitions", request.first_offsets.size(), partitions));
  for (const std::int64_t offset : request.first_offsets) {
    if (!may_begin_at(offset))
      return fail(Errc::invalid_argument,
                  fmt::format("a partition can't begin at offset {}; 0 to {} are possible", offset, kMostFirstOffset));
    first.emplace_back(offset);
  }
  return first;
}

Result<CreateTopicResult> TopicService::plan(const CreateTopicRequest& request) {
  if (auto name = check_topic_name(request.name); !name) return fail(name.error());
  if (context_.view.find(request.name) != nullptr)
    return fail(Errc::topic_exists, fmt::format("topic '{}' already exists", request.name));
  const std::string in_metrics = metric_name(request.name);
  if (const auto like = metric_names_.lower_bound({in_metrics, {}});
      like != metric_names_.end() && like->first == in_metrics)
    return fail(Errc::invalid_topic, fmt::format("topic '{}' is too like '{}', which exists: '.' and '_' are one in "
                                                 "the names of Kafka's metrics",
                                                 request.name, like->second));
  const auto has_logs = [](const auto& names) { return is_log_topic(names.second); };
  if (request.most_log_topics != 0 &&
      std::cmp_greater_equal(std::ranges::count_if(metric_names_, has_logs), request.most_log_topics))
    return fail(Errc::limit_reached, fmt::format("the cluster has {} topics of logs already", request.most_log_topics));
  CreateTopicResult planned;
  TopicInfo& topic = planned.topic;
  topic.name = request.name;
  topic.replication_factor = static_cast<std::int16_t>(replica_count(context_));
  const auto count = count_partitions(request);
  if (!count) return fail(count.error());
  planned.partitions = *count;
  for (const auto& [name, value] : with_telemetry_settings(request.name, request.settings)) {
    if (!value) return fail(Errc::config, fmt::format("{} has no value", name.substr(0, 100)));
    if (auto set = set_topic_setting(topic.settings, name, *value); !set) return fail(set.error());
  }
  if (auto enough = check_replicas_for(context_, topic.settings); !enough) return fail(enough.error());
  topic.settings = with_defaults(std::move(topic.settings), context_.view.topic_defaults());
  if (auto sound = check_compaction(topic.settings); !sound) return fail(sound.error());
  if (auto known = check_level_for(context_, topic.settings); !known) return fail(known.error());
  auto first_offsets = check_first_offsets(request, *count, topic.settings.storage);
  if (!first_offsets) return fail(first_offsets.error());
  topic.first_offsets = std::move(*first_offsets);
  topic.id = context_.random.topic_id();
  const auto partitions = static_cast<std::size_t>(*count);
  if (auto room = jobs_.has_room_for(partitions, request.limited_user); !room) return fail(room.error());
  if (auto share = context_.service<TelemetryShares>().fit(topic, partitions, request.validate_only); !share)
    return fail(share.error());
  if (request.validate_only) return planned;
  if (request.restores) jobs_.raise_epoch_floor();
  // Queues read a newer topic from its start, but the jobs of a restored one are old.
  if (!request.restores) topic.after_queues = context_.view.queues().newest_revision();
  auto placed = jobs_.place(partitions);
  if (!placed) return fail(placed.error());
  topic.partitions = std::move(*placed);
  return planned;
}

void TopicService::create_here(CreateTopicRequest request, UniqueFunction<void(CreateTopicResult)> done) {
  // A client that is told that a topic exists uses it at once. So a topic that is being made must be finished first.
  const std::string name = request.name;
  jobs_.when_free(name, [this, request = std::move(request), done = std::move(done)](const Result<void>& ok) mutable {
    if (ok) return create_now(request, std::move(done));
    CreateTopicResult refused;
    refused.error = ok.error();
    done(std::move(refused));
  });
}

void TopicService::create_now(const CreateTopicRequest& request, UniqueFunction<void(CreateTopicResult)> done) {
  const auto ready = jobs_.controller_ready();
  auto planned = ready ? plan(request) : Result<CreateTopicResult>(fail(ready.error()));
  if (!planned) {
    CreateTopicResult refused;
    refused.error = planned.error();
    return done(std::move(refused));
  }
  if (request.validate_only) return done(std::move(*planned));
  if (planned->topic.settings.compacts() && !has_formats(context_, kTransactionFormats))
    return allow_compaction(context_, [this, request, done = std::move(done)](const Result<void>& allowed) mutable {
      if (allowed) return create_here(request, std::move(done));
      CreateTopicResult refused;
      refused.error = allowed.error();
      done(std::move(refused));
    });
  TopicInfo topic = planned->topic;
  metric_names_.emplace(metric_name(topic.name), topic.name);
  jobs_.create(std::move(topic), request.attributes,
               [this, result = std::move(*planned), done = std::move(done)](std::optional<Error> error) mutable {
                 result.error = std::move(error);
                 if (result.error) topic_changed(result.topic.name);  // there may be no row of the topic
                 if (result.error && result.error->code == Errc::conflict) result.error->code = Errc::topic_exists;
                 done(std::move(result));
               });
}

void TopicService::create_coordinators(const std::string& name, UniqueFunction<void(Result<void>)> done) {
  if (is_led_elsewhere(context_, kControllerGroup)) return forward_coordinators(context_, name, std::move(done));
  jobs_.when_free(name, [this, name, done = std::move(done)](const Result<void>& free) mutable {
    if (!free) return done(free);
    if (context_.view.find(name) != nullptr) return done({});
    if (auto ready = jobs_.controller_ready(); !ready) return done(ready);
    if (!context_.options.before_storing) return create_coordinators_now(name, std::move(done));
    context_.options.before_storing(StoredKind::groups,
                                    [this, name, done = std::move(done)](const Result<void>& prepared) mutable {
                                      if (!prepared) return done(prepared);
                                      // Others may have asked meanwhile.
                                      if (jobs_.busy(name) || context_.view.find(name) != nullptr)
                                        return create_coordinators(name, std::move(done));
                                      create_coordinators_now(name, std::move(done));
                                    });
  });
}

void TopicService::create_coordinators_now(const std::string& name, UniqueFunction<void(Result<void>)> done) {
  auto placed = jobs_.place(static_cast<std::size_t>(kCoordinatorPartitions), true);
  if (!placed) return done(fail(placed.error()));
  TopicInfo topic;
  topic.name = name;
  topic.id = *coordinator_topic_id(name);
  topic.internal = true;
  const auto disk = context_.shard->disk_space();
  topic.settings = disk ? coordinator_topic_settings(disk->total_bytes) : coordinator_topic_settings();
  topic.partitions = std::move(*placed);
  jobs_.create(std::move(topic), {}, [done = std::move(done)](std::optional<Error> error) mutable {
    if (error && error->code == Errc::conflict) error->code = Errc::not_ready;
    done(error ? Result<void>(fail(std::move(*error))) : Result<void>());
  });
}

void TopicService::topic_changed(const std::string& name) {
  const TopicInfo* const topic = context_.view.find(name);
  if (topic != nullptr && (topic->settings.compacts() || name == kTransactionsTopic))
    mark_member(context_, kTransactionFormats);
  if (topic != nullptr)
    metric_names_.emplace(metric_name(name), name);
  else
    metric_names_.erase({metric_name(name), name});
}

void TopicService::remove_here(const RemoveTopicRequest& ref, UniqueFunction<void(DeleteTopicResult)> done) {
  const TopicInfo* const topic = ref.name.empty() ? context_.view.find(ref.id) : context_.view.find(ref.name);
  const std::string name = topic == nullptr ? ref.name : topic->name;
  jobs_.when_free(name, [this, ref, done = std::move(done)](Result<void> ok) mutable {
    if (ok) return remove_now(ref, std::move(done));
    done({ok.error(), ref.name, ref.id});
  });
}

void TopicService::remove_now(const RemoveTopicRequest& ref, UniqueFunction<void(DeleteTopicResult)> done) {
  DeleteTopicResult result{std::nullopt, ref.name, ref.id};
  const TopicInfo* const topic = ref.name.empty() ? context_.view.find(ref.id) : context_.view.find(ref.name);
  if (const auto ready = jobs_.controller_ready(); !ready)
    result.error = ready.error();
  else if (topic == nullptr)
    result.error = ref.name.empty() ? Error{Errc::unknown_topic_id, "there is no topic with id " + ref.id.hex()}
                                    : Error{Errc::unknown_topic, fmt::format("there is no topic '{}'", ref.name)};
  else if (topic->internal)
    result.error = Error{Errc::invalid_topic, fmt::format("'{}' belongs to the broker", topic->name)};
  if (result.error) return done(std::move(result));
  result.name = topic->name;
  result.id = topic->id;
  jobs_.remove(*topic, ref.attributes,
               [result = std::move(result), done = std::move(done)](std::optional<Error> error) mutable {
                 result.error = std::move(error);
                 if (result.error && result.error->code == Errc::conflict)
                   result.error->code = Errc::busy;  // a retry may succeed
                 done(std::move(result));
               });
}

}  // namespace sluice::broker
