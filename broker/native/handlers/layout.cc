// LAYOUT and WATCH_LAYOUT: topics and the leaders of their partitions, as this shard knows them.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/api/topic_api.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/native/handlers.h"
#include "broker/native/session.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/native/layout.pb.h"

namespace sluice::broker {
namespace {

using native::FrameKind;

constexpr std::uint32_t kDeletionPollMs = 50;
constexpr Millis kCreateTimeout{10'000};

void fill_partition(const NativeCall& call, const TopicInfo& topic, std::size_t index,
                    native::pb::PartitionLayout& into) {
  const std::optional<LeaderEpoch> epoch =
      call.broker().leader_epoch(topic, PartitionIndex(static_cast<std::int32_t>(index)));
  into.set_leader_epoch(epoch ? epoch->value : -1);
  if (epoch) into.set_leader_node(call.cluster().leadership(topic.partitions[index].group).leader.value);
}

/// The reason why a topic that was asked for by name is not in the answer.
std::optional<Error> absence(const TopicInfo* topic, const std::string& name) {
  if (auto legal = native::to_topic(name, {}); !legal) return Error{Errc::invalid_topic, legal.error().message};
  if (topic == nullptr || topic->phase == TopicPhase::deleting)
    return Error{Errc::unknown_topic, fmt::format("there is no topic '{}'", name)};
  if (topic->phase == TopicPhase::creating)
    return Error{Errc::not_ready, fmt::format("topic '{}' is being created", name)};
  return std::nullopt;
}

bool found_by_pattern(const TopicInfo& topic, const std::vector<TopicPattern>& patterns, bool all) {
  if (topic.internal || topic.phase != TopicPhase::live) return false;
  return all || std::any_of(patterns.begin(), patterns.end(), [&](const auto& p) { return p.matches(topic.name); });
}

/// An estimate of the work for an answer: the partitions in it, or the topics to look at.
std::size_t partitions_told(const ClusterView& cluster, const native::pb::Layout& asked) {
  if (asked.all() || asked.patterns_size() > 0) return cluster.partition_count();
  auto told = static_cast<std::size_t>(asked.names_size());
  for (int i = 0; i < asked.names_size() && told <= kShortList; ++i)
    if (const TopicInfo* const topic = cluster.find(asked.names(i))) told += topic->partitions.size();
  return told;
}

bool are_coordinators_ready(const ClusterView& cluster) {
  const TopicInfo* const topic = cluster.find(kGroupsTopic);
  return topic == nullptr || std::ranges::all_of(topic->partitions, [&](const PartitionPlacement& placed) {
           return cluster.leadership(placed.group).ready;
         });
}

/// The outcomes of creating topics, by name.
using Created = std::map<std::string, std::optional<Error>, std::less<>>;

void answer_layout(NativeCall& call, const native::pb::Layout& asked, const Created& created = {}) {
  const BrokerApi& broker = call.broker();
  std::vector<TopicPattern> patterns;
  for (const std::string& text : asked.patterns()) {
    auto pattern = TopicPattern::parse(text);
    if (!pattern) return call.fail(pattern.error());
    patterns.push_back(std::move(*pattern));
  }
  native::pb::LayoutReply reply;
  reply.set_revision(broker.layout_revision());
  fill_nodes(call.cluster(), *reply.mutable_nodes());
  if (call.cluster().node_rows().size() > 1)
    for (const auto& [group, leadership] : call.cluster().groups())
      reply.add_group_leaders(leadership.ready ? leadership.leader.value : 0);
  reply.set_coordinators_ready(reply.group_leaders_size() > 0 && reply.group_leaders(0) != 0 &&
                               are_coordinators_ready(call.cluster()));
  std::set<std::string_view> told;  // a small question could otherwise name a large topic a hundred thousand times
  for (const std::string& name : asked.names()) {
    if (!told.insert(name).second) continue;
    const TopicInfo* const topic = call.cluster().find(name);
    const Result<void> visible = call.require(kSeeTopic, name);
    if (auto missing = visible ? absence(topic, name) : visible.error()) {
      // This call or another one has just made the topic, and this shard has
      // not heard of it yet. Clients that watch the layout will be told.
      if (const auto made = created.find(name); made != created.end() && missing->code == Errc::unknown_topic)
        missing = made->second && made->second->code != Errc::topic_exists
                      ? *made->second
                      : Error{Errc::not_ready, fmt::format("topic '{}' is being created", name)};
      native::pb::Error& error = *reply.add_errors();
      call.fill(error, *missing);
      error.set_topic(name);
      if (visible && topic != nullptr && topic->phase == TopicPhase::deleting)
        error.set_retry_after_ms(kDeletionPollMs);
    } else if (!found_by_pattern(*topic, patterns, asked.all())) {
      fill_topic(call, *topic, asked.with_settings(), *reply.add_topics());
    }
  }
  if (asked.all() || !patterns.empty()) {
    for (const auto& [name, topic] : call.cluster().topics()) {
      if (found_by_pattern(topic, patterns, asked.all()) && call.allows(kSeeTopic, name))
        fill_topic(call, topic, asked.with_settings(), *reply.add_topics());
    }
  }
  call.reply(FrameKind::layout_reply, reply);
}

/// The topics to create before the answer.
std::vector<CreateTopicRequest> to_create(const NativeCall& call, const native::pb::Layout& asked) {
  std::vector<CreateTopicRequest> topics;
  if (!asked.create_missing() || !call.broker().auto_create_allowed()) return topics;
  for (const std::string& name : asked.names()) {
    const TopicInfo* const topic = call.cluster().find(name);
    if (topic == nullptr && check_topic_name(name) && call.allows(kSeeTopic, name))
      topics.push_back({.name = name, .assignments = {}, .settings = {}});
  }
  return topics;
}

}  // namespace

void fill_nodes(const ClusterView& cluster, proto::Repeated<native::pb::Node>& nodes) {
  for (const auto& [id, node] : cluster.nodes()) {
    if (node.native_port == 0) continue;
    native::pb::Node& to = *nodes.Add();
    to.set_id(id.value);
    to.set_host(node.native_host);
    to.set_port(static_cast<std::uint32_t>(node.native_port));
  }
}

void fill_topic(const NativeCall& call, const TopicInfo& topic, bool with_settings, native::pb::TopicLayout& into) {
  into.set_name(topic.name);
  into.set_topic_id(std::string(native::topic_id_bytes(topic.id)));
  into.set_storage(topic.settings.storage == TopicStorage::memory ? native::pb::STORAGE_MEMORY
                                                                  : native::pb::STORAGE_LOG);
  for (std::size_t index = 0; index < topic.partitions.size(); ++index)
    fill_partition(call, topic, index, *into.add_partitions());
  if (!with_settings) return;
  for (const TopicSettingText& setting : describe_topic_settings(topic.settings)) {
    // A copy of the topic gets a share, too.
    const bool is_share = topic.settings.has_share() && setting.name == "retention.bytes";
    if (setting.is_default && !is_share) continue;
    native::pb::Setting& to = *into.add_settings();
    to.set_name(setting.name);
    to.set_value(is_share ? std::string(kShareValue) : setting.value);
  }
}

void handle_layout(NativeCallPtr call) {
  auto asked = call->parse_short<native::pb::Layout>();
  if (!asked) return;
  if (const std::size_t most = call->context().settings.max_patterns;
      static_cast<std::size_t>(asked->patterns_size()) > most)
    return call->fail(Errc::limit_reached, fmt::format("LAYOUT: it has {} patterns, and {} are allowed, a fixed limit",
                                                       asked->patterns_size(), most));
  if (call->offloaded(partitions_told(call->cluster(), *asked))) return;
  std::vector<CreateTopicRequest> missing = to_create(*call, *asked);
  const bool lists = asked->all() || asked->patterns_size() > 0;
  const auto may_lack = [&](const std::string& name) { return call->may_lack(name); };
  if (missing.empty() && (lists ? call->may_lack_any() : std::ranges::any_of(asked->names(), may_lack)))
    return NativeCall::catch_up(std::move(call),
                                [asked = std::move(*asked)](NativeCallPtr later) { answer_layout(*later, asked); });
  if (missing.empty()) return answer_layout(*call, *asked);
  std::vector<std::string> names;
  for (const CreateTopicRequest& topic : missing) names.push_back(topic.name);
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  broker.topics().create_topics(caller, std::move(missing), kCreateTimeout,
                                [call = std::move(call), asked = std::move(*asked),
                                 names = std::move(names)](std::vector<CreateTopicResult> results) {
                                  Created created;
                                  for (std::size_t nth = 0; nth < names.size(); ++nth)
                                    created[names[nth]] = results[nth].error;
                                  answer_layout(*call, asked, created);
                                });
}

void handle_watch_layout(NativeSession& session, NativeCallPtr call) {
  const auto asked = call->parse<native::pb::WatchLayout>();
  if (!asked) return;
  session.watch_layout(call->frame().id, asked->known_revision());
  call->context().layout_watched();
  call->finish();
}

}  // namespace sluice::broker
