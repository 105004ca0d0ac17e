#include "client/cli/backup/restore_platform.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/core/access/issuer_rows.h"
#include "broker/core/access/rows.h"
#include "client/cli/backup/backup_defaults.h"
#include "client/cli/backup/backup_json.h"
#include "client/cli/backup/backup_platform.h"
#include "client/cli/services/policy.h"
#include "protocol/gateway/item_key.h"
#include "protocol/gateway/route_map.h"

namespace sluice::cli {
namespace {

using RestoredRows = std::vector<ConfigWrite>;

constexpr const char* kRestoreComment = "restored from a backup";
constexpr std::size_t kMostBytesARestoreWrite = 1U << 20;  ///< see Admin::write_config()

bool is_issuer_or_keys(const ConfigWrite& row) {
  return row.key.starts_with(broker::auth_key::kIssuers) || row.key.starts_with(broker::auth_key::kIssuerKeys);
}

/// The name of the user that a row of `_auth` is about. It may be empty or `*`.
std::string user_of_row(const ConfigWrite& row) {
  const auto key = broker::parse_auth_key(row.key);
  if (!key || is_issuer_or_keys(row)) return {};
  if (key->kind == broker::AuthKey::Kind::link)
    return broker::decode_link(*row.value).value_or(broker::SubjectLink()).user;
  if (key->kind != broker::AuthKey::Kind::rule) return std::string(key->name);
  const auto rule = broker::decode_rule(*row.value);
  return rule && rule->principal.starts_with(broker::kUserPrefix) ? rule->principal.substr(broker::kUserPrefix.size())
                                                                  : "";
}

/// The name of the issuer that a row of `_auth` is about. It may be empty.
std::string issuer_of_row(const ConfigWrite& row) {
  const auto key = broker::parse_auth_key(row.key);
  if (key && (is_issuer_or_keys(row) || key->kind == broker::AuthKey::Kind::link)) return std::string(key->name);
  const std::string principal = std::string(broker::kUserPrefix) + user_of_row(row);
  return std::string(broker::subject_in(principal).value_or(broker::SubjectName()).issuer);
}

// ---- What exists ----

/// An issuer that differs from the backup's may have other subjects, so it gets no key, link or rule of the backup.
void drop_rows_of_other_issuers(const std::vector<std::string>& differing, RestoredRows& rows) {
  const std::set<std::string> keys(differing.begin(), differing.end());
  std::erase_if(rows, [&](const ConfigWrite& row) { return keys.contains(broker::issuer_key(issuer_of_row(row))); });
}

/// A user that exists may be another person of that name, so it gets no secret, role or rule of the backup.
std::vector<std::string> drop_existing_users(const RestoredRows& there, RestoredRows& rows) {
  std::set<std::string> existing, dropped;
  for (const ConfigWrite& row : there)
    if (row.key.starts_with(broker::auth_key::kUsers)) existing.insert(user_of_row(row));
  std::erase_if(rows, [&](const ConfigWrite& row) {
    const std::string user = user_of_row(row);
    if (existing.contains(user)) dropped.insert(user);
    return existing.contains(user);
  });
  return {dropped.begin(), dropped.end()};
}

/// `there` is ordered by key.
void drop_existing_rows(const RestoredRows& there, RestoredRows& rows, std::vector<std::string>& differing) {
  std::erase_if(rows, [&](const ConfigWrite& row) {
    const auto found = std::ranges::lower_bound(there, row.key, {}, &ConfigWrite::key);
    if (found == there.end() || found->key != row.key) return false;
    if (found->value != row.value || found->flags != row.flags) differing.push_back(visible(row.key));
    return true;
  });
}

void drop_existing_routes(const BackupPlatform& there, BackupPlatform& platform, std::vector<std::string>& differing) {
  const auto same = [](const RoutePart& one, const RoutePart& other) {
    return one.versions == other.versions && one.weight == other.weight;
  };
  for (const auto& [service, split] : there.routes)
    if (const auto saved = platform.routes.extract(service); saved && !std::ranges::equal(saved.mapped(), split, same))
      differing.push_back("route/" + service);
}

/// A restore sets only the fields that have their defaults. So it never ends an `on`, which agents may have stored already.
ServicePolicy filled_policy(ServicePolicy policy, const ServicePolicy& from) {
  if (policy.mesh == MeshPolicy::unset) policy.mesh = from.mesh;
  if (policy.deadline.count() == 0) policy.deadline = from.deadline;
  policy.retry |= from.retry;
  return policy;
}

void drop_existing_policies(const BackupPlatform& there, BackupPlatform& platform,
                            std::vector<std::string>& differing) {
  for (const auto& [service, present] : there.policies) {
    const auto saved = platform.policies.find(service);
    if (saved == platform.policies.end()) continue;
    const ServicePolicy filled = filled_policy(present, saved->second);
    if (filled != filled_policy(saved->second, {present.mesh})) differing.push_back("policy/" + service);
    if (filled == present) platform.policies.erase(saved);
  }
}

// ---- Writes ----

/// Divides rows into writes that the broker takes.
struct RestoreWrites {
  /// These rows stay in one write.
  void add(const RestoredRows& rows) {
    constexpr std::size_t kBytesBesideARow = 1024;  // for its author and comment; this also limits the number of rows
    std::size_t bytes = 0;
    for (const ConfigWrite& row : rows) bytes += row.key.size() + row.value->size() + kBytesBesideARow;
    if (all.empty() || last_bytes + bytes > kMostBytesARestoreWrite) {
      all.emplace_back();
      last_bytes = 0;
    }
    last_bytes += bytes;
    for (const ConfigWrite& row : rows) all.back().emplace_back(row).expected_revision = 0;
  }

