// The rows of `_auth` for outside issuers of tokens and certificates. They need level 2, and wide ones level 3. The values are JSON. Pure.
//
//   issuer/ISSUER         Issuer
//   issuer-keys/ISSUER    IssuerKeys; the controller writes them, unless an administrator gives them
//   link/ISSUER/SUBJECT   SubjectLink
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/sasl/claim_set.h"
#include "protocol/sasl/key_set.h"

namespace sluice::broker {

inline constexpr std::size_t kMostIssuers = 64, kMostSubjectLinks = 10'000, kMostSubjectBytes = 255;
/// The largest values of these rows.
inline constexpr std::size_t kMostIssuerBytes = 12'000, kMostIssuerKeysBytes = 64'000;

/// A value of a claim. The claim is a path, as in sasl::ClaimSet.
struct ClaimMatch {
  std::string claim, value;
  std::string role = {};  ///< that the value gives; empty in a requirement
  friend auto operator<=>(const ClaimMatch&, const ClaimMatch&) = default;
};

struct Issuer {
  std::string url = {};                  ///< `iss` of its tokens; empty: it issues certificates
  std::set<std::string> audiences = {};  ///< a token must name one of them
  bool has_given_keys = false;           ///< nothing is fetched
  /// Certificates of CAs (DER). They sign the clients' certificates, or else that of the issuer's https.
  std::vector<std::string> authorities = {};
  std::string name_claim = "sub";  ///< its value is the subject
  std::set<ClaimMatch> requirements = {}, roles = {};
  bool logins = false;  ///< its subjects log in to the broker, and not only to gateways
  /// The node sets it, and raises it with each change that takes something away. Logins of another epoch end.
  std::int64_t epoch = 0;
  std::string audience_claim = "aud";
  std::string keys_url = {};  ///< empty: the issuer's discovery document names it

  bool issues_tokens() const { return !url.empty(); }
  bool has_tenants() const { return url.find(sasl::kAnyTenant) != std::string::npos; }
  /// Whether a token names this issuer, and whether it names one of its audiences.
  bool is_named_in(const sasl::ClaimSet& claims) const;
  bool has_audience_in(const sasl::ClaimSet& claims) const;
  bool fetches_keys() const { return issues_tokens() && !has_given_keys; }
  /// Only keys with this source count.
  std::string_view key_source() const {
    return fetches_keys() ? std::string_view(keys_url.empty() ? url : keys_url) : std::string_view();
  }
  friend bool operator==(const Issuer&, const Issuer&) = default;
};

struct IssuerKeys {
  std::vector<sasl::OutsideKey> keys = {};
  std::string source = {};            ///< key_source() at the time of the fetch; empty: the keys were given
  std::string failure = {};           ///< of a recent fetch; empty: the last one has succeeded
  std::int64_t failing_since_ms = 0;  ///< only with a failure
  friend bool operator==(const IssuerKeys&, const IssuerKeys&) = default;
};

/// The subject logs in as a local user.
struct SubjectLink {
  std::string user;
};

/// The parts of `ISSUER:SUBJECT`, which stands in a principal in the place of a user's name.
struct SubjectName {
  std::string_view issuer, subject;
};
/// The result refers to `principal`. nullopt: that is not `User:ISSUER:SUBJECT`.
std::optional<SubjectName> subject_in(std::string_view principal);
std::string subject_principal(std::string_view issuer, std::string_view subject);

std::string issuer_key(std::string_view issuer);
std::string issuer_keys_key(std::string_view issuer);
std::string link_key(std::string_view issuer, std::string_view subject);

/// Errors: invalid_argument, with the reason.
base::Result<void> check_issuer_name(std::string_view name);
base::Result<void> check_subject_name(std::string_view subject);
base::Result<void> check_issuer(const Issuer& issuer);
base::Result<void> check_issuer_keys(const IssuerKeys& keys);
/// Whether this row of `_auth` has something that programs of level 2 would ignore or could not read.
bool is_wide_issuer_row(std::string_view key, std::string_view value);

/// `CLAIM=VALUE` or `CLAIM:VALUE=ROLE`, as `sluice auth issuer` takes them.
std::string match_text(const ClaimMatch& match);

std::string encode_row(const Issuer& issuer);
std::string encode_row(const IssuerKeys& keys);
std::string encode_row(const SubjectLink& link);

// As in rows.h.
base::Result<Issuer> decode_issuer(std::string_view value);
base::Result<IssuerKeys> decode_issuer_keys(std::string_view value);
base::Result<SubjectLink> decode_link(std::string_view value);

}  // namespace sluice::broker
