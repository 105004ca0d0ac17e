// Turns questions about logs and their answers into bytes and back (log_figures.proto). Pure. The bytes are untrusted.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/service/records/log_figures.h"

namespace sluice::broker {

inline constexpr std::size_t kMostLogsAQuestion = 4'096;

struct AskedLogs {
  std::vector<WantedLog> logs;
  LogFigureOptions options;  ///< the limits are not sent
};

std::string encode_logs_question(const AskedLogs& asked);
/// Errors: malformed.
Result<AskedLogs> decode_logs_question(std::string_view bytes);

std::string encode_logs_answer(std::span<const LogFigures> logs);
/// Errors: malformed, also if the answer does not have `count` logs.
Result<std::vector<LogFigures>> decode_logs_answer(std::string_view bytes, std::size_t count, NodeId sender);

}  // namespace sluice::broker
