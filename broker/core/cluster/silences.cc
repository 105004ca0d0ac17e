#include "broker/core/cluster/silences.h"

#include <algorithm>

namespace sluice::broker {
namespace {

/// A longer time between two rounds means that the process has stood still.
constexpr Nanos kLongestGapOfWatch = std::chrono::seconds(2);

}  // namespace

void Silences::begin_look(SteadyTime now, bool is_cut_off) {
  if (is_cut_off || now - looked_at_ > kLongestGapOfWatch) watches_since_ = now;
  looked_at_ = now;
}

void Silences::see_up(NodeId node, bool has_had_link) { last_up_[node] = {looked_at_, has_had_link}; }

std::optional<Silences::Silence> Silences::of(NodeId node) const {
  const auto found = last_up_.find(node);
  if (found == last_up_.end() || found->second.at == looked_at_) return std::nullopt;
  const Up& up = found->second;
  Silence silence{looked_at_ - std::max(up.at, watches_since_)};
  if (up.has_had_link) silence.unheard = looked_at_ - up.at;
  return silence;
}

}  // namespace sluice::broker
