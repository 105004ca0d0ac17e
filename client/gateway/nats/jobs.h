// Makes a worker of each `SUB $WORK.QUEUE`. It holds one job at a time.
//
// Invariants: each job gets an outcome, at the latest one lease after its client's last word. A job that no client has
// seen uses no attempt. A refused SUB ends, because some clients forget it. Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/router.h"

namespace sluice::gateway::nats {

class Jobs {
 public:
  Jobs(Hub& hub, Inboxes& inboxes, Router& router) : hub_(hub), inboxes_(inboxes), router_(router) {}

  /// Returns the reason why the user can't have a further worker of this queue; empty: there is none yet.
  std::string objection(const User& user, const std::string& queue);
  void add(Subscription& subscription, const std::string& queue, std::string_view queue_group, const Hold& hold);
  /// The client can still answer the job that it holds.
  void remove(const Subscription& subscription);
  /// After a change of rights, and when the gateway begins to drain.
  void review();
  std::size_t workers() const { return workers_.size(); }
  bool is_settled() const { return unconfirmed_ == 0; }

 private:
  class Queue;
  class Worker;
  class HeldJob;

  Hub& hub_;
  Inboxes& inboxes_;
  Router& router_;
  std::size_t unconfirmed_ = 0;
  std::map<std::string, std::weak_ptr<Queue>> queues_;
  std::unordered_map<const Subscription*, std::shared_ptr<Worker>> workers_;
  Lifetime life_;
};

}  // namespace sluice::gateway::nats
