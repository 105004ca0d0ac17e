#include "client/cli/backup/backup_platform.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sluice/auth.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <nlohmann/json.hpp>

#include "broker/core/access/issuer_rows.h"
#include "broker/core/access/rows.h"
#include "client/cli/backup/backup_defaults.h"
#include "client/cli/backup/backup_instances.h"
#include "client/cli/base/output.h"
#include "client/cli/services/policy.h"
#include "client/cli/services/shares.h"
#include "protocol/base/base64.h"
#include "protocol/base/crc32c.h"

namespace sluice::cli {
namespace {

using nlohmann::json;

constexpr std::uintmax_t kMostPlatformBytes = 512U << 20;

Problem unread(std::string_view what, const Error& error) {
  return {fmt::format("cannot read {}: {}", what, error.message), std::string(error.advice())};
}

/// Leaves out what a node makes itself: an issuer's epoch, and fetched keys. nullopt: nothing is left.
std::optional<std::string> saved_value(broker::AuthKey::Kind kind, const std::string& value) {
  if (kind == broker::AuthKey::Kind::issuer_keys)
    if (const auto keys = broker::decode_issuer_keys(value); keys && !keys->source.empty()) return std::nullopt;
  if (kind != broker::AuthKey::Kind::issuer) return value;
  json issuer = json::parse(value, nullptr, false);
  if (!issuer.is_object()) return value;
  issuer.erase("epoch");
  return issuer.dump();
}

Outcome ask_auth(const Session& session, const Admin& admin, bool with_verifiers, BackupPlatform& into) {
  using Kind = broker::AuthKey::Kind;
  constexpr int kMostReads = 8;
  auto rows = (with_verifiers ? admin.export_auth(session.timeout()) : admin.read_auth({}, session.timeout())).get();
  for (int reads = 1; !rows && rows.error().code == ErrorCode::conflict && reads < kMostReads; ++reads)
    rows = admin.export_auth(session.timeout()).get();
  if (!rows) return unread("the users and rules", rows.error());
  for (const ConfigEntry& row : rows->entries) {
    const auto key = broker::parse_auth_key(row.key);
    if (!key)
      return Problem{fmt::format("this program does not know the row '{}' of _auth", visible(row.key)),
                     "use a newer `sluice`"};
    if (key->kind == Kind::policy || key->kind == Kind::signing_key || key->kind == Kind::sealed_key) continue;
    if (with_verifiers && key->kind == Kind::secret && row.value.empty())
      return Problem{"the broker is of an earlier release, which can't back up its users' secrets",
                     "upgrade it, or leave --all out"};
    if (auto value = saved_value(key->kind, row.value)) into.auth.push_back({row.key, std::move(value)});
  }
  return {};
}

std::string crc_text(std::string_view text) { return fmt::format("{:08x}", crc32c(as_bytes(text))); }

json stored_rows(const std::vector<ConfigWrite>& rows) {
  json all = json::array();
  for (const ConfigWrite& row : rows)
    all.push_back({{"key", row.key}, {"value", to_base64(*row.value)}, {"flags", row.flags}});
  return all;
}

/// Returns false if a value is not base64. Throws json::exception.
bool load_rows(const json& from, std::vector<ConfigWrite>& into) {
  for (const json& row : from) {
    into.push_back({row.at("key").get<std::string>(),
                    from_base64(row.at("value").get<std::string>()),
                    {},
                    row.at("flags").get<std::uint64_t>()});
    if (!into.back().value) return false;
  }
  return true;
}

}  // namespace

Outcome ask_platform(const Session& session, const Admin& admin, bool with_verifiers, BackupPlatform& into) {
  const auto status = admin.auth_status(false, session.timeout()).get();
  if (!status) return unread("the users and rules", status.error());
  // Rules may hide keys and routes from every other user, also from one with Alter on the cluster.
  const bool has_role = std::ranges::find(status->roles, broker::kAdminRole) != status->roles.end();
  if (!has_role && status->principal != broker::kOwner && status->principal != broker::kAnonymous)
    return Problem{fmt::format("{} is no administrator, and may not copy the configuration and the users",
                               visible(status->principal)),
                   "log in as an administrator, or copy only topics: name them, for example '>', and leave --all out"};
  into.requires_login = status->requires_login;
  into.requires_tls = status->requires_tls;
  const auto keys = admin.read_config({}, session.timeout()).get();
  if (!keys) return unread("the configuration", keys.error());
  for (const ConfigEntry& row : keys->entries)
    if (!row.ephemeral) into.config.push_back({row.key, row.value, {}, row.flags});
  const auto catalog = admin.catalog({}, session.timeout()).get();
  if (!catalog) return unread("the traffic splits", catalog.error());
  into.routes = catalog->routes;
  into.policies = catalog->policies;
  // Nothing would judge the calls after a restore, so the copy of a rollout has gone back.
  for (const auto& [service, state] : catalog->rollouts) into.routes[service] = rollout::split_at(0, state, {});
  // Without this part, set_route() would take the weights for percentages.
  for (auto& [service, split] : into.routes)
    if (std::ranges::find(split, "*", &RoutePart::versions) == split.end()) split.push_back({"*", 0});
  return ask_auth(session, admin, with_verifiers, into);
}

Outcome add_platform_to(const Session& session, const Admin& admin, Backup& backup) {
  BackupPlatform& platform = backup.platform.emplace();
  if (auto problem = ask_platform(session, admin, true, platform)) return problem;
  const auto catalog = admin.catalog({}, session.timeout()).get();
  if (!catalog) return unread("the instances", catalog.error());
  save_instances(*catalog, platform, backup.warnings);
  if (const std::size_t others = catalog->instances.size() - platform.instances.size(); others != 0)
    session.note(
        fmt::format("the backup leaves out {} of services, which must register again", count_of(others, "instance")));
  return ask_defaults(session, admin, platform.topic_defaults);
}

Outcome write_platform(const std::filesystem::path& directory, BackupPlatform& platform) {
  json routes = json::object();
  for (const auto& [service, split] : platform.routes)
    for (const RoutePart& part : split)
      routes[service].push_back({{"versions", part.versions}, {"weight", part.weight}});
  json all = {{"config", stored_rows(platform.config)},
              {"auth", stored_rows(platform.auth)},
              {"routes", std::move(routes)},
              {"requires_login", platform.requires_login},
              {"requires_tls", platform.requires_tls}};
  for (const auto& [service, policy] : platform.policies)
    all["policies"][service] = {
        {"mesh", mesh_policy_word(policy.mesh)}, {"deadline_ms", policy.deadline.count()}, {"retry", policy.retry}};
  if (!platform.topic_defaults.empty()) all["topic_defaults"] = platform.topic_defaults;
  for (const BackupInstance& one : platform.instances) all["instances"].push_back(saved_instance_json(one));
  const std::string text = all.dump(1, ' ', false, json::error_handler_t::replace) + "\n";
  const std::filesystem::path path = directory / kPlatformFile;
  const int fd = open(path.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);
  if (fd < 0) return file_problem("make", path, errno);
  int reason = write_whole(fd, text);
  if (reason == 0 && fsync(fd) != 0) reason = errno;
  close(fd);
  if (reason != 0) return file_problem("write", path, reason);
  BackupPlatform read_back;
  read_back.crc = platform.crc = crc_text(text);
  return read_platform(directory, read_back);
}

Outcome read_platform(const std::filesystem::path& directory, BackupPlatform& into) {
  const std::filesystem::path path = directory / kPlatformFile;
  const auto damaged = [&](std::string_view why) {
    return Problem{fmt::format("{} is damaged: {}", path_text(path), why),
                   "use another backup, or only its topics: name them, for example '>'"};
  };
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) return file_problem("read", path, error.value());
  if (size > kMostPlatformBytes) return damaged("it is too large");
  std::string text(size, '\0');
  if (!std::ifstream(path, std::ios::binary).read(text.data(), std::ssize(text)))
    return file_problem("read", path, errno);
  if (crc_text(text) != into.crc) return damaged("its CRC is not the one in the manifest");
  try {
    const json all = json::parse(text);
    if (!load_rows(all.at("config"), into.config) || !load_rows(all.at("auth"), into.auth))
      return damaged("a value is not base64");
    for (const auto& [service, split] : all.at("routes").items())
      for (const json& part : split)
        into.routes[service].push_back(
            {part.at("versions").get<std::string>(), part.at("weight").get<std::uint32_t>()});
    const json policies = all.value("policies", json::object());
    for (const auto& [service, policy] : policies.items()) {
      const auto mesh = mesh_policy_named(policy.at("mesh").get<std::string>());
      if (!mesh) return damaged("a policy has an unknown `mesh`");
      into.policies[service] = {*mesh, std::chrono::milliseconds(policy.at("deadline_ms").get<std::int64_t>()),
                                policy.at("retry").get<bool>()};
    }
    if (all.contains("topic_defaults")) all.at("topic_defaults").get_to(into.topic_defaults);
    for (const json& one : all.value("instances", json::array())) into.instances.push_back(saved_instance_from(one));
    into.requires_login = all.at("requires_login").get<bool>();
    into.requires_tls = all.at("requires_tls").get<bool>();
  } catch (const json::exception& wrong) {
    return damaged(wrong.what());
  }
  return {};
}

PlatformCounts counts_of(const BackupPlatform& platform) {
  PlatformCounts counts{
      .keys = platform.config.size(), .routes = platform.routes.size(), .policies = platform.policies.size()};
  for (const ConfigWrite& row : platform.auth) {
    if (row.key.starts_with(broker::auth_key::kUsers)) ++counts.users;
    if (row.key.starts_with(broker::auth_key::kRules)) ++counts.rules;
  }
  return counts;
}

}  // namespace sluice::cli
