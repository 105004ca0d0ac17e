// See subscriber.h: the user has lost the right to read a topic of a subscription.
#include "client/core/subscriber.h"
#include "protocol/base/topic_pattern.h"

namespace sluice {

/// Drops the topic. It joins again like a new one if the right comes back. Returns false if the subscription has to end:
/// nothing else is left to read, or it is a member of a consumer group, which would keep the topic from other members.
bool Subscriber::Impl::continue_without(const std::string& topic, const Error& denial) {
  if (group_ || topic.empty()) return false;
  std::vector<PartPtr> gone;
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(by_name_, [&](const auto& entry) {
      if (entry.first.first == topic) gone.push_back(entry.second);
      return entry.first.first == topic;
    });
  }
  for (const PartPtr& part : gone) {
    by_handle_.erase(std::exchange(part->handle, 0));
    answer_seek(*part, denial);
    notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = denial});
  }
  deleted_.insert(topic);  // the next SUBSCRIBE names it as a pattern
  std::erase_if(options.partitions, [&](const PartitionStart& one) { return one.partition.topic == topic; });
  return !by_name_.empty() || std::ranges::any_of(options.topics, [](const std::string& text) {
    return !TopicPattern::parse(text)->is_literal();
  });
}

}  // namespace sluice
