#include "client/gateway/nats/interests.h"

#include <fmt/format.h>

namespace sluice::gateway::nats {
namespace {

bool is_own_wildcard_group(const Interest& interest) {
  return interest.gateway == kHere && !interest.is_literal && !interest.queue_group.empty();
}

std::string key_of_interest(std::string_view pattern, std::string_view queue_group, const User& user) {
  return fmt::format("{} {} {}", pattern, queue_group, user.holder);
}

}  // namespace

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
  if (is_own_wildcard_group(interest)) ++wildcard_groups_[{std::string(interest.pattern), interest.user->id}];
  return &interest;
}

void Interests::erase(Interest& interest) {
  tree_.remove(interest);
  if (is_own_wildcard_group(interest))
    if (const auto counted = wildcard_groups_.find({std::string(interest.pattern), interest.user->id});
        --counted->second == 0)
      wildcard_groups_.erase(counted);
  ByKey& all = of(interest.gateway);
  all.erase(all.find(interest.key));
}

void Interests::forget(std::uint64_t gateway) {
  for (auto& [key, interest] : of(gateway)) tree_.remove(interest);
  by_gateway_.erase(gateway);
}

Interest& Interests::join(Subscription& subscription, std::string_view pattern, std::string_view queue_group) {
  Interest& interest = *get(kHere, key_of_interest(pattern, queue_group, *subscription.connection.user));
  subscription.interest = &interest;
  subscription.place = interest.members.size();
  interest.members.push_back(&subscription);
  return interest;
}

bool Interests::has_too_many_groups(std::string_view pattern, std::string_view queue_group, const User& user) {
  if (queue_group.empty()) return false;
  const auto counted = wildcard_groups_.find({std::string(pattern), user.id});
  return counted != wildcard_groups_.end() && counted->second >= kMostWildcardGroups &&
         !of(kHere).contains(key_of_interest(pattern, queue_group, user));
}

void Interests::leave(Subscription& subscription) {
  std::vector<Subscription*>& members = subscription.interest->members;
  members[subscription.place] = members.back();
  members.back()->place = subscription.place;
  members.pop_back();
}

}  // namespace sluice::gateway::nats
