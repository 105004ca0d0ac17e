// The facts about a topic in a form for people. Pure.
#pragma once

#include <sluice/admin.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/plain_text.h"

namespace sluice::cli {

struct Retention {
  std::int64_t ms = -1;         ///< -1: no limit
  std::int64_t bytes = -1;      ///< of a partition; -1: no limit
  bool is_default = true;       ///< neither limit was set
  bool by_append_time = false;  ///< records get the broker's time, whatever their producer sends
  bool compacts = false;        ///< only the last record of each key is sure to stay
};
Retention retention_of(const TopicDescription& told);
/// Whether a value of cleanup.policy has this word.
bool policy_has(std::string_view policy, std::string_view word);
/// Whether the change lets retention delete records that a compacted topic keeps so far.
bool starts_deleting(const SettingInfo& setting, const SettingChange& change);

/// The values and defaults. With `explained`, each setting has its help below it.
std::string settings_table(const std::vector<const SettingInfo*>& settings, bool explained, bool colour);

/// `7 days, of any size (the default)`
std::string retention_text(const TopicDescription& told);
/// Explains the retention: which records the broker deletes.
std::string retention_meaning(const TopicDescription& told);

/// `log` or `memory`
const char* storage_of(const TopicInfo& topic);
/// Whether some offsets may have no readable record, so that records_of() is an upper bound.
bool has_gaps(const TopicDescription& told);
std::uint64_t records_of(const TopicDescription& told);
/// The error of the first partition whose figures are unknown; nullptr: there is none.
const Error* first_unknown(const TopicDescription& told);
/// `1 record`, `at least 5 records`, `an unknown number of records`
std::string records_phrase(const TopicDescription& told);
/// The words before a count of records. It counts offsets, so gaps make it an upper bound.
inline std::string at_most_if(bool gaps) { return gaps ? "at most " : ""; }
/// A count with its bound. It is `?` if a topic with gaps lacks a partition, because neither bound holds then.
std::string record_count_text(std::uint64_t offsets, bool gaps, bool is_partial);

}  // namespace sluice::cli
