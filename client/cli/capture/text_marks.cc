#include "client/cli/capture/text_marks.h"

#include <algorithm>

#include "client/cli/telemetry/trace_context.h"
#include "client/telemetry/severity.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr bool is_log_blank(char c) { return c == ' ' || c == '\t'; }
constexpr bool is_log_letter(char c) { return lower_case(c) >= 'a' && lower_case(c) <= 'z'; }

/// Loggers put these around a level. A slash or a dot is none of them, so `GET /error` has no level.
constexpr bool frames_level(char c) {
  return c == '[' || c == ']' || c == '(' || c == ')' || c == '<' || c == '>' || c == ':' || c == '|' || c == ',' ||
         c == '"' || c == '!' || c == '\x1b';
}

std::string_view up_to(std::string_view text, bool (*ends)(char)) {
  return {text.begin(), std::ranges::find_if(text, ends)};
}

int severity_in_word(std::string_view word) {
  while (!word.empty()) {
    std::string_view part = up_to(word, frames_level);
    const bool is_colour = word.starts_with("\x1b[");
    word.remove_prefix(std::min(
        word.size(), is_colour ? up_to(word, is_log_letter).size() + 1 : std::max<std::size_t>(1, part.size())));
    if (part.starts_with("level=") || part.starts_with("lvl=")) part.remove_prefix(part.find('=') + 1);
    if (part.empty() || !is_log_letter(part.front())) continue;
    if (const auto severity = telemetry::severity_named(part)) return *severity;
  }
  return 0;
}

}  // namespace

int severity_in_text(std::string_view text) {
  text = text.substr(0, text.find('\n'));
  for (int words = 0; words < 5 && !text.empty();) {
    const std::string_view word = up_to(text, is_log_blank);
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    if (const int severity = severity_in_word(word); severity != 0) return severity;
    if (!word.empty() && word != "-" && word != "|") ++words;
  }
  return 0;
}

std::string_view trace_in_text(std::string_view text) {
  constexpr std::string_view kName = "trace_id=";
  const std::size_t at = text.find(kName);
  const std::string_view id = at == std::string_view::npos ? "" : text.substr(at + kName.size(), kTraceIdDigits);
  return id.size() == kTraceIdDigits ? id : "";
}

}  // namespace sluice::cli
