#include "client/cli/base/topic_facts.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "client/cli/base/help.h"
#include "client/cli/base/output.h"
#include "client/cli/base/terminal.h"
#include "protocol/base/words.h"

namespace sluice::cli {

Retention retention_of(const TopicDescription& told) {
  Retention found;
  for (const SettingInfo& setting : told.settings) {
    if (setting.name == "message.timestamp.type") found.by_append_time = setting.value == "LogAppendTime";
    if (setting.name != "retention.ms" && setting.name != "retention.bytes") continue;
    (setting.name == "retention.ms" ? found.ms : found.bytes) = std::strtoll(setting.value.c_str(), nullptr, 10);
    found.is_default &= setting.is_default;
  }
  const auto policy = std::ranges::find(told.settings, "cleanup.policy", &SettingInfo::name);
  found.compacts = policy != told.settings.end() && policy_has(policy->value, "compact");
  if (found.compacts && !policy_has(policy->value, "delete")) found.ms = found.bytes = -1;
  return found;
}

bool policy_has(std::string_view policy, std::string_view word) {
  return !std::ranges::search(policy, word, {}, lower_case).empty();
}

bool starts_deleting(const SettingInfo& setting, const SettingChange& change) {
  return setting.name == "cleanup.policy" && !policy_has(setting.value, "delete") &&
         policy_has(change.value.value_or(setting.default_value), "delete");
}

std::string settings_table(const std::vector<const SettingInfo*>& settings, bool explained, bool colour) {
  std::vector<std::vector<std::string>> rows;
  for (const SettingInfo* setting : settings)
    rows.push_back({setting->name, visible(setting->value), setting->default_value});
  std::string lines = table({{"SETTING"}, {"VALUE"}, {"DEFAULT"}}, rows, colour);
  if (!explained) return lines;
  std::size_t at = lines.find('\n') + 1;
  std::string text = lines.substr(0, at);
  for (const SettingInfo* setting : settings) {
    const std::size_t end = lines.find('\n', at) + 1;
    text += lines.substr(at, end - at) + wrapped(setting->help, 4);
    at = end;
  }
  return text;
}

std::string retention_text(const TopicDescription& told) {
  const Retention kept = retention_of(told);
  const std::string time = kept.ms < 0 ? "for ever" : duration_text(kept.ms);
  const std::string size = kept.bytes < 0
                               ? "of any size"
                               : fmt::format("up to {} a partition", size_text(static_cast<std::uint64_t>(kept.bytes)));
  if (kept.compacts) return fmt::format("the last record of each key, {}, {}", time, size);
  return fmt::format("{}, {}{}", time, size, kept.is_default ? " (the default)" : "");
}

std::string retention_meaning(const TopicDescription& told) {
  const Retention kept = retention_of(told);
  std::string deleted;
  if (kept.ms >= 0)
    deleted = fmt::format("records {} older than {}", kept.by_append_time ? "that are" : "with timestamps",
                          duration_text(kept.ms));
  if (kept.bytes >= 0)
    deleted += fmt::format("{}the oldest segments of a partition while the others have at least {}",
                           deleted.empty() ? "" : ", and ", size_text(static_cast<std::uint64_t>(kept.bytes)));
  if (kept.compacts) deleted += fmt::format("{}records whose key has a later one", deleted.empty() ? "" : ", and ");
  if (deleted.empty()) return "The broker deletes no records by itself.";
  return fmt::format("The broker deletes {}.{}", deleted,
                     kept.ms >= 0 ? " retention.ms=-1 keeps records of any age." : "");
}

const char* storage_of(const TopicInfo& topic) { return topic.memory ? "memory" : "log"; }

bool has_gaps(const TopicDescription& told) {
  return retention_of(told).compacts || std::ranges::any_of(told.partitions, &PartitionDescription::has_gaps);
}

std::uint64_t records_of(const TopicDescription& told) {
  std::uint64_t records = 0;
  for (const PartitionDescription& partition : told.partitions)
    records += static_cast<std::uint64_t>(std::max<std::int64_t>(0, partition.end_offset - partition.start_offset));
  return records;
}

const Error* first_unknown(const TopicDescription& told) {
  for (const PartitionDescription& partition : told.partitions)
    if (partition.error) return &*partition.error;
  return nullptr;
}

std::string records_phrase(const TopicDescription& told) {
  const bool gaps = has_gaps(told);
  const std::string records = count_of(records_of(told), "record");
  if (first_unknown(told) == nullptr) return at_most_if(gaps) + records;
  return gaps ? "an unknown number of records" : "at least " + records;
}

std::string record_count_text(std::uint64_t offsets, bool gaps, bool is_partial) {
  if (!is_partial) return at_most_if(gaps) + count_text(offsets);
  return gaps ? "?" : "at least " + count_text(offsets);
}

}  // namespace sluice::cli
