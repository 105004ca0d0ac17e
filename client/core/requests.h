// Requests and services. A service is offered at every node, and on every connection that comes after a lost one.
// Invariants: each node keeps to max_in_flight, and requests beyond it wait here. An Invocation whose connection is gone
// is answered to nobody.
// Thread safety: the loop's thread, but for what Invocation and Responder offer.
#pragma once

#include "client/core/core.h"
#include "client/core/workers.h"

namespace sluice {

Pending<Reply> send_request(const std::shared_ptr<Core>& core, Request&& request, std::chrono::milliseconds timeout);
Pending<Responder> start_responder(const std::shared_ptr<Core>& core, ServeOptions options,
                                   sluice_detail::AnyRequestHandler handler, std::chrono::milliseconds timeout);

/// Ends services. They accept no more requests, and may answer those that they have. Calls `done` when all are
/// answered, or at the deadline. Used on the loop's thread.
void end_services(const std::shared_ptr<Core>& core, const std::vector<std::shared_ptr<Responder::Impl>>& services,
                  SteadyTime deadline, UniqueFunction<void()> done);

struct Responder::Impl final : ClusterObserver, std::enable_shared_from_this<Responder::Impl> {
  Impl(std::shared_ptr<Core> on, ServeOptions chosen, sluice_detail::AnyRequestHandler called)
      : core(std::move(on)), options(std::move(chosen)), handler(std::move(called)) {}

  void start(SteadyTime deadline, UniqueFunction<void(Result<void>)> done);
  void cluster_changed() override;
  void close(UniqueFunction<void(Result<void>)> done);
  void abandon();
  /// One of its invocations was answered.
  void answered();
  /// Nobody has it any more: it goes on until the client closes.
  void let_go() {}

  const std::shared_ptr<Core> core;
  const ServeOptions options;
  const sluice_detail::AnyRequestHandler handler;
  Workers workers;

 private:
  struct Offer {
    ConnectionPtr connection;
    std::uint32_t id = 0;
    bool serving = false;
  };
  void offer();
  void take(NodeId node, const native::Frame& frame);
  void refused(NodeId node, const Error& error);
  void invoke(const Offer& at, const native::Frame& frame);
  void dispatch(std::shared_ptr<Invocation::Impl> request);
  void handle(const std::shared_ptr<Invocation::Impl>& request, SteadyTime queued_at);
  void forget_late();
  void withdraw(NodeId node);
  void started(Result<void> outcome);
  void closed();

  std::map<NodeId, Offer> offers_;
  std::deque<std::shared_ptr<Invocation::Impl>> waiting_;
  std::uint32_t in_flight_ = 0;               ///< only in a cluster
  std::atomic<std::uint32_t> dispatched_{0};  ///< requests whose handler has not begun
  bool paused_ = false;                       ///< after a refusal
  UniqueFunction<void(Result<void>)> starting_;
  std::vector<UniqueFunction<void(Result<void>)>> closing_;  ///< told once nothing more comes
  Clock::TimerId timer_ = 0;
  bool closed_ = false;
};

}  // namespace sluice
