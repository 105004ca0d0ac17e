// The table `_auth` as the verbs of `sluice auth` see it: typed rows, and changes that depend on what was read.
#pragma once

#include <sluice/auth.h>
#include <sluice/config.h>

#include <functional>
#include <map>

#include "broker/core/access/issuer_rows.h"
#include "client/cli/auth/auth_rights.h"

namespace sluice::cli {

/// The rows of one read. Rows that this version does not understand are left out.
struct AuthRows {
  /// A secret's value can't be read.
  struct Secret {
    std::size_t slot = 0;
    std::int64_t expires_ms = 0;  ///< 0: never
    std::uint64_t revision = 0;
  };
  struct Link {
    std::string issuer, subject, user;
  };

  explicit AuthRows(const ConfigKeys& keys);
  /// A write that fails if the row has changed since the read. No value removes the row.
  ConfigWrite write(std::string key, std::optional<std::string> value) const;
  bool has(const std::string& key) const { return revisions.contains(key); }
  std::vector<std::string> roles_of(const std::string& user) const;
  /// The keys that count for an issuer.
  broker::IssuerKeys keys_of(const std::string& issuer) const;

  broker::Policy policy;
  std::map<std::string, broker::User> users;
  std::map<std::string, std::vector<Secret>> secrets;    ///< by user
  std::map<std::string, std::set<std::string>> members;  ///< by role
  std::map<std::string, broker::UserLimits> limits;      ///< by user, or *
  Rules rules;
  std::map<std::string, broker::Issuer> issuers;
  std::map<std::string, broker::IssuerKeys> issuer_keys;
  std::vector<Link> links;
  std::map<std::string, std::uint64_t> revisions;  ///< by key
};

using AuthWrites = std::vector<ConfigWrite>;
/// Decides what to write. It is called again after somebody else has changed the rows.
using AuthPlan = std::function<Result<AuthWrites>(const AuthRows&)>;

class AuthTable {
 public:
  AuthTable(Client client, std::chrono::milliseconds timeout) : client_(std::move(client)), timeout_(timeout) {}

  const Client& client() const { return client_; }
  Result<AuthStatus> status(bool with_certificate = false) const;
  Result<AuthRows> read(std::vector<std::string> prefixes) const;
  /// Reads, plans and writes, all or nothing. Returns the number of rows in the write.
  Result<std::size_t> change(const std::vector<std::string>& prefixes, const AuthPlan& plan, bool dry_run) const;

 private:
  Client client_;
  std::chrono::milliseconds timeout_;
};

}  // namespace sluice::cli
