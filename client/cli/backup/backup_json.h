// A description of a backup for programs and for people.
#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/backup/backup_platform.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {

inline nlohmann::ordered_json backup_json(const std::string& directory, const Backup& backup) {
  nlohmann::ordered_json topics = nlohmann::ordered_json::array();
  for (const BackupTopic& topic : backup.topics)
    topics.push_back({{"name", topic.name},
                      {"storage", topic.memory ? "memory" : "log"},
                      {"partitions", topic.partitions.size()},
                      {"records", topic.records()},
                      {"bytes", topic.bytes()}});
  nlohmann::ordered_json groups = nlohmann::ordered_json::array();
  for (const BackupGroup& group : backup.groups)
    groups.push_back({{"name", group.name}, {"positions", group.positions.size()}});
  nlohmann::ordered_json told = {{"directory", directory},     {"cluster_id", backup.cluster_id},
                                 {"time_ms", backup.time_ms},  {"records", backup.records()},
                                 {"bytes", backup.bytes()},    {"topics", std::move(topics)},
                                 {"groups", std::move(groups)}};
  for (const BackupQueue& queue : backup.queues) told["queues"].push_back(queue.name);
  if (!backup.warnings.empty()) told["warnings"] = backup.warnings;
  if (backup.platform) {
    const PlatformCounts counts = counts_of(*backup.platform);
    told["platform"] = {
        {"keys", counts.keys}, {"users", counts.users}, {"rules", counts.rules}, {"routes", counts.routes}};
    if (counts.policies != 0) told["platform"]["policies"] = counts.policies;
  }
  return told;
}

/// `'a', 'b' and 7 more`
inline std::string names_text(const std::vector<std::string>& names) {
  constexpr std::size_t kShown = 4;
  std::string text;
  const std::size_t shown = names.size() > kShown + 1 ? kShown : names.size();
  for (std::size_t at = 0; at < shown; ++at)
    text += (at == 0 ? "'" : at + 1 == names.size() ? " and '" : ", '") + names[at] + "'";
  return shown == names.size() ? text : fmt::format("{} and {} more", text, count_text(names.size() - shown));
}

/// `, with the positions of 2 groups`, and the part of --all. It is empty for topics alone.
inline std::string other_parts_text(const Backup& backup) {
  std::string text = backup.groups.empty() ? "" : ", with the positions of " + count_of(backup.groups.size(), "group");
  if (!backup.queues.empty()) text += ", with " + count_of(backup.queues.size(), "queue");
  if (!backup.platform) return text;
  const PlatformCounts counts = counts_of(*backup.platform);
  if (counts.policies != 0) text += ", with the policies of " + count_of(counts.policies, "service");
  return fmt::format("{}, and with {} of the configuration, {}, {} and {}", text, count_of(counts.keys, "key"),
                     count_of(counts.users, "user"), count_of(counts.rules, "rule"),
                     count_of(counts.routes, "traffic split"));
}

/// Replaces bytes that are not UTF-8, which the directory's name may have.
inline std::string json_text(const nlohmann::ordered_json& told) {
  return told.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace sluice::cli
