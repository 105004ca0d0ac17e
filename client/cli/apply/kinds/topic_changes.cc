#include "client/cli/apply/kinds/topic_changes.h"

#include <fmt/format.h>

#include "broker/core/topics/telemetry_share.h"
#include "client/cli/base/set_flag.h"
#include "client/cli/base/topic_facts.h"

namespace sluice::cli::applying {
namespace {

bool mean_the_same(const std::string& name, const std::string& a, const std::string& b) {
  if (name == "cleanup.policy")
    return policy_has(a, "compact") == policy_has(b, "compact") && policy_has(a, "delete") == policy_has(b, "delete");
  if (name == "min.cleanable.dirty.ratio") return std::strtod(a.c_str(), nullptr) == std::strtod(b.c_str(), nullptr);
  return a == b;
}

/// -1 is no limit, and becomes the largest number. A share may have any size, and becomes 0.
std::uint64_t limit_in(const std::string& value) {
  return static_cast<std::uint64_t>(std::strtoll(value.c_str(), nullptr, 10));
}

/// Empty: the change loses nothing.
std::string risk_of(const std::string& name, const std::string& before, const std::string& after, bool compacts) {
  if (mean_the_same(name, before, after)) return "";
  if (name == "cleanup.policy") {
    if (policy_has(after, "delete") && !policy_has(before, "delete"))
      return "retention deletes old records, also the last value of a key";
    return compacts ? "another cleanup.policy changes which records stay"
                    : "compaction deletes all but the last record of each key";
  }
  if (name == "message.timestamp.type" && after == "CreateTime")
    return "retention goes by the producers' times, and deletes records with old times at once";
  if (limit_in(after) >= limit_in(before)) return "";
  const std::string limit = with_units(name, after);
  if (name == "retention.ms") return "less retention deletes the records that are older than " + limit;
  if (name == "retention.bytes") return "less retention deletes the oldest records of a partition beyond " + limit;
  if (compacts && name == "delete.retention.ms")
    return "compaction deletes the tombstones that are older than " + limit;
  if (compacts && name == "min.compaction.lag.ms")
    return "compaction deletes the replaced values that are older than " + limit;
  return "";
}

/// The broker gives a new topic of telemetry some settings, and sizes its segments. They stand in for the defaults.
void add_telemetry_values(const TopicInfo& topic, TopicValues& wanted) {
  if (topic.memory || !broker::is_telemetry_topic(topic.name)) return;
  const broker::AskedSettings usual = broker::with_telemetry_settings(topic.name, {});
  for (const Setting& present : topic.settings) {
    if (present.name == "segment.bytes") wanted.emplace(present.name, present.value);
    for (const auto& [name, value] : usual)
      if (name == present.name) wanted.emplace(name, value.value_or(""));
  }
}

}  // namespace

std::vector<SettingChange> setting_changes(const TopicInfo& topic, TopicValues wanted) {
  add_telemetry_values(topic, wanted);
  std::vector<SettingChange> changes;
  for (const Setting& present : topic.settings) {
    const std::string* const value = find_in(wanted, present.name);
    if (value == nullptr && present.name != "storage") changes.push_back({present.name});
    if (value != nullptr && mean_the_same(present.name, present.value, *value)) wanted.erase(present.name);
  }
  for (const auto& [name, value] : wanted) changes.push_back({name, value});
  return changes;
}

void explain_settings(const std::vector<SettingChange>& settings, TopicDescription& told, Change& change) {
  const bool compacts = retention_of(told).compacts;
  for (const auto& [name, value] : settings) {
    auto present = std::ranges::find(told.settings, name, &SettingInfo::name);
    if (present == told.settings.end())
      present = told.settings.insert(present, {name});  // an older broker will refuse it
    const std::string after = value.value_or(present->default_value);
    change.compare(name, with_units(name, present->value) + (present->is_default ? " (default)" : ""),
                   with_units(name, after) + (value ? "" : " (default)"));
    if (const std::string risk = risk_of(name, present->value, after, compacts); !risk.empty())
      change.risks.push_back(fmt::format("{} (the topic has {})", risk, records_phrase(told)));
    present->value = after;
  }
}

}  // namespace sluice::cli::applying
