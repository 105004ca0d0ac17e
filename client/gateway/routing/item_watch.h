// Reports the routes and webhooks whose authors lack the right on their targets, and the routes that hide closed ones.
// They keep working, because earlier releases have stored them unchecked. Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <sluice/config.h>

#include "broker/core/access/author_rights.h"
#include "client/gateway/base/context.h"

namespace sluice::gateway {

class ItemWatch {
 public:
  explicit ItemWatch(const Context& context) : context_(context) {}

  void take(const sluice_config::KeyChanges& told);
  /// It reviews the items if the keys, the users or the addresses have changed.
  void look(const broker::AuthView& users);

 private:
  using Slots = std::map<std::string, ProblemSlot>;  ///< by text
  void show(const std::vector<broker::ItemReview::Finding>& findings, Slots& slots) const;
  void ask_for_addresses();

  const Context& context_;
  broker::ItemReview review_;
  bool has_new_keys_ = false, has_new_addresses_ = false, needs_addresses_ = false;
  broker::ServicesByAddress addresses_;
  SteadyTime next_question_{0};
  std::uint64_t users_changes_ = 0;
  Slots unentitled_, opened_, misdirected_;
  Lifetime life_;
};

}  // namespace sluice::gateway
