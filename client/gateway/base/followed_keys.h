// A copy of some rows of a table, on the gateway's loop. The library reads all rows again after a lost connection. This
// class passes on only the differences, so an outage ends no stream. Thread safety: the loop's thread. Owner: client/gateway.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/gateway/base/context.h"

namespace sluice::gateway {

class FollowedKeys {
 public:
  /// A key with its new value, or with none after its removal.
  using Changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
  using Changed = UniqueFunction<void(const Changes&)>;

  /// Follows these keys of the configuration. Without prefixes it follows `_auth`. `what` names the rows for people.
  FollowedKeys(const Context& context, std::string what, std::vector<std::string> prefixes, Changed changed);

  /// `seen` gets the rows with their authors, also those whose values have stayed. The removed ones are complete.
  void show_rows_to(UniqueFunction<void(const sluice_config::KeyChanges&)> seen) { seen_ = std::move(seen); }

  bool has_rows() const { return has_rows_; }
  bool has_row(const std::string& key) const { return rows_.contains(key); }
  bool is_refused() const { return problem_.is_raised(); }
  /// The time since the rows were last known to be current.
  Millis stale_for() const { return has_rows_ ? follower_.stale_for() : Millis::max(); }
  /// Notes whether the broker refuses the rows.
  void look_for_refusal();

 private:
  void take(sluice_config::KeyChanges told);

  const std::string what_, right_;
  Changed changed_;
  UniqueFunction<void(const sluice_config::KeyChanges&)> seen_;
  std::map<std::string, std::string> rows_;
  bool has_rows_ = false;
  sluice_config::KeyFollower follower_;
  ProblemSlot problem_;
  Lifetime life_;
};

}  // namespace sluice::gateway
