// Picks the lines of a record that pass the filters of `sluice logs`, and writes them for people or as JSON.
//
// Invariants: the topic gives a line's service, so one service can't speak as another. No control character of a line
// reaches the output, and its further lines are indented. Owner: the verb.
#pragma once

#include <sluice/record.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/telemetry/otlp_reader.h"

namespace sluice::cli {

struct LogFilter {
  int least_severity = 0;
  std::optional<std::string> text = {};  ///< in the message and the attributes, as they are shown
  bool ignore_case = false;
  std::optional<std::string> version = {}, instance = {};
  std::set<std::string> traces = {};                 ///< in hex; empty: any
  std::set<std::string, std::less<>> services = {};  ///< labels; empty: any
};

enum class LogForm : std::uint8_t { plain, coloured, json };

struct ShownLine {
  std::int64_t time_ns = 0;  ///< its own, or else that of its arrival
  std::int64_t arrival_ms = 0;
  std::int64_t offset = 0;
  std::uint32_t nth = 0;  ///< in its record
  std::string text;       ///< with the end of the line
};

class LinePicker {
 public:
  LinePicker(LogFilter filter, LogForm form);

  void pick(const Record& record, const std::function<void(ShownLine)>& take);
  std::uint64_t unreadable() const { return unreadable_; }

 private:
  bool has(std::string_view bytes, std::string_view part);
  bool may_pass(std::string_view encoded);
  bool passes(std::string_view service, const otlp::Origin& origin, std::string_view line);

  LogFilter filter_;
  LogForm form_;
  /// Each match has one of the traces and all literals in its encoded form, so most records are never decoded.
  std::vector<std::string> trace_bytes_, literals_;
  std::string lowered_;
  std::wstring folded_;  ///< the wanted text, if letters beyond ASCII may have either case
  std::uint64_t unreadable_ = 0;
};

}  // namespace sluice::cli
