// ConsumerGroup, its topics: those that members name, and those that their expressions match.
#include <algorithm>
#include <set>

#include "broker/core/groups/consumer_group.h"
#include "protocol/base/hash.h"

namespace sluice::broker {
namespace {

bool may_describe(const GroupHost& host, std::string_view user, std::string_view topic) {
  return user.empty() || host.auth().access_of(user).allows({Resource::topic, Operation::describe}, topic);
}

}  // namespace

void ConsumerGroup::look_at_topics() {
  const ClusterView& view = host_.topics();
  const std::uint64_t revision = view.topics_revision() + host_.auth().changes();
  if (std::exchange(topics_seen_, revision) == revision) return;
  std::map<std::string, Topic, std::less<>> now;
  const auto read = [&now](const TopicInfo& topic) {
    if (topic.phase == TopicPhase::live)
      now.emplace(topic.name, Topic{topic.id, static_cast<std::int32_t>(topic.partitions.size())});
  };
  std::map<std::string, TopicExpression, std::less<>> expressions;
  std::set<std::pair<std::string_view, std::string_view>> matched;  // expression and user
  std::size_t hidden = 0;
  for (const auto& [id, member] : members_) {
    for (const std::string& name : member.topics)
      if (const TopicInfo* const topic = view.find(name)) read(*topic);
    if (member.expression.empty() || !matched.emplace(member.expression, member.user).second) continue;
    const auto expression = TopicExpression::parse(member.expression);
    if (!expression) continue;
    expressions.emplace(member.expression, *expression);
    for (const auto& [name, topic] : view.topics())
      if (!topic.internal && expression->matches(name) && may_describe(host_, member.user, name)) read(topic);
  }
  // One member may lose a topic that others keep.
  for (const auto& [text, user] : matched)
    for (const auto& [name, topic] : now)
      if (!may_describe(host_, user, name))
        hidden += spread_hash(std::hash<std::string_view>{}(user) ^ spread_hash(std::hash<std::string>{}(name)));
  expressions_ = std::move(expressions);
  if (std::exchange(hidden_topics_, hidden) == hidden && now == topics_) return;
  const bool known = !topics_.empty() || shared_at_;
  topics_ = std::move(now);
  // After a restart the topics are looked at for the first time, and have seldom changed. The targets show it.
  const auto fits = [&](const auto& member) {
    return std::ranges::all_of(member.second.target, [&](const PartitionId& partition) {
      const TopicInfo* const topic = view.find(partition.topic);
      return topic != nullptr && topics_.contains(topic->name);
    });
  };
  std::size_t targets = 0, partitions = 0;
  for (const auto& [id, member] : members_) targets += member.target.size();
  for (const auto& [name, topic] : topics_) partitions += static_cast<std::size_t>(topic.partitions);
  if (!known && targets == partitions && std::ranges::all_of(members_, fits)) return;
  raise_epoch();
}

std::vector<TopicId> ConsumerGroup::topics_of(const Member& member) const {
  std::vector<TopicId> ids;
  for (const std::string& name : member.topics)
    if (const auto topic = topics_.find(name); topic != topics_.end()) ids.push_back(topic->second.id);
  if (const auto expression = expressions_.find(member.expression); expression != expressions_.end())
    for (const auto& [name, topic] : topics_)
      if (expression->second.matches(name) && may_describe(host_, member.user, name)) ids.push_back(topic.id);
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

}  // namespace sluice::broker
