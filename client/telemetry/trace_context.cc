#include "client/telemetry/trace_context.h"

#include <algorithm>
#include <cstdlib>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::telemetry {
namespace {

constexpr std::string_view kIdDigits = "0123456789abcdef";
constexpr std::size_t kMostContextBytes = 8192;

bool is_lower_hex(std::string_view text) { return text.find_first_not_of(kIdDigits) == std::string_view::npos; }

TraceContext valid_part_of(TraceContext context) {
  const auto fits = [](std::string_view text) { return text.size() <= kMostContextBytes && is_printable(text); };
  if (!fits(context.parent) || !parse_traceparent(context.parent)) return {};
  return {context.parent, fits(context.state) ? context.state : ""};
}

}  // namespace

std::string hex_of_id(std::string_view bytes) {
  std::string hex;
  hex.reserve(2 * bytes.size());
  for (const char byte : bytes) {
    hex += kIdDigits[static_cast<unsigned char>(byte) >> 4U];
    hex += kIdDigits[static_cast<unsigned char>(byte) & 15U];
  }
  return hex;
}

std::string bytes_of_id(std::string_view hex) {
  std::string bytes;
  for (; hex.size() >= 2; hex.remove_prefix(2))
    bytes += static_cast<char>(kIdDigits.find(hex[0]) << 4U | kIdDigits.find(hex[1]));
  return bytes;
}

std::optional<std::string> whole_id(std::string_view hex, std::size_t digits) {
  if (hex.size() > digits || hex.find_first_not_of('0') == std::string_view::npos) return std::nullopt;
  std::string id = lower_cased(hex);
  if (!is_lower_hex(id)) return std::nullopt;
  return id.insert(0, digits - id.size(), '0');
}

bool is_traceparent(std::string_view text) {
  constexpr std::string_view kZeros = "00-00000000000000000000000000000000-0000000000000000-00";
  // A later version may append parts.
  if (text.size() > kZeros.size() && !text.starts_with("00") && text[kZeros.size()] == '-')
    text = text.substr(0, kZeros.size());
  const auto fits = [](char c, char form) {
    return form == '-' ? c == '-' : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  };
  return std::ranges::equal(text, kZeros, fits) && !text.starts_with("ff") &&
         text.substr(3, kTraceIdDigits) != kZeros.substr(3, kTraceIdDigits) &&
         text.substr(36, kSpanIdDigits) != kZeros.substr(36, kSpanIdDigits);
}

std::optional<TraceParent> parse_traceparent(std::string_view text) {
  const std::string lower = lower_cased(text);
  if (!is_traceparent(lower)) return std::nullopt;
  return TraceParent{lower.substr(3, kTraceIdDigits), lower.substr(36, kSpanIdDigits)};
}

std::optional<std::string> typed_trace_id(std::string_view text) {
  std::string id = lower_cased(text);
  std::erase_if(id, [](char c) { return c == ' ' || c == '\r' || c == '\n'; });
  if (const auto parent = parse_traceparent(id)) return parent->trace;
  if (id.size() == kTraceIdDigits + 4) std::erase(id, '-');
  return whole_id(std::string_view(id).substr(id.starts_with("0x") ? 2 : 0), kTraceIdDigits);
}

std::vector<Header> inherited_trace_headers() {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return value != nullptr ? value : "";
  };
  const TraceContext context = valid_part_of({variable("TRACEPARENT"), variable("TRACESTATE")});
  std::vector<Header> headers;
  if (!context.parent.empty()) headers.push_back({kTraceparent, context.parent});
  if (!context.state.empty()) headers.push_back({kTracestate, context.state});
  return headers;
}

void hand_on(TraceContext context, std::vector<std::string>& environment) {
  const auto replace = [&](std::string_view name, std::string_view value) {
    std::erase_if(environment, [&](const std::string& variable) { return variable.starts_with(name); });
    if (!value.empty()) environment.emplace_back(name).append(value);
  };
  context = valid_part_of(context);
  replace("TRACEPARENT=", context.parent);
  replace("TRACESTATE=", context.state);
}

}  // namespace sluice::telemetry
