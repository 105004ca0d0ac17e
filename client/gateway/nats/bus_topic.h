// The memory topic NAME.nats. It is created at the start, and again after a deletion.
//
// Invariants: it is used only in memory, and only at brokers that hide it from ordinary users.
// Thread safety: the loop's thread. Owner: Bus.
#pragma once

#include "client/gateway/nats/tail.h"

namespace sluice::gateway::nats {

class BusTopic {
 public:
  /// `take` gets each record from `opened` on, also the own ones.
  BusTopic(Hub& hub, std::function<void()> opened, std::function<void(std::string_view)> take);

  /// A record may get lost. Its readers notice that.
  void send(std::string_view record);
  bool is_refused() const { return problem_.is_raised(); }
  bool is_settled() const { return !producer_ || producer_->statistics().waiting == 0; }

 private:
  void check_nodes();
  void check_single_node();
  void create_if(bool nodes_hide_it);
  void check_topic(const TopicInfo& topic);
  void read();
  void failed(const Error& why);
  void refuse(std::string_view why, std::string advice);

  Hub& hub_;
  const std::string name_ = hub_.context.options.names.bus_topic();
  const std::function<void()> opened_;
  const std::function<void(std::string_view)> take_;
  std::optional<Tail> tail_;
  std::optional<Producer> producer_;
  ProblemSlot problem_{hub_.context.problems};
  Deadline next_try_{hub_.clock, [this] { check_nodes(); }};
  Lifetime life_;
};

}  // namespace sluice::gateway::nats
