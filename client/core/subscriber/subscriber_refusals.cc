// See subscriber.h: the node refuses a subscription, because a topic is gone or the user may not read it.
#include "client/core/subscriber/subscriber.h"
#include "protocol/base/topic_pattern.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

void Subscriber::Impl::refused(const Error& error, const std::string& denied_topic) {
  if (back_to_leave_) return closed();
  drop_sessions();
  if (error.code == ErrorCode::not_leader) {
    core->cluster.follow_nodes();
    core->cluster.refresh_layout();
    return reopen(kLeastPause);
  }
  if (error.code == ErrorCode::unauthorized && ever_open_ && continue_without(denied_topic, error))
    return reopen(kLeastPause);
  const bool missing = error.code == ErrorCode::unknown_topic && ever_open_;
  if (!error.retriable && !missing) return end(error);
  if (missing) {
    // Topics were deleted while the connection was lost. The subscription continues with the other topics.
    auto layout = std::make_shared<pb::Layout>();
    layout->set_all(true);
    core->cluster.ask(FrameKind::layout, layout, true, core->deadline({}),
                      [self = shared_from_this(), error](Result<Frame> answer) {
                        pb::LayoutReply reply;
                        if (!answer || !parse_header(*answer, reply)) return self->reopen(kMostPause);
                        std::set<std::string> there;
                        for (const auto& topic : reply.topics()) there.insert(topic.name());
                        std::vector<TopicPartition> gone;
                        {
                          const std::lock_guard lock(self->mutex_);
                          std::erase_if(self->by_name_, [&](const auto& entry) {
                            if (there.contains(entry.first.first)) return false;
                            gone.push_back(entry.second->name);
                            return true;
                          });
                        }
                        for (const std::string& text : self->options.topics)
                          if (TopicPattern::parse(text)->is_literal() && !there.contains(text))
                            self->deleted_.insert(text);
                        std::erase_if(self->options.partitions,
                                      [&](const PartitionStart& one) { return !there.contains(one.partition.topic); });
                        for (const TopicPartition& name : gone)
                          self->notice({.kind = SubscriptionNotice::Kind::gone, .partition = name, .why = error});
                        if (self->options.topics.empty() && self->options.partitions.empty()) return self->end(error);
                        self->reopen(kLeastPause);
                      });
    return;
  }
  pause_ = std::clamp(2 * pause_, kLeastPause, kMostPause);
  reopen(pause_);
}

/// Drops the topic. It joins again like a new one if the right comes back. Returns false if the subscription has to
/// end: nothing else is left to read, or a member of a consumer group would keep the topic from other members.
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
