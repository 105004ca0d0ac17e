#include "client/cli/backup/backup_instances.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace sluice::cli {
namespace {

/// Turns the target HOST:PORT[/PATH] into a RegisterOptions::check_path. Empty: the check has no such form.
std::string check_path_of(const InstanceCheck& check, const std::string& host) {
  for (const std::string& start : {host + ":", "[" + host + "]:"})
    if (check.target.starts_with(start))
      return (check.by == "http" ? "" : check.by) + check.target.substr(start.size() - 1);
  return {};
}

bool is_saved_as(const Instance& there, const RegisterOptions& saved) {
  return there.service == saved.name && there.id == saved.id && !there.endpoints.empty() && !saved.endpoints.empty() &&
         there.endpoints.front().host == saved.endpoints.front().host;
}

Result<void> restore_instance(const Session& session, const Admin& admin, const BackupInstance& instance) {
  const auto there = admin.catalog(instance.options.name, session.timeout()).get();
  if (!there) return there.error();
  if (std::ranges::any_of(there->instances, [&](const Instance& one) { return is_saved_as(one, instance.options); }))
    return {};
  const auto key = admin.register_instance(instance.options, session.timeout()).get();
  if (!key) return key.error();
  if (!instance.drain_reason) return {};
  return admin.drain_instance(*key, true, *instance.drain_reason, session.timeout()).get();
}

}  // namespace

void save_instances(const Catalog& catalog, BackupPlatform& into, std::vector<std::string>& warnings) {
  for (const Instance& one : catalog.instances) {
    if (!one.external || one.endpoints.empty()) continue;
    BackupInstance saved{{.name = one.service,
                          .version = one.version,
                          .id = one.id,
                          .endpoints = one.endpoints,
                          .tags = one.tags,
                          .meta = one.meta,
                          .weight = one.weight}};
    if (one.state == InstanceState::draining || !one.drain_reason.empty()) saved.drain_reason = one.drain_reason;
    if (one.checks.size() == 1) {
      saved.options.check_path = check_path_of(one.checks.front(), one.endpoints.front().host);
      saved.options.check_interval = one.checks.front().interval;
    }
    if (one.endpoints.front().port != 0 && (one.checks.empty() || !saved.options.check_path.empty()))
      into.instances.push_back(std::move(saved));
    else
      warnings.push_back(
          fmt::format("the backup lacks the instance '{}' of '{}', which only Consul's API can register again", one.id,
                      one.service));
  }
}

nlohmann::json saved_instance_json(const BackupInstance& instance) {
  const RegisterOptions& one = instance.options;
  nlohmann::json saved = {{"service", one.name},
                          {"version", one.version},
                          {"id", one.id},
                          {"tags", one.tags},
                          {"meta", one.meta},
                          {"weight", one.weight},
                          {"check", one.check_path},
                          {"check_interval_ms", one.check_interval.count()}};
  for (const Endpoint& endpoint : one.endpoints)
    saved["endpoints"].push_back({{"name", endpoint.name}, {"host", endpoint.host}, {"port", endpoint.port}});
  if (instance.drain_reason) saved["drain_reason"] = *instance.drain_reason;
  return saved;
}

BackupInstance saved_instance_from(const nlohmann::json& from) {
  BackupInstance instance;
  RegisterOptions& one = instance.options;
  from.at("service").get_to(one.name);
  from.at("version").get_to(one.version);
  from.at("id").get_to(one.id);
  from.at("tags").get_to(one.tags);
  from.at("meta").get_to(one.meta);
  from.at("weight").get_to(one.weight);
  from.at("check").get_to(one.check_path);
  one.check_interval = std::chrono::milliseconds(from.at("check_interval_ms").get<std::int64_t>());
  for (const auto& endpoint : from.at("endpoints"))
    one.endpoints.push_back({endpoint.at("name").get<std::string>(), endpoint.at("host").get<std::string>(),
                             endpoint.at("port").get<int>()});
  if (from.contains("drain_reason")) instance.drain_reason = from.at("drain_reason").get<std::string>();
  return instance;
}

bool restore_instances(const Session& session, const Admin& admin, const std::vector<BackupInstance>& instances) {
  bool all = true;
  for (const BackupInstance& one : instances) {
    const auto done = restore_instance(session, admin, one);
    if (!done)
      (void)session.complain(
          fmt::format("the instance '{}' of '{}' is not restored", visible(one.options.id), visible(one.options.name)),
          done.error());
    all &= done.ok();
  }
  return all;
}

}  // namespace sluice::cli
