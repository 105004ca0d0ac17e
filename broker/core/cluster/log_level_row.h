// The row `log_level/ID` of `_cluster`: a level that replaces the setting log_level of one node. A release that does
// not know the row logs by its setting. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/log.h"

namespace sluice::broker {

inline constexpr std::string_view kLogLevelKeys = "log_level/";

struct LogLevelRow {
  LogLevel level = LogLevel::info;
  std::int64_t until_ms = 0;  ///< the wall time at which it ends; 0 = it lasts until the row is removed
};

std::string log_level_key(NodeId node);
std::string encode_log_level_row(const LogLevelRow& row);
/// Errors: malformed.
Result<LogLevelRow> decode_log_level_row(std::string_view value);

}  // namespace sluice::broker
