// Fuzzes the short texts that people type: connection strings, sizes, durations and times.
#include <cstdint>
#include <cstdlib>

#include "client/cli/base/moment.h"
#include "protocol/native/connection_line.h"
#include "protocol/platform/setting_units.h"

namespace {

using namespace sluice;

/// `sluice login` stores a line as line_text() writes it, and logs hide its secret.
void check_line(const base::Result<native::ConnectionLine>& line) {
  if (!line) return;
  const std::string text = native::line_text(*line);
  if (text.size() <= native::kMostLineBytes && native::parse_connection_line(text) != *line) std::abort();
  if (line->secret.empty()) return;
  native::ConnectionLine other = *line;
  other.secret = "other";
  if (native::without_secrets(text) != native::without_secrets(native::line_text(other))) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::int64_t kNowMs = 1'764'000'000'000;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  native::form_of_broker(text);
  native::without_secrets(text);
  check_line(native::parse_connection_line(text));
  check_line(native::first_connection_line(text));

  const auto ms = parse_duration_ms(text);
  if (parse_size_bytes(text) && ms) std::abort();
  if (ms && parse_duration_ms(std::to_string(*ms) + "ms") != ms) std::abort();
  if (const auto since = cli::parse_since(text, kNowMs); since && ms && since->value > kNowMs) std::abort();
  if (const auto from = cli::parse_from(text, kNowMs)) moment_text(from->value);
  return 0;
}
