// See consumer_group.h: the group as its coordinator and tools see and change it.
#include <algorithm>
#include <utility>

#include "broker/core/groups/consumer_group.h"
#include "broker/core/groups/member_checks.h"

namespace sluice::broker {

bool ConsumerGroup::reads(std::string_view topic) const {
  if (topics_seen_ != 0) return topics_.contains(topic);
  // No heartbeat has come since a restart or since a member left. An expression may match any topic.
  return std::ranges::any_of(members_, [&](const auto& entry) {
    return !entry.second.expression.empty() || std::ranges::binary_search(entry.second.topics, topic);
  });
}

std::size_t ConsumerGroup::new_member_count() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(members_, [](const auto& member) { return !member.second.is_classic(); }));
}

std::string_view ConsumerGroup::state_name() const {
  if (members_.empty()) return "Empty";
  if (epoch_ != target_epoch_) return "Assigning";
  const bool steps = std::ranges::any_of(members_, [this](const auto& entry) {
    const Member& member = entry.second;
    return member.epoch != kLeavesForAWhile &&
           (member.epoch != target_epoch_ || !member.revoking.empty() || member.waits);
  });
  return steps ? "Reconciling" : "Stable";
}

NamedPartitions ConsumerGroup::named(const Partitions& partitions) const {
  NamedPartitions names;
  for (const PartitionId& partition : partitions)
    if (const TopicInfo* const topic = host_.topics().find(partition.topic)) names.push_back({partition, topic->name});
  return names;
}

ConsumerGroupDescription ConsumerGroup::describe() const {
  ConsumerGroupDescription description;
  description.group = id_;
  description.state = state_name();
  description.epoch = epoch_;
  description.target_epoch = target_epoch_;
  description.assignor = std::string(kUniformAssignor);
  for (const auto& [id, member] : members_) {
    if (!member.assignor.empty()) description.assignor = member.assignor;
    description.members.push_back(
        {{id, member.instance},
         member.rack,
         member.epoch,
         member.client_id,
         member.client_host,
         member.topics,
         member.expression,
         named(member.assigned),
         named(member.target),
         member.is_classic(),
         member.epoch == kLeavesForAWhile
             ? Contact::closed
             : member.connection.contact(host_.now() - member.last_heard, member.session_timeout)});
  }
  return description;
}

std::vector<std::string> ConsumerGroup::readers_of(const std::vector<PartitionId>& partitions) const {
  std::vector<std::string> ids;
  for (const PartitionId& partition : partitions)
    if (const auto owner = owners_.find(partition); owner != owners_.end()) ids.push_back(owner->second->id);
  return sorted(std::move(ids));
}

void ConsumerGroup::expel(const std::vector<std::string>& ids, MemberChange why,
                          UniqueFunction<void(Result<void>)> done) {
  for (const std::string& id : ids) remove(members_.at(id), why);
  // A member comes back under the same id. It must get a new epoch at once, or its old commits would count again.
  shared_at_.reset();
  after_write(std::move(done));
}

std::size_t ConsumerGroup::disconnected_count() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      members_, [](const auto& one) { return one.second.epoch != kLeavesForAWhile && one.second.connection.ended(); }));
}

std::set<std::string> ConsumerGroup::missing_topics() const {
  std::set<std::string> missing;
  for (const auto& [id, member] : members_)
    for (const std::string& topic : member.topics)
      if (host_.topics().find(topic) == nullptr) missing.insert(topic);
  return missing;
}

}  // namespace sluice::broker
