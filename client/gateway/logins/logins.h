// Checks credentials against a copy of `_auth`, so junk never reaches the broker. It remembers those that have passed.
//
// Invariants: a remembered caller counts only until it expires, or until a row of its user, its issuer or its link
// changes. Other changes cost it no second check. So a revocation is quick beside thousands of streams.
// Pure. Thread safety: one thread. Owner: Gateway.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <unordered_map>

#include "client/gateway/base/recent.h"
#include "client/gateway/logins/caller.h"

namespace sluice::gateway {

using CheckedCaller = tl::expected<CallerPtr, broker::CredentialRefusal>;

class Logins {
 public:
  /// Sluice's own tokens must be for the service `audience`.
  Logins(std::string audience, std::size_t most_remembered)
      : audience_(std::move(audience)), most_remembered_(most_remembered) {}

  /// As AuthView::apply(). The value of an administrator's secret is sasl::kWithheldHash.
  void apply(std::string_view key, const std::optional<std::string>& value);
  const broker::AuthView& view() const { return view_; }

  CheckedCaller check(Credential credential, WallTime now);
  /// Returns the caller as it is after the latest changes; null: its credential does not pass any more.
  CallerPtr review(const CallerPtr& caller, WallTime now);
  /// Whether the credential might log in to the broker, or is a token for the gateway. It need not pass here.
  bool is_private(Credential credential) const;
  std::size_t remembered() const { return passed_.size(); }

 private:
  bool is_untouched(const Caller& caller) const;
  broker::CheckedIdentity prove(Credential credential, WallTime now) const;
  broker::CheckedIdentity prove_bearer(std::string_view text, WallTime now) const;
  broker::CheckedIdentity local_user(const std::string& name, std::int64_t expires_ms) const;
  bool may_be_unseen_secret(std::string_view user, std::string_view password) const;
  void remember(std::uint64_t hash, CallerPtr caller);

  const std::string audience_;
  const std::size_t most_remembered_;
  broker::AuthView view_;
  /// The count of the view's changes at the last change of a user, an issuer or a link, by the key of its row.
  std::unordered_map<std::string, std::uint64_t> touched_at_;
  std::uint64_t all_touched_at_ = 0;
  /// The least size of each secret or password without a hash, by the key of its row.
  std::unordered_map<std::string, std::size_t> unseen_;
  Recent<CallerPtr> passed_{SIZE_MAX};
  std::size_t passed_bytes_ = 0;
};

/// Returns the user and the password. Some clients send a key in the place of the user.
std::pair<std::string, std::string> parts_of_basic(std::string_view text);
/// The text of a Credential for these certificates.
std::string joined_certificates(std::span<const std::string> chain);

}  // namespace sluice::gateway
