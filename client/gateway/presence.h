// Shows a gateway to the platform: as an instance of its service, and by its records in NAME.figures.
// Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <sluice/discovery.h>

#include <string>

#include "client/gateway/base/own_topic.h"

namespace sluice::gateway {

class Presence {
 public:
  /// The states only follow in this order.
  enum class State : std::uint8_t { starting, up, draining, stopped };

  /// `collect` completes the result of figures().
  Presence(const Context& context, UniqueFunction<Figures()> collect);

  void enter(State state);
  /// Reports if it is time, or if the problems have changed.
  void report_if_due();
  /// The gateway's identity, state and problems.
  Figures figures() const;
  bool is_settled() const { return topic_.is_settled(); }

 private:
  void register_instance();
  void look_for_predecessors();
  void remove_predecessors(const Catalog& set);
  void report();

  const Context& context_;
  UniqueFunction<Figures()> collect_;
  const std::string id_;
  const WallTime started_;
  State state_ = State::starting;
  Registration registration_;
  OwnTopic topic_;
  SteadyTime next_report_{0};
  std::uint64_t reported_changes_ = 0;
  ProblemSlot problem_;
  Nanos look_pause_ = std::chrono::seconds(1);
  Deadline next_try_, next_look_;
  Lifetime life_;
};

}  // namespace sluice::gateway
