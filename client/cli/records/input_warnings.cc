#include "client/cli/records/input_warnings.h"

#include <fmt/format.h>

#include <utility>

#include "client/cli/base/moment.h"
#include "client/cli/records/due_header.h"
#include "client/cli/records/record_json.h"
#include "protocol/base/saved_text.h"

namespace sluice::cli {
namespace {

/// Whether this first line opens a JSON value that goes on in the next lines.
bool opens_json(std::string_view line) {
  line = trim_saved_text(line);
  return line.find_first_of("{[") == 0 && line.find_last_of("{[,") == line.size() - 1 && !line.empty() &&
         (line.find_first_not_of("{[ ") == std::string_view::npos || line[line.find_first_not_of("{[ ")] == '"');
}

}  // namespace

void InputWarnings::look_at_first_line(std::string_view line) const {
  if (opens_json(line))
    session_.note("the input looks like JSON over several lines, but each line is a record; --whole sends it as one");
  if (session_.options.json && given_.format != "json" && line.starts_with(R"({"topic":)"))
    session_.note("each line becomes a value, because --json is only for the output; --format json reads records");
}

void InputWarnings::look_at_unknown(std::vector<std::string> fields, std::uint64_t number) {
  constexpr std::size_t kMostNamed = 20;
  std::erase_if(fields, [&](const std::string& name) {
    return told_unknown_.size() == kMostNamed || !told_unknown_.insert(name).second;
  });
  if (fields.empty()) return;
  progress_.clear();
  session_.note(fmt::format("line {}: {}", number, dropped_fields_text(fields)));
}

void InputWarnings::look_at_due_time(const Header& header) {
  const std::string_view doubt = header.key == kDueTimeHeader ? doubt_of_due_time(header.value.value_or("")) : "";
  if (doubt.empty() || std::exchange(told_due_time_, true)) return;
  progress_.clear();
  session_.note(fmt::format("sluice-due is in milliseconds since 1970, so a job with '{}' {}; --delay and --at set it",
                            visible(header.value.value_or("")), doubt));
}

/// Warns about records with old times: they are acknowledged, but soon deleted.
void InputWarnings::look_at_time(std::int64_t time_ms, std::uint64_t number) {
  if (time_ms < 0 || retention_.ms < 0 || retention_.by_append_time || wall_ms() - time_ms < retention_.ms) return;
  if (++too_old_ != 1) return;
  progress_.clear();
  session_.note(fmt::format(
      "line {} has the time {}, and '{}' keeps records for {}: it will be deleted soon. `sluice topic set {} --set "
      "retention.ms=-1` keeps them all",
      number, moment_text(time_ms), given_.topic, duration_text(retention_.ms), given_.topic));
}

/// Warns about lines that end with CR, as on Windows and old Macs: the CR is sent as data unless --crlf is given.
void InputWarnings::look_at_returns(std::string_view line, std::uint64_t number) {
  const bool at_end = line.ends_with('\r');
  const bool inside =
      number == 1 && line.substr(0, line.size() - (at_end ? 1 : 0)).find('\r') != std::string_view::npos;
  if ((!at_end && !inside) || std::exchange(told_returns_, true)) return;
  session_.note(
      inside ? "line 1 has a CR in it, which is sent, too; if lines end there, `tr '\\r' '\\n'` mends them"
             : fmt::format("line {} ends with CR LF, as on Windows, and the CR is sent, too; --crlf leaves it out",
                           number));
}

}  // namespace sluice::cli
