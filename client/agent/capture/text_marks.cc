#include "client/agent/capture/text_marks.h"

#include <algorithm>

#include "client/telemetry/severity.h"
#include "client/telemetry/trace_context.h"
#include "protocol/base/words.h"

namespace sluice::agent {
namespace {

constexpr bool is_log_blank(char c) { return c == ' ' || c == '\t'; }
constexpr bool is_log_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_log_letter(char c) { return lower_case(c) >= 'a' && lower_case(c) <= 'z'; }

/// Loggers put these around a level. A slash or a dot is none of them, so `GET /error` has no level.
constexpr bool frames_level(char c) {
  return c == '[' || c == ']' || c == '(' || c == ')' || c == '<' || c == '>' || c == ':' || c == '|' || c == ',' ||
         c == '"' || c == '!' || c == '\x1b';
}

std::string_view up_to(std::string_view text, bool (*ends)(char)) {
  return {text.begin(), std::ranges::find_if(text, ends)};
}

bool is_in_capitals(std::string_view word) {
  return std::ranges::all_of(word, [](char c) { return c >= 'A' && c <= 'Z'; });
}

/// Returns the letters and digits of the value in `NAME=VALUE` or `"NAME": "VALUE"`. Quoted and nested fields don't count.
std::string_view field_in(std::string_view text, std::string_view name) {
  if (text.find(name) == std::string_view::npos) return "";
  bool is_quoted = false;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const bool begins_word = at == 0 || text[at - 1] == '{' || is_log_blank(text[at - 1]) || frames_level(text[at - 1]);
    if (std::string_view rest = text.substr(c == '"' ? at + 1 : at);
        !is_quoted && depth <= 1 && begins_word && rest.starts_with(name) &&
        rest.substr(name.size()).starts_with(c == '"' ? "\":" : "=")) {
      rest.remove_prefix(std::min(rest.size(), rest.find_first_not_of("=\": ", name.size())));
      return up_to(rest, [](char next) { return !is_log_letter(next) && !is_log_digit(next); });
    }
    if (c == '\\' && is_quoted) ++at;
    if (c == '"') is_quoted = !is_quoted;
    if (c == '{' && !is_quoted) ++depth;
    if (c == '}' && !is_quoted) --depth;
  }
  return "";
}

/// glog begins with a letter and the day, as in `E0102 10:00:00`. .NET calls its errors `fail`. An exception begins with its class.
int severity_of_prefix(std::string_view line) {
  if (line.starts_with("fail: ")) return telemetry::kError;
  const std::string_view word = up_to(line, is_log_blank);
  if (word.ends_with("Exception:") || word.ends_with("Error:")) return telemetry::kError;
  if ((word.size() != 5 && word.size() != 9) || line.find(':') != word.size() + 3) return 0;
  const std::size_t nth = std::string_view("IWEF").find(word.front());
  if (nth == std::string_view::npos || !std::ranges::all_of(word.substr(1), is_log_digit)) return 0;
  return telemetry::kInfo + (4 * static_cast<int>(nth));
}

bool is_stack_trace(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('\n')), rest = text.substr(first.size());
  if (first == kTraceback) return true;
  const bool has_frames = rest.find("\tat ") != std::string_view::npos || rest.find("  at ") != std::string_view::npos;
  return has_frames &&
         (first.find("Exception") != std::string_view::npos || first.find("Error") != std::string_view::npos);
}

int severity_in_word(std::string_view word) {
  while (!word.empty()) {
    std::string_view part = up_to(word, frames_level);
    const bool is_colour = word.starts_with("\x1b[");
    word.remove_prefix(std::min(
        word.size(), is_colour ? up_to(word, is_log_letter).size() + 1 : std::max<std::size_t>(1, part.size())));
    // Monolog writes its channel before the level: `production.ERROR`.
    if (const std::string_view last = part.substr(part.rfind('.') + 1); is_in_capitals(last)) part = last;
    if (part.empty() || !is_log_letter(part.front())) continue;
    if (const auto severity = telemetry::severity_named(part)) return *severity;
  }
  return 0;
}

}  // namespace

int severity_in_text(std::string_view text) {
  std::string_view line = text.substr(0, text.find('\n'));
  line.remove_prefix(line.rfind('\r', line.find_last_not_of('\r')) + 1);  // a terminal shows only the last part
  // In a sentence, such a field is rather a setting that the program reports.
  const bool has_only_fields = line.starts_with('{') || line.find('=') < line.find(' ');
  const int of_field = telemetry::severity_named(field_in(line, "level"))
                           .value_or(telemetry::severity_named(field_in(line, "lvl")).value_or(0));
  if (has_only_fields && of_field != 0) return of_field;
  if (const int severity = severity_of_prefix(line); severity != 0) return severity;
  for (int words = 0; words < 5 && !line.empty();) {
    const std::string_view word = up_to(line, is_log_blank);
    line.remove_prefix(std::min(line.size(), word.size() + 1));
    if (of_field != 0 && (word.starts_with("level=") || word.starts_with("lvl="))) break;
    if (const int severity = severity_in_word(word); severity != 0) return severity;
    if (!word.empty() && word != "-" && word != "|") ++words;
  }
  return of_field == 0 && is_stack_trace(text) ? telemetry::kError : of_field;
}

std::string_view trace_in_text(std::string_view text) {
  const std::string_view id = field_in(text, "trace_id");
  return id.size() == telemetry::kTraceIdDigits ? id : "";
}

bool has_padded_level(std::string_view line) {
  constexpr std::size_t kWidestLevel = 8;
  const std::size_t padding = std::min(line.size(), line.find_first_not_of(' '));
  const std::string_view word = up_to(line.substr(padding), [](char c) { return !is_log_letter(c); });
  return padding + word.size() <= kWidestLevel && is_in_capitals(word) && telemetry::severity_named(word);
}

}  // namespace sluice::agent
