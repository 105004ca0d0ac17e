#include "broker/service/subscriptions/subscription.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/service/access/access_service.h"
#include "broker/service/subscriptions/partition_feeds.h"
#include "broker/service/subscriptions/queue_notes.h"
#include "broker/service/subscriptions/subscription_service.h"

namespace sluice::broker {
namespace {

Error deleted(const std::string& topic) {
  return {Errc::unknown_topic, fmt::format("the topic '{}' was deleted", topic)};
}

SubscribeRequest sorted(SubscribeRequest request) {
  std::ranges::sort(request.names);
  return request;
}

}  // namespace

ActiveSubscription::ActiveSubscription(SubscriptionService& service, SubscriptionId id, SubscribeRequest request)
    : service_(service),
      context_(service.context_),
      id_(id),
      request_(sorted(std::move(request))),
      rights_(context_.auth.access_of(request_.caller->login)),
      credit_records_(request_.credit_records),
      credit_bytes_(request_.credit_bytes) {}

ActiveSubscription::~ActiveSubscription() = default;

// ---- Topics and partitions ----

bool ActiveSubscription::names(const std::string& topic, const TopicId& id) const {
  return std::ranges::binary_search(request_.names, topic) ||
         std::ranges::any_of(request_.partitions,
                             [&](const auto& one) { return one.topic.name == topic || one.topic.id == id; });
}

bool ActiveSubscription::wants(const std::string& topic) const {
  if (!may_read(topic)) return false;
  if (std::ranges::binary_search(request_.names, topic)) return true;
  return std::ranges::any_of(request_.patterns, [&](const TopicPattern& pattern) { return pattern.matches(topic); });
}

ActiveSubscription::Cursor& ActiveSubscription::add_cursor(const TopicInfo& topic, PartitionIndex partition,
                                                           const StartPosition& from) {
  const std::uint32_t handle = next_handle_++;
  Cursor& cursor = cursors_[handle];
  cursor.handle = handle;
  cursor.id = {topic.id, partition};
  cursor.group = topic.partitions[static_cast<std::size_t>(partition.value)].group;
  cursor.memory = topic.settings.storage == TopicStorage::memory;
  cursor.from = from;
  ++service_.cursors_;
  handles_[cursor.id] = handle;
  Topic& of = topics_[topic.id];
  of.name = topic.name;
  of.cursors.push_back(handle);
  ids_by_name_[topic.name] = topic.id;
  return cursor;
}

std::size_t ActiveSubscription::joined_of(const TopicInfo& topic) const {
  const auto known = topics_.find(topic.id);
  return known == topics_.end() ? 0 : known->second.joined;
}

Result<void> ActiveSubscription::join_whole(const TopicInfo& topic, const StartPosition& from) {
  const std::size_t joined = joined_of(topic);
  if (joined >= topic.partitions.size()) return {};
  // A watch holds no partition. Its client would not notice a refusal, and would miss the topic.
  const std::size_t sharers = request_.watches_groups ? 0 : request_.sharers ? *request_.sharers : 1;
  if (auto room = service_.may_hold(sharers * (topic.partitions.size() - joined)); !room) return room;
  for (std::size_t index = joined; index < topic.partitions.size(); ++index) {
    const PartitionIndex partition(static_cast<std::int32_t>(index));
    groups_.insert(topic.partitions[index].group);
    if (reads(topic.partitions[index].group) && !handles_.contains({topic.id, partition}))
      add_cursor(topic, partition, from);
  }
  topics_[topic.id].joined = topic.partitions.size();
  ids_by_name_[topic.name] = topic.id;
  return {};
}

Result<void> ActiveSubscription::resolve() {
  const std::size_t own = 1 + request_.names.size() + request_.patterns.size();
  if (auto room = service_.may_hold(own); !room) return room;
  service_.held_ += held_ = own;
  // All names are checked before anything is made for one of them.
  std::size_t partitions = request_.partitions.size();
  for (const std::string& name : request_.names) {
    const auto route = context_.route({name, {}}, PartitionIndex(0));
    if (!route) return fail(route.error());
    if (!may_read(name)) return fail(unreadable(name));
    partitions += route->topic->partitions.size();
  }
  if (auto room = service_.may_hold(partitions); !room) return room;
  for (const SubscribeRequest::Single& single : request_.partitions) {
    const auto route = context_.route(single.topic, single.partition);
    if (!route) return fail(route.error());
    if (!may_read(route->topic->name)) return fail(unreadable(route->topic->name));
    if (handles_.contains(route->id))
      return fail(Errc::invalid_argument,
                  fmt::format("partition {} of '{}' is named twice", route->id.index.value, route->topic->name));
    if (auto room = service_.may_hold(1); !room) return room;
    groups_.insert(route->group);
    if (reads(route->group)) add_cursor(*route->topic, route->id.index, single.from);
  }
  for (const std::string& name : request_.names) {
    const auto route = context_.route({name, {}}, PartitionIndex(0));
    if (!route) return fail(route.error());
    if (auto joined = join_whole(*route->topic, request_.from); !joined) return joined;
  }
  if (request_.patterns.empty()) return {};
  for (const auto& [name, topic] : context_.view.topics()) {
    if (topic.phase != TopicPhase::live || topic.internal || !wants(name)) continue;
    if (auto joined = join_whole(topic, request_.from); !joined) return joined;
  }
  return {};
}

void ActiveSubscription::topic_changed(const TopicInfo* topic, const std::string& name) {
  if (ended_) return;
  const auto self = shared_from_this();
  const bool live = topic != nullptr && topic->phase == TopicPhase::live;
  if (const auto known = ids_by_name_.find(name); known != ids_by_name_.end()) {
    const TopicId id = known->second;
    const bool is_deleted = topic == nullptr || topic->phase == TopicPhase::deleting || topic->id != id;
    if (is_deleted || !may_read(name)) {
      const Error why = is_deleted ? deleted(name) : unreadable(name);
      if (!is_deleted && !sink_ && names(name, id)) early_denial_ = why;
      // The list is taken out first. Otherwise remove() would search it for each cursor.
      const std::vector<std::uint32_t> handles = std::exchange(topics_[id].cursors, {});
      for (const std::uint32_t handle : handles) remove(handle, why);
      topics_.erase(id);
      ids_by_name_.erase(name);
    }
  }
  if (ended_ || !live || topic->internal || !wants(name)) return;
  const std::uint32_t first = next_handle_;
  const std::size_t had = joined_of(*topic);
  if (auto joined = join_whole(*topic, {StartAt::start, 0}); !joined) {
    if (sink_) sink_->gone(0, joined.error());
    return;
  }
  std::vector<std::uint32_t> fresh;
  for (std::uint32_t handle = first; handle < next_handle_; ++handle) fresh.push_back(handle);
  place(std::move(fresh));
  if (context_.view.node_rows().size() > 1) review_groups(*topic, had);
}

// ---- Raft groups ----

void ActiveSubscription::review_groups(const TopicInfo& topic, std::size_t first) {
  std::vector<PartitionId> unread;
  bool disputed = false;
  for (std::size_t index = first; index < topic.partitions.size(); ++index) {
    const RaftGroupId group = topic.partitions[index].group;
    const GroupLeadership leadership = context_.view.leadership(group);
    if (!request_.watches_groups && reads(group) == (leadership.ready && leadership.leader == context_.options.node))
      continue;
    disputed = !request_.watches_groups;
    unread.push_back({topic.id, PartitionIndex(static_cast<std::int32_t>(index))});
  }
  if (!request_.lineage.empty() && !unread.empty())
    context_.post_to<QueueNotes>(context_.shard_of(kControllerGroup),
                                 [lineage = request_.lineage, unread = std::move(unread)](QueueNotes& notes) {
                                   notes.take_unread(lineage, unread);
                                 });
  if (disputed) return send_elsewhere();
  if (groups_.size() > told_groups_) tell_groups();
}

void ActiveSubscription::tell_groups() {
  if (!sink_ || !request_.watches_groups) return;
  told_groups_ = groups_.size();
  sink_->found_groups(std::vector(groups_.begin(), groups_.end()));
}

void ActiveSubscription::leader_moved(RaftGroupId group) {
  if (!request_.watches_groups && (request_.raft_groups.empty() || groups_.contains(group))) send_elsewhere();
}

void ActiveSubscription::send_elsewhere() {
  leaders_moved_ = true;
  if (sink_) sink_->gone(0, {Errc::not_leader, "the node leads other partitions from now on; subscribe again"});
}

// ---- Rights, and the end ----

Error ActiveSubscription::unreadable(const std::string& topic) const {
  return context_.service<AccessService>().deny(*request_.caller, {Resource::topic, Operation::read}, topic);
}

bool ActiveSubscription::review_rights() {
  const Access& rights = context_.auth.access_of(request_.caller->login);
  if (ended_ || rights_.has_rules_of(rights)) return false;
  rights_ = rights;
  std::set<std::string> names(request_.names.begin(), request_.names.end());
  for (const auto& [name, id] : ids_by_name_) names.insert(name);
  if (!request_.patterns.empty())
    for (const auto& [name, topic] : context_.view.topics())
      if (wants(name)) names.insert(name);
  for (const std::string& name : names) topic_changed(context_.view.find(name), name);
  return true;
}

ActiveSubscription::Cursor* ActiveSubscription::find(std::uint32_t handle) {
  const auto found = cursors_.find(handle);
  return found == cursors_.end() ? nullptr : &found->second;
}

void ActiveSubscription::remove(std::uint32_t handle, const Error& why) {
  Cursor* const cursor = find(handle);
  if (cursor == nullptr) return;
  withdraw(*cursor);
  const bool tell = cursor->announced && sink_ != nullptr;
  if (const auto topic = topics_.find(cursor->id.topic); topic != topics_.end())
    std::erase(topic.value().cursors, handle);
  handles_.erase(cursor->id);
  cursors_.erase(handle);
  --service_.cursors_;
  if (tell) sink_->gone(handle, why);
}

void ActiveSubscription::end() {
  if (std::exchange(ended_, true)) return;
  sink_ = nullptr;
  std::vector<std::vector<FeedKey>> asked(context_.shard_count);
  for (const auto& [handle, cursor] : cursors_)
    if (cursor.asked) asked[context_.shard_of(cursor.group).value].push_back({context_.id, id_, handle});
  for (std::uint32_t shard = 0; shard < asked.size(); ++shard) {
    if (asked[shard].empty()) continue;
    context_.post_to<PartitionFeeds>(ShardId(shard), [keys = std::move(asked[shard])](PartitionFeeds& feeds) {
      for (const FeedKey& key : keys) feeds.forget(key);
    });
  }
  for (auto& [handle, cursor] : cursors_) release(cursor);
  service_.cursors_ -= cursors_.size();
  service_.held_ -= held_;
  cursors_.clear();
  service_.forget(id_);
}

}  // namespace sluice::broker
