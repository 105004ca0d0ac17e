// Holds back a call of the gate that names an unknown partition, until this node has caught up (broker/api/new_topics.h).
//
// Invariants: later calls of the same connection wait behind it, so records and commits keep their order. A call is passed on
// after the first catch-up that began behind it, even if that fails. Connections limit their calls under way, and so these lists.
// Owner: Gate. Thread safety: its thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "broker/api/new_topics.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class TopicWaits {
 public:
  static constexpr ServiceName kName = ServiceName::topic_waits;

  explicit TopicWaits(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// Whether the call must go to hold(). A method of the gate asks this first.
  template <class Part>
  bool must_hold(const Caller& caller, const std::vector<Part>& parts) {
    if (std::exchange(has_waited_, false) || context_.view.node_rows().size() < 2) return false;
    if (held_.contains(caller.connection)) return true;
    const TopicInfo* known = nullptr;
    for (const Part& part : parts) {
      known = find(part.topic, known);
      if (lacks_partition(known, part.partition)) return can_catch_up(context_.view, context_.options.node);
    }
    return false;
  }

  /// Calls the method again later.
  template <class Part, class... Arguments>
  void hold(Part* gate, void (Part::*method)(const CallerPtr&, Arguments...), const CallerPtr& caller,
            std::type_identity_t<Arguments>... arguments) {
    add(caller->connection, [gate, method, caller, ... kept = std::move(arguments)]() mutable {
      (gate->*method)(caller, std::move(kept)...);
    });
  }

 private:
  using ConnectionKey = std::weak_ptr<const void>;

  /// Most parts have the topic of the part before them, which saves the look-up.
  const TopicInfo* find(const std::string& name, const TopicInfo* last) const {
    return last != nullptr && last->name == name ? last : context_.view.find(name);
  }
  const TopicInfo* find(const TopicRef& topic, const TopicInfo* last) const {
    if (!topic.name.empty()) return find(topic.name, last);
    return last != nullptr && last->id == topic.id ? last : context_.view.find(topic.id);
  }
  void add(const ConnectionKey& connection, UniqueFunction<void()> again);
  void catch_up(const ConnectionKey& connection);

  ServiceContext& context_;
  std::map<ConnectionKey, std::vector<UniqueFunction<void()>>, std::owner_less<>> held_;
  bool has_waited_ = false;  ///< of the call that is being repeated
};

}  // namespace sluice::broker
