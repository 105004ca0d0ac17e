#include "broker/service/subscriptions/subscription_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "broker/service/subscriptions/subscription.h"

namespace sluice::broker {
namespace {

constexpr Nanos kRetryAfter = std::chrono::milliseconds(100);

/// The object that the listener holds.
class SubscriptionHold final : public Subscription {
 public:
  explicit SubscriptionHold(std::shared_ptr<ActiveSubscription> active) : active_(std::move(active)) {}
  ~SubscriptionHold() override { active_->end(); }
  void start(SubscriptionSink& sink) override { active_->start(sink); }
  void add_credit(std::int64_t records, std::int64_t bytes) override { active_->add_credit(records, bytes); }
  void seek(std::vector<SeekPart> parts) override { active_->seek(std::move(parts)); }
  void pause(std::span<const std::uint32_t> handles) override { active_->pause(handles); }
  void resume(std::span<const std::uint32_t> handles) override { active_->resume(handles); }
  void room_grew() override { active_->room_grew(); }

 private:
  const std::shared_ptr<ActiveSubscription> active_;
};

bool has_partition_in(const ServiceContext& context, const SubscribeRequest& request,
                      const std::set<RaftGroupId>& groups) {
  const Access& rights = context.auth.access_of(request.caller->login);
  const auto lies_there = [&](const TopicInfo* topic) {
    return topic != nullptr && topic->phase == TopicPhase::live &&
           std::ranges::any_of(topic->partitions, [&](const auto& placed) { return groups.contains(placed.group); }) &&
           rights.allows({Resource::topic, Operation::read}, topic->name);
  };
  for (const SubscribeRequest::Single& single : request.partitions)
    if (const auto route = context.route(single.topic, single.partition); route && groups.contains(route->group))
      return true;
  for (const std::string& name : request.names)
    if (lies_there(context.view.find(name))) return true;
  for (const TopicPattern& pattern : request.patterns)
    for (const auto& [name, topic] : context.view.topics())
      if (!topic.internal && pattern.matches(name) && lies_there(&topic)) return true;
  return false;
}

}  // namespace

SubscriptionService::~SubscriptionService() {
  if (retry_timer_ != 0) context_.clock.cancel(retry_timer_);
  if (review_timer_ != 0) context_.clock.cancel(review_timer_);
}

void SubscriptionService::subscribe(SubscribeRequest request, UniqueFunction<void(Result<SubscribeResult>)> done) {
  if (context_.draining)
    return context_.defer(
        [done = std::move(done)]() mutable { done(fail(Errc::shutting_down, "the node shuts down")); });
  const SubscriptionId id = next_id_++;
  const Result<void> led = check_groups(request);
  auto active = std::make_shared<ActiveSubscription>(*this, id, std::move(request));
  subscriptions_[id] = active;
  if (auto resolved = led ? active->resolve() : led; !resolved) {
    active->end();
    return context_.defer(
        [done = std::move(done), error = std::move(resolved.error())]() mutable { done(fail(std::move(error))); });
  }
  // The callback owns the hold from here on. If the callback is dropped, the subscription ends.
  auto hold = std::make_unique<SubscriptionHold>(active);
  active->place_all(
      [hold = std::move(hold), done = std::move(done)](Result<std::vector<SubscribedPartition>> partitions) mutable {
        if (!partitions) return done(fail(partitions.error()));
        done(SubscribeResult{std::move(hold), std::move(*partitions)});
      });
}

void SubscriptionService::topic_changed(const std::string& name) {
  const TopicInfo* const topic = context_.view.find(name);
  std::vector<std::shared_ptr<ActiveSubscription>> all;
  all.reserve(subscriptions_.size());
  for (const auto& [id, active] : subscriptions_) all.push_back(active);
  for (const auto& active : all) active->topic_changed(topic, name);
}

Result<void> SubscriptionService::check_groups(const SubscribeRequest& request) const {
  if (request.watches_groups || (request.raft_groups.empty() && context_.view.node_rows().size() < 2)) return {};
  const std::vector<RaftGroupId> led = context_.view.led_by(context_.options.node);
  if (request.raft_groups.empty()) {
    if (led.size() == context_.view.groups().size()) return {};
  } else if (request.raft_groups.size() <= kMostGroups && std::ranges::is_sorted(request.raft_groups)) {
    std::set<RaftGroupId> disputed;
    std::ranges::set_symmetric_difference(led, request.raft_groups, std::inserter(disputed, disputed.end()));
    if (disputed.empty() || !has_partition_in(context_, request, disputed)) return {};
  }
  return fail(Errc::not_leader,
              "other nodes lead some of the partitions: subscribe at each leader, with its Raft groups. "
              "A C++ library that is older than clusters has to be upgraded");
}

void SubscriptionService::leader_moved(RaftGroupId group) {
  std::vector<std::shared_ptr<ActiveSubscription>> all;
  for (const auto& [id, active] : subscriptions_) all.push_back(active);
  for (const auto& active : all) active->leader_moved(group);
}

void SubscriptionService::rules_changed() {
  review_again_ = true;
  if (review_timer_ == 0) review_some();
}

/// A subscription whose rules have changed may look at all topics, so few of these are reviewed in a turn.
void SubscriptionService::review_some() {
  constexpr std::size_t kCostOfChanged = 32, kCostATurn = 1024;
  review_timer_ = 0;
  if (to_review_.empty() && std::exchange(review_again_, false))
    for (const auto& [id, active] : subscriptions_) to_review_.push_back(id);
  for (std::size_t cost = 0; cost < kCostATurn && !to_review_.empty(); ++cost) {
    const auto found = subscriptions_.find(to_review_.back());
    to_review_.pop_back();
    if (found != subscriptions_.end() && std::shared_ptr(found->second)->review_rights()) cost += kCostOfChanged;
  }
  if (!to_review_.empty() || review_again_)
    review_timer_ = context_.clock.call_after(Nanos(0), [this] { review_some(); });
}

void SubscriptionService::take_answer(SubscriptionId id, std::uint32_t handle, std::uint32_t round, FeedAnswer answer) {
  const auto found = subscriptions_.find(id);
  if (found == subscriptions_.end()) return;
  const std::shared_ptr<ActiveSubscription> active = found->second;
  active->take_answer(handle, round, std::move(answer));
}

void SubscriptionService::retry_soon() {
  if (retry_timer_ != 0) return;
  retry_timer_ = context_.clock.call_after(kRetryAfter, [this] {
    retry_timer_ = 0;
    std::vector<std::shared_ptr<ActiveSubscription>> all;
    for (const auto& [id, active] : subscriptions_) all.push_back(active);
    for (const auto& active : all) active->retry();
  });
}

Result<void> SubscriptionService::may_hold(std::size_t more) const {
  const std::size_t most = context_.options.max_subscribed_partitions;
  if (cursors_ + held_ + more <= most) return {};
  return fail(Errc::limit_reached,
              fmt::format("subscriptions of this shard hold {} partitions, names and patterns; {} more are beyond the "
                          "limit of {}",
                          cursors_ + held_, more, most));
}

bool SubscriptionService::may_read(SubscriptionId id) {
  if (reserved_ < context_.options.max_subscription_reads) return true;
  if (waits_.insert(id).second) waiting_to_read_.push_back(id);
  return false;
}

void SubscriptionService::read_ended(std::size_t bytes) {
  reserved_ -= bytes;
  if (bytes == 0 || waiting_to_read_.empty() || std::exchange(going_on_, true)) return;
  context_.defer([this] {
    going_on_ = false;
    go_on();
  });
}

void SubscriptionService::go_on() {
  while (!waiting_to_read_.empty() && reserved_ < context_.options.max_subscription_reads) {
    const SubscriptionId id = waiting_to_read_.front();
    waiting_to_read_.pop_front();
    waits_.erase(id);
    const auto found = subscriptions_.find(id);
    if (found == subscriptions_.end()) continue;
    const std::shared_ptr<ActiveSubscription> active = found->second;
    active->room_grew();
  }
}

void SubscriptionService::forget(SubscriptionId id) { subscriptions_.erase(id); }

}  // namespace sluice::broker
