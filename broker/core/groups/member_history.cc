#include "broker/core/groups/member_history.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {

bool is_failure_of_member(MemberChange change) {
  using enum MemberChange;
  return change == disconnected || change == timed_out || change == too_slow;
}

}  // namespace

void MemberHistory::add(std::string_view group, MemberEvent event, std::size_t disconnected) {
  if (events_ >= kMostEvents) {
    const auto changed_ms = [](const auto& one) { return one.second.events.back().time_ms; };
    forget(std::ranges::min_element(groups_, {}, changed_ms)->first);
  }
  OfGroup& own = groups_[std::string(group)];
  if (event.change == MemberChange::joined) {
    event.is_restart = own.ends + disconnected > own.ends_at_join;
    own.ends_at_join = own.ends + disconnected;
  } else if (event.change != MemberChange::removed && event.change != MemberChange::moved) {
    ++own.ends;
  }
  event.member = event.member.substr(0, kMostNameBytes);
  if (event.host.starts_with('/')) event.host.erase(0, 1);
  if (own.events.size() == kMostOfAGroup)
    own.events.erase(own.events.begin());
  else
    ++events_;
  own.events.push_back(std::move(event));
}

void MemberHistory::forget(std::string_view group) {
  const auto at = groups_.find(group);
  if (at == groups_.end()) return;
  events_ -= at->second.events.size();
  groups_.erase(at);
}

std::vector<MemberEvent> MemberHistory::events(std::string_view group) const {
  const auto at = groups_.find(group);
  if (at == groups_.end()) return {};
  return {at->second.events.rbegin(), at->second.events.rend()};
}

Turnover MemberHistory::turnover(std::string_view group, std::int64_t now_ms) const {
  using enum MemberChange;
  Turnover sum;
  const auto at = groups_.find(group);
  if (at == groups_.end()) return sum;
  for (const MemberEvent& event : at->second.events) {
    if (event.time_ms <= now_ms - Turnover::kMinutes * 60'000) continue;
    ++(event.change == joined ? sum.joins : sum.leaves);
    if (is_failure_of_member(event.change)) ++sum.failures;
    if (event.is_restart) sum.restarts_ms.push_back(event.time_ms);
  }
  return sum;
}

bool MemberHistory::ends_with_failure(std::string_view group) const {
  const auto at = groups_.find(group);
  return at != groups_.end() && is_failure_of_member(at->second.events.back().change);
}

}  // namespace sluice::broker
