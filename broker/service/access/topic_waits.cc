#include "broker/service/access/topic_waits.h"

#include "broker/service/cluster/leaders.h"

namespace sluice::broker {

void TopicWaits::add(const ConnectionKey& connection, UniqueFunction<void()> again) {
  auto& calls = held_[connection];
  calls.push_back(std::move(again));
  // The calls of one turn share a question to the controller.
  if (calls.size() == 1)
    context_.post_to<TopicWaits>(context_.id, [connection](TopicWaits& self) { self.catch_up(connection); });
}

void TopicWaits::catch_up(const ConnectionKey& connection) {
  catch_up_view(context_, [this, connection, covered = held_.at(connection).size()](const Result<void>&) {
    auto calls = std::move(held_.extract(connection).mapped());
    for (std::size_t nth = 0; nth < calls.size(); ++nth) {
      has_waited_ = nth < covered;
      calls[nth]();
    }
  });
}

}  // namespace sluice::broker
