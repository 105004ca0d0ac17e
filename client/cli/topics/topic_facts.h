// The facts about a topic in a form for people. Pure.
#pragma once

#include <sluice/admin.h>

#include <cstdint>
#include <string>

namespace sluice::cli {

struct Retention {
  std::int64_t ms = -1;         ///< -1: no limit
  std::int64_t bytes = -1;      ///< of a partition; -1: no limit
  bool is_default = true;       ///< neither limit was set
  bool by_append_time = false;  ///< records get the broker's time, whatever their producer sends
};
Retention retention_of(const TopicDescription& told);

/// `7 days, of any size (the default)`
std::string retention_text(const TopicDescription& told);
/// Explains the retention: which records the broker deletes.
std::string retention_meaning(const TopicDescription& told);
/// `7 days`, `90 seconds`
std::string duration_text(std::int64_t ms);

/// `now`, `9s`, `5m`, `3h` or `12d`, rounded down: for tables.
std::string age_text(std::int64_t ms);

/// `log` or `memory`
const char* storage_of(const TopicInfo& topic);
std::uint64_t records_of(const TopicDescription& told);

}  // namespace sluice::cli
