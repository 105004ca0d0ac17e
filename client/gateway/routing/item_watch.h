// Reports the routes and webhooks whose authors lack the right on their targets, and the routes that hide closed ones.
// They keep working, because earlier releases have stored them unchecked. Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include <sluice/config.h>

#include "broker/core/access/author_rights.h"
#include "client/gateway/base/problems.h"

namespace sluice::gateway {

class ItemWatch {
 public:
  explicit ItemWatch(Problems& problems) : problems_(problems) {}

  void take(const sluice_config::KeyChanges& told);
  /// It does nothing unless the keys or the users have changed.
  void look(const broker::AuthView& users);

 private:
  using Slots = std::map<std::string, ProblemSlot>;  ///< by text
  void show(const std::vector<broker::ItemReview::Finding>& findings, Slots& slots) const;

  Problems& problems_;
  broker::ItemReview review_;
  bool has_new_keys_ = false;
  std::uint64_t users_changes_ = 0;
  Slots unentitled_, opened_;
};

}  // namespace sluice::gateway
