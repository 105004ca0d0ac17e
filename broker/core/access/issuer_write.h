// The part of complete_auth_write() for the rows of issuer_rows.h. Pure.
//
// Invariants after the write: no two issuers share a URL with an audience, or a CA for clients. A link has an issuer and
// a user. A removed issuer leaves no rows that a later one with its name would inherit.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "broker/core/access/auth_view.h"
#include "broker/core/commands.h"

namespace sluice::broker {

class IssuerWrite {
 public:
  IssuerWrite(const AuthView& view, std::int64_t now_ms) : view_(view), now_ms_(now_ms) {}

  /// The rows of issuers come first, because the other rows depend on them.
  Result<void> take_issuer(TableWrite& write, std::string_view name);
  Result<void> take_keys(TableWrite& write, std::string_view issuer) const;
  /// Returns the link's user, which must exist; empty: the link is removed.
  Result<std::string> take_link(TableWrite& write, const AuthKey& key);

  /// The keys of the rows that go with the removed issuers.
  std::set<std::string> orphans() const;
  /// The users that a subject could log in as, and no longer can. The subject may still have their tokens.
  const std::set<std::string>& unlinked_users() const { return unlinked_; }

 private:
  const Issuer* issuer_after(std::string_view name) const;
  Result<void> check_overlap(std::string_view name, const Issuer& issuer) const;

  const AuthView& view_;
  const std::int64_t now_ms_;
  std::map<std::string, std::optional<Issuer>, std::less<>> issuers_;  ///< those in this write
  std::set<std::string> unlinked_;
  std::size_t added_issuers_ = 0, added_links_ = 0;
};

}  // namespace sluice::broker
