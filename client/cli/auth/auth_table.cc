#include "client/cli/auth/auth_table.h"

#include <thread>

namespace sluice::cli {
namespace {

/// Each conflict means that somebody else has succeeded, so this many administrators can work at the same time.
constexpr int kMostAuthAttempts = 32;

}  // namespace

AuthRows::AuthRows(const ConfigKeys& keys) {
  using Kind = broker::AuthKey::Kind;
  for (const ConfigEntry& row : keys.entries) {
    revisions[row.key] = row.revision;
    const auto key = broker::parse_auth_key(row.key);
    if (!key) continue;
    const std::string name(key->name);
    switch (key->kind) {
      case Kind::policy: policy = broker::decode_policy(row.value).value_or(policy); break;
      case Kind::user:
        if (auto user = broker::decode_user(row.value)) users[name] = std::move(*user);
        break;
      case Kind::secret:
        secrets[name].push_back({key->slot, static_cast<std::int64_t>(row.flags), row.revision});
        break;
      case Kind::role: members[std::string(key->role)].insert(name); break;
      case Kind::rule:
        if (auto rule = broker::decode_rule(row.value)) rules.insert(std::move(*rule));
        break;
      case Kind::limit:
        if (const auto rates = broker::decode_limits(row.value)) limits[name] = *rates;
        break;
      case Kind::issuer:
        if (auto issuer = broker::decode_issuer(row.value)) issuers[name] = std::move(*issuer);
        break;
      case Kind::issuer_keys:
        if (auto known = broker::decode_issuer_keys(row.value)) issuer_keys[name] = std::move(*known);
        break;
      case Kind::link:
        if (const auto link = broker::decode_link(row.value))
          links.push_back({name, std::string(key->subject), link->user});
        break;
      case Kind::signing_key:
      case Kind::sealed_key: break;
    }
  }
}

ConfigWrite AuthRows::write(std::string key, std::optional<std::string> value) const {
  const auto found = revisions.find(key);
  return {std::move(key), std::move(value), found == revisions.end() ? 0 : found->second};
}

std::vector<std::string> AuthRows::roles_of(const std::string& user) const {
  std::vector<std::string> roles;
  for (const auto& [role, names] : members)
    if (names.contains(user)) roles.push_back(role);
  return roles;
}

broker::IssuerKeys AuthRows::keys_of(const std::string& issuer) const {
  const bool counts = issuers.contains(issuer) && issuer_keys.contains(issuer) &&
                      issuer_keys.at(issuer).source == issuers.at(issuer).key_source();
  return counts ? issuer_keys.at(issuer) : broker::IssuerKeys();
}

Result<AuthStatus> AuthTable::status(bool with_certificate) const {
  return client_.admin().auth_status(with_certificate, timeout_).get();
}

Result<AuthRows> AuthTable::read(std::vector<std::string> prefixes) const {
  const auto keys = client_.admin().read_auth(std::move(prefixes), timeout_).get();
  if (!keys) return keys.error();
  return AuthRows(*keys);
}

Result<std::size_t> AuthTable::change(const std::vector<std::string>& prefixes, const AuthPlan& plan,
                                      bool dry_run) const {
  for (int attempt = 1;; ++attempt) {
    const auto rows = read(prefixes);
    if (!rows) return rows.error();
    const auto writes = plan(*rows);
    if (!writes) return writes.error();
    if (writes->empty()) return std::size_t{0};
    const auto written = client_.admin().write_auth(*writes, {.validate_only = dry_run}, timeout_).get();
    if (written) return writes->size();
    if (written.error().code != ErrorCode::conflict || attempt == kMostAuthAttempts) return written.error();
    std::this_thread::sleep_for(std::chrono::milliseconds(attempt));
  }
}

}  // namespace sluice::cli
