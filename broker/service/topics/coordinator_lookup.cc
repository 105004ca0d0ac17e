#include "broker/service/topics/coordinator_lookup.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/topics/topic_service.h"

namespace sluice::broker {
namespace {
constexpr Nanos kFindAgainAfter = std::chrono::milliseconds(20);
}  // namespace

void CoordinatorLookup::find(std::vector<std::string> names, Millis timeout, Done done) {
  const SteadyTime until = context_.clock.steady() + timeout;
  if (context_.view.find(topic_) != nullptr) return find_when_ready(std::move(names), until, std::move(done));
  context_.post_to<TopicService>(
      context_.shard_of(kControllerGroup), [this, origin = context_.id, names = std::move(names), until,
                                            done = std::move(done)](TopicService& controller) mutable {
        controller.create_coordinators(
            std::string(topic_),
            [this, origin, names = std::move(names), until, done = std::move(done),
             &controller](const Result<void>&) mutable {  // without the topic, the names have no coordinator yet
              controller.context().post(
                  origin, [this, names = std::move(names), until, done = std::move(done)](ServiceContext&) mutable {
                    find_when_ready(std::move(names), until, std::move(done));
                  });
            });
      });
}

void CoordinatorLookup::find_when_ready(std::vector<std::string> names, SteadyTime until, Done done) {
  std::vector<Result<void>> results;
  bool all = true;
  for (const std::string& name : names) {
    if (auto valid = check_(name); !valid) {
      results.emplace_back(fail(valid.error()));
      continue;
    }
    const auto route = context_.route({std::string(topic_), {}}, coordinator_partition(name));
    const bool ready = route && context_.view.leadership(route->group).ready;
    all &= ready;
    results.push_back(ready ? Result<void>()
                            : fail(Errc::not_ready, fmt::format("{} '{}' has no coordinator yet; retry", noun_, name)));
  }
  if (all || context_.clock.steady() >= until || context_.draining)
    return context_.defer(
        [results = std::move(results), done = std::move(done)]() mutable { done(std::move(results)); });
  context_.clock.call_after(kFindAgainAfter, [this, alive = std::weak_ptr(alive_), names = std::move(names), until,
                                              done = std::move(done)]() mutable {
    if (!alive.expired()) find_when_ready(std::move(names), until, std::move(done));
  });
}

}  // namespace sluice::broker
