// The controller's talk with the leaders in one round: they get ready, pause, are released, and upload (round_mark.h).
// A round never starts over. A group that drops out only makes the point mixed, and then no leader pauses in vain.
// Owner: Archivist. Thread safety: the first shard's thread.
#pragma once

#include <map>

#include "broker/service/archive/uploads.h"

namespace sluice::broker {

class Round {
 public:
  /// `all` has each group of the cluster, by its id. `ended` may destroy the round.
  Round(ServiceContext& context, pb::RoundQuestion all, UniqueFunction<void()> ended);

  /// The last answer of each group, by its id.
  const pb::RoundAnswer& states() const { return states_; }
  /// When the leaders were released.
  WallTime time() const { return time_; }
  /// At the end: why the point is not exact; empty: it is.
  std::string obstacle() const;

 private:
  struct Leader {
    std::vector<int> groups;
    SteadyTime heard{0};
    bool is_asked = false;
  };

  void begin(RoundStep step);
  void ask_leaders();
  void take(NodeId node, const pb::RoundAnswer& answer);
  void on_time();
  /// Goes to the next step if this one is over.
  void advance();
  void drop(int group, std::string why);
  std::string text_of(int group, std::string_view why) const;

  ServiceContext& context_;
  const pb::RoundQuestion all_;
  UniqueFunction<void()> ended_;
  std::map<NodeId, Leader> leaders_;
  pb::RoundAnswer states_;
  RoundStep step_ = RoundStep::announce;
  SteadyTime step_began_{0};
  WallTime time_{0};
  std::string why_unpaused_;
  Deadline timer_{context_.clock, [this] { on_time(); }};
  Lifetime step_life_;
};

}  // namespace sluice::broker
