// The latest joins and leaves in the groups of one coordinator. It is in memory only, and outlives a group's members.
// Pure. Owner: GroupCoordinator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/groups/group_facts.h"

namespace sluice::broker {

class MemberHistory {
 public:
  /// Beyond kMostEvents, the group with the oldest change loses its history.
  static constexpr std::size_t kMostOfAGroup = 200, kMostEvents = 1'000, kMostNameBytes = 100;

  /// For a join, `disconnected` counts the members that still have their places although their connections have ended.
  void add(std::string_view group, MemberEvent event, std::size_t disconnected);
  void forget(std::string_view group);
  /// The newest first.
  std::vector<MemberEvent> events(std::string_view group) const;
  Turnover turnover(std::string_view group, std::int64_t now_ms) const;
  /// Whether the latest event is one of Turnover::failures.
  bool ends_with_failure(std::string_view group) const;

 private:
  struct OfGroup {
    std::vector<MemberEvent> events;  ///< the oldest first; never empty
    std::size_t ends = 0;             ///< the leaves that no operator has caused
    std::size_t ends_at_join = 0;     ///< the same at the last join, with the disconnected members
  };
  std::map<std::string, OfGroup, std::less<>> groups_;
  std::size_t events_ = 0;
};

}  // namespace sluice::broker
