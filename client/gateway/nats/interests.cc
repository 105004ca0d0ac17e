#include "client/gateway/nats/interests.h"

#include <fmt/format.h>

namespace sluice::gateway::nats {

Interest* Interests::get(std::uint64_t gateway, std::string_view key) {
  const std::size_t first = key.find(' '), second = key.find(' ', first + 1);
  if (second == std::string_view::npos || first > kMostLineBytes || !is_valid_pattern(key.substr(0, first)))
    return nullptr;
  const auto [place, is_new] = of(gateway).try_emplace(std::string(key));
  Interest& interest = place->second;
  if (!is_new) return &interest;
  interest.key = place->first;
  interest.pattern = interest.key.substr(0, first);
  interest.queue_group = interest.key.substr(first + 1, second - first - 1);
  interest.user = users_.get(key.substr(second + 1));
  interest.is_literal = is_literal(interest.pattern);
  interest.gateway = gateway;
  tree_.add(interest);
  return &interest;
}

void Interests::erase(Interest& interest) {
  tree_.remove(interest);
  ByKey& all = of(interest.gateway);
  all.erase(all.find(interest.key));
}

void Interests::forget(std::uint64_t gateway) {
  for (auto& [key, interest] : of(gateway)) tree_.remove(interest);
  by_gateway_.erase(gateway);
}

Interest& Interests::join(Subscription& subscription, std::string_view pattern, std::string_view queue_group) {
  Interest& interest = *get(kHere, fmt::format("{} {} {}", pattern, queue_group, subscription.connection.user->holder));
  subscription.interest = &interest;
  subscription.place = interest.members.size();
  interest.members.push_back(&subscription);
  return interest;
}

void Interests::leave(Subscription& subscription) {
  std::vector<Subscription*>& members = subscription.interest->members;
  members[subscription.place] = members.back();
  members.back()->place = subscription.place;
  members.pop_back();
}

}  // namespace sluice::gateway::nats
