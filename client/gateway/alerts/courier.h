// Carries one post at a time to a receiver. An operator has named the URL, so the guard of webhooks does not apply.
// Invariant: an error has no part of the URL, and nothing of the answer but its status.
// Thread safety: the loop's thread. Owner: Alerter, or the trial of `--alert-test`.
#pragma once

#include "client/gateway/alerts/settings.h"

namespace sluice::gateway::alerts {

class Courier {
 public:
  Courier(web::Fetcher& fetcher, Receiver receiver, std::string machine)
      : fetcher_(fetcher), receiver_(std::move(receiver)), machine_(std::move(machine)) {}
  Courier(const Courier&) = delete;
  Courier& operator=(const Courier&) = delete;

  /// `done` comes within 10 seconds, and never inside this call.
  void post(const std::vector<Alert>& alerts, UniqueFunction<void(base::Result<void>)> done);
  /// Also during the wait that a receiver's Retry-After has asked for, of an hour at most.
  bool is_busy() const { return fetch_ != nullptr || fetcher_.clock().steady() < wait_ends_; }
  const Receiver& receiver() const { return receiver_; }

 private:
  web::Fetcher& fetcher_;
  const Receiver receiver_;
  const std::string machine_;
  std::string body_;
  SteadyTime wait_ends_{0};
  web::FetchHandle fetch_;
};

}  // namespace sluice::gateway::alerts
