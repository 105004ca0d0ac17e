// The rights that depend on a queue's definition. QueueGate has checked the others. A null caller may do everything.
// Owner: the call. Thread safety: the thread of its context.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "broker/service/access/sieve.h"

namespace sluice::broker {

class QueueRights {
 public:
  QueueRights(ServiceContext& context, const CallerPtr& caller) : view_(context.view) {
    if (caller) sieve_.emplace(context, *caller);
  }

  bool is_open() const { return !sieve_ || sieve_->is_open(); }
  /// `keep` changes how long a topic holds its records.
  bool may_keep(std::string_view topic) const {
    return allows({Resource::topic, Operation::write}, topic) ||
           allows({Resource::topic, Operation::alter_configs}, topic);
  }
  bool may_describe(std::string_view topic) const { return allows({Resource::topic, Operation::describe}, topic); }
  bool may_list(std::string_view queue) const {
    return allows({Resource::cluster, Operation::describe}, kClusterName) ||
           allows({Resource::group, Operation::describe}, queue);
  }
  bool may_peek(std::string_view queue, std::string_view topic) const {
    return allows({Resource::group, Operation::read}, queue) && allows({Resource::topic, Operation::read}, topic);
  }
  /// The queue's topics on which the caller has this right.
  std::vector<const TopicInfo*> topics_of(std::string_view queue, Operation operation) const {
    std::vector<const TopicInfo*> topics = attached_topics(view_, queue);
    std::erase_if(topics, [&](const TopicInfo* topic) { return !allows({Resource::topic, operation}, topic->name); });
    return topics;
  }

  // These return nothing if the caller has the right.
  std::optional<Error> check_to_read(const TopicRef& topic) {
    return is_open() ? std::nullopt : sieve_->check(Operation::read, topic);
  }
  std::optional<Error> check_to_read_all(std::string_view queue) {
    for (const TopicInfo* const topic : attached_topics(view_, queue))
      if (auto denial = check_to_read({{}, topic->id})) return denial;
    return std::nullopt;
  }
  /// A reset drops all jobs, as a purge does. Only for a queue that Kafka's clients have made, Read suffices, as in Kafka.
  std::optional<Error> check_to_reset(const QueueDefinition& queue) {
    if (is_open() || queue.made_by == WorkerKind::kafka) return std::nullopt;
    return sieve_->check({Resource::group, Operation::remove}, queue.name);
  }

 private:
  bool allows(Right right, std::string_view name) const { return !sieve_ || sieve_->allows(right, name); }

  const ClusterView& view_;
  std::optional<Sieve> sieve_;
};

}  // namespace sluice::broker
