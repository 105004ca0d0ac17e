// A note of the balancer may end with the partition that causes an imbalance. Not every caller may see its topic. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/access.h"

namespace sluice::broker {

inline constexpr std::string_view kCauseOfImbalance = " Most of that belongs to ";

inline bool sees_all_topics(const Access& rights) {
  return rights.allows_all_below({Resource::topic, Operation::describe}, "");
}

inline std::vector<std::string> without_topics(std::vector<std::string> notes) {
  for (std::string& note : notes) note.resize(std::min(note.size(), note.find(kCauseOfImbalance)));
  return notes;
}

}  // namespace sluice::broker
