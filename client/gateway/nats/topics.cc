#include "client/gateway/nats/topics.h"

#include <fmt/format.h>

#include "client/gateway/nats/subjects.h"

namespace sluice::gateway::nats {

Topics::Topics(Hub& hub, std::function<void()> changed) : hub_(hub), changed_(std::move(changed)) {}

void Topics::follow() {
  if (followed_with_ && followed_with_->access.has_rules_of(hub_.self->access)) return;
  followed_with_ = *hub_.self;
  life_.renew();
  follower_ = hub_.client.admin().follow_topics(
      hub_.context.on_loop(life_, [this](const std::vector<TopicInfo>& listed) { take(listed); }));
}

bool Topics::may_be_hidden(std::string_view subject) const {
  return !(seen_with_->may_describe(subject) && hub_.self->may_describe(subject)) && is_native_name(subject);
}

void Topics::note_request(std::string_view subject) {
  const std::size_t hash = std::hash<std::string_view>()(subject);
  requests_[hash % requests_.size()] = {hash, hub_.clock.steady()};
}

void Topics::take(const std::vector<TopicInfo>& listed) {
  const SteadyTime recently = hub_.clock.steady() - std::chrono::minutes(5);
  ByName old = std::exchange(by_name_, {});
  bool has_changed = !are_known();
  index_.clear();
  for (const TopicInfo& one : listed) {
    if (is_inbox(one.name) || is_own_topic(one.name)) continue;
    const auto known = old.extract(one.name);
    const bool is_same = known && known.mapped().id == one.id;
    const bool is_new = !is_same && seen_with_ && seen_with_->may_describe(one.name);
    auto& [name, topic] =
        *by_name_.emplace(one.name, is_same ? known.mapped() : Topic{one.id, one.memory, is_new}).first;
    index_[name] = &topic;
    has_changed |= !is_same;
    const std::size_t hash = std::hash<std::string_view>()(name);
    const Request& last = requests_[hash % requests_.size()];
    if (known || last.subject_hash != hash || last.time <= recently) continue;
    topic.has_taken_requests = true;
    report_change(
        fmt::format("{} has become a topic, so its requests are stored, and get no reply from a server", name),
        "If a client has created it by mistake: sluice topic delete " + name, name);
  }
  for (const auto& [name, topic] : old)
    if (topic.published > recently && followed_with_->may_describe(name))
      report_change(fmt::format("the topic {} is gone, so its messages are no longer stored", name),
                    "If its publishers still run: sluice topic create " + name, name);
  seen_with_ = followed_with_;
  if (has_changed || !old.empty()) changed_();
  for (auto& [name, topic] : by_name_) topic.is_new = false;
}

void Topics::report_change(const std::string& what, std::string advice, const std::string& name) {
  hub_.report({"nats_subject_changed", "a subject of NATS' clients has changed within the last 5 minutes: " + what,
               std::move(advice), false},
              [this, name, exists = find(name) != nullptr] { return exists != (find(name) != nullptr); });
}

}  // namespace sluice::gateway::nats