  std::vector<RestoredRows> all;
  std::size_t last_bytes = 0;
};

/// A check stores nothing, so each write of links repeats the rows of their issuers and users.
void add_checks_of_links(const RestoredRows& rows, RestoreWrites& writes) {
  constexpr std::size_t kMostRowsACheck = 50;  // each has up to 16 KiB
  std::map<std::string_view, const ConfigWrite*> by_key;
  for (const ConfigWrite& row : rows) by_key[row.key] = &row;
  std::set<std::string> in_write;
  for (const ConfigWrite& link : rows) {
    if (!link.key.starts_with(broker::auth_key::kLinks)) continue;
    if (in_write.size() >= kMostRowsACheck) in_write.clear();
    if (in_write.empty()) writes.all.emplace_back();
    for (const std::string& key :
         {broker::issuer_key(issuer_of_row(link)), broker::user_key(user_of_row(link)), link.key})
      if (const auto row = by_key.find(key); row != by_key.end() && in_write.insert(key).second)
        writes.all.back().push_back(*row->second);
  }
}

/// Rules that deny come first, then the other rules and the limits. Each issuer comes with its keys, and then each user with
/// its secrets, roles and links.
RestoreWrites auth_writes_of(const RestoredRows& rows, bool validate_only) {
  RestoreWrites writes;
  RestoredRows second;
  std::map<std::string, RestoredRows> by_issuer, by_user;
  for (const ConfigWrite& row : rows)
    if (is_issuer_or_keys(row))
      by_issuer[issuer_of_row(row)].push_back(row);
    else if (!row.key.starts_with(broker::auth_key::kRules) && !row.key.starts_with(broker::auth_key::kLimits))
      by_user[user_of_row(row)].push_back(row);
    else if (const auto rule = broker::decode_rule(*row.value); rule && rule->deny)
      writes.add({row});
    else
      second.push_back(row);
  for (const ConfigWrite& row : second) writes.add({row});
  for (const auto& [issuer, own] : by_issuer) writes.add(own);
  for (auto& [user, own] : by_user) {
    // One user may have more links than a write takes.
    const auto links = std::ranges::partition(
        own, [](const ConfigWrite& row) { return !row.key.starts_with(broker::auth_key::kLinks); });
    writes.add({own.begin(), links.begin()});
    if (validate_only) continue;
    for (const ConfigWrite& link : links) writes.add({link});
  }
  if (validate_only) add_checks_of_links(rows, writes);
  return writes;
}

Problem not_restored(std::string_view what, const Error& error) {
  return {fmt::format("cannot restore {}: {}", what, error.message), std::string(error.advice())};
}

Outcome write_policies(const Session& session, const Admin& admin, const BackupPlatform& platform, bool validate_only) {
  for (const auto& saved : platform.policies) {
    const std::string what = fmt::format("the policy of '{}'", visible(saved.first));
    const PolicyEdit fill = [&](ServicePolicy present) { return filled_policy(present, saved.second); };
    if (validate_only) {
      // `on` may replace every stored value.
      const PolicyWrite trial{.policy = fill({MeshPolicy::on}), .validate_only = true};
      if (const auto sound = admin.write_policy(saved.first, trial, session.timeout()).get(); !sound)
        return not_restored(what, sound.error());
      continue;
    }
    const auto before = edit_policy(admin, saved.first, fill, kRestoreComment, session.timeout());
    if (!before) return not_restored(what, before.error());
    for (const std::string& warning : policy_warnings(saved.first, *before, fill(before->policy)))
      session.note("warning: " + warning);
  }
  return {};
}

/// The broker judges a route by the keys of earlier writes. In this order, it hides none of them, and none has an owner yet.
int rank_of_restored_key(const ConfigWrite& row) {
  const auto item = gateway::ItemKey::parse(row.key);
  const auto claim = item && item->is_route() ? gateway::claim_of(item->name, row.value.value_or("")) : nullptr;
  return !claim ? 2 : claim->place.host.empty() ? 1 : 0;
}

Outcome write_tables(const Session& session, const Admin& admin, const BackupPlatform& platform, bool validate_only) {
  const ConfigWriteOptions options{kRestoreComment, validate_only};
  if (auto problem = write_policies(session, admin, platform, validate_only)) return problem;
  RestoreWrites config, auth = auth_writes_of(platform.auth, validate_only);
  for (const int rank : {0, 1, 2})
    for (const ConfigWrite& row : platform.config)
      if (rank_of_restored_key(row) == rank) config.add({row});
  for (RestoredRows& rows : config.all)
    if (const auto written = admin.write_config(std::move(rows), options, session.timeout()).get(); !written)
      return not_restored("the configuration", written.error());
  for (RestoredRows& rows : auth.all)
    if (const auto written = admin.write_auth(std::move(rows), options, session.timeout()).get(); !written)
      return not_restored("the users and rules", written.error());
  return {};
}

}  // namespace

Outcome check_platform(const Session& session, const Admin& admin, bool skip_existing, BackupPlatform& platform) {
  BackupPlatform there;
  if (auto problem = ask_platform(session, admin, false, there)) return problem;
  const std::vector<std::string> users = drop_existing_users(there.auth, platform.auth);
  std::vector<std::string> differing;
  drop_existing_rows(there.auth, platform.auth, differing);
  drop_rows_of_other_issuers(differing, platform.auth);
  drop_existing_rows(there.config, platform.config, differing);
  drop_existing_routes(there, platform, differing);
  drop_existing_policies(there, platform, differing);
  if (!differing.empty() && !skip_existing)
    return Problem{fmt::format("the broker has another value than the backup for {}", names_text(differing)),
                   "remove what is to be replaced, or leave what exists as it is with --skip-existing"};
  if (auto problem = write_tables(session, admin, platform, true)) return problem;
  if (!users.empty()) session.note("users that exist keep their present secrets and rights: " + names_text(users));
  const bool lacks_login = platform.requires_login && !there.requires_login,
             lacks_tls = platform.requires_tls && !there.requires_tls;
  if (lacks_login || lacks_tls)
    session.note(fmt::format(
        "warning: this broker admits clients that the backup's broker refused; `sluice auth require{}{}` ends that",
        lacks_login ? " login" : "", lacks_tls ? " tls" : ""));
  return check_defaults(session, admin, platform.topic_defaults);
}

Outcome restore_platform(const Session& session, const Admin& admin, const BackupPlatform& platform) {
  for (const auto& [service, split] : platform.routes)
    if (const auto set = admin.set_route(service, split, kRestoreComment, session.timeout()).get(); !set)
      return not_restored(fmt::format("the route of '{}'", visible(service)), set.error());
  return write_tables(session, admin, platform, false);
}

}  // namespace sluice::cli
