// All webhooks of a gateway. Each one is a queue, and every gateway of the set is its worker.
//
// Invariants: at most 1,000 run. The others wait for a removal. Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <map>

#include "client/gateway/webhooks/sender.h"

namespace sluice::gateway {

class Webhooks {
 public:
  explicit Webhooks(const Context& context) : context_(context), outlet_(context), too_many_(context.problems) {}

  /// Takes the new value of a webhook's key, or none after its removal.
  void set(const std::string& name, const std::optional<std::string>& value);
  std::map<std::string, WebhookFigures> figures() const;

  // As those of Sender.
  void drain();
  bool is_posting() const;
  bool is_settled() const;

 private:
  const Context& context_;
  Outlet outlet_;
  std::map<std::string, Sender> senders_;
  std::map<std::string, std::string> surplus_;  ///< the values of those that wait; the configuration limits them
  bool drains_ = false;
  ProblemSlot too_many_;
};

}  // namespace sluice::gateway
