#include "client/cli/logs/line_picker.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <clocale>
#include <cstring>
#include <cwctype>
#include <utility>

#include "client/cli/base/moment.h"
#include "client/cli/base/terminal.h"
#include "client/telemetry/severity.h"
#include "client/telemetry/topics.h"
#include "client/telemetry/trace_context.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kLineNanosAMilli = 1'000'000;

bool consists_of(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

/// Returns the parts of a wanted text that can only come from strings. Numbers are encoded in another way, but no blank
/// stands before them.
std::vector<std::string> literal_parts_of(std::string_view text) {
  std::vector<std::string> parts;
  if (text.find('\\') != std::string_view::npos) return parts;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view part = text.substr(at, text.find_first_of(" =\"{}[],:", at) - at);
    const bool looks_written = consists_of(part, "0123456789.e+-") ||
                               std::string_view("true false null -inf -nan").find(part) != std::string_view::npos;
    if (!looks_written || (at > 0 && text[at - 1] == ' ')) parts.emplace_back(part);
    at += part.size() + 1;
  }
  return parts;
}

/// The characters of UTF-8 text as capitals, in any script.
std::wstring folded_letters(std::string_view text) {
  static auto* const unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  std::wstring folded;
  for (std::size_t size = 0; !text.empty(); text.remove_prefix(size)) {
    size = std::max<std::size_t>(1, utf8_sequence(text));
    wint_t code = static_cast<unsigned char>(text.front()) & (0xffU >> size);
    for (const char more : text.substr(1, size - 1)) code = code << 6U | (static_cast<unsigned char>(more) & 0x3fU);
    folded += static_cast<wchar_t>(unicode != nullptr ? towupper_l(code, unicode) : std::towupper(code));
  }
  return folded;
}

/// 0: the line has none.
int own_severity(std::string_view line) {
  const std::uint64_t number = otlp::number_in(line, otlp::line::kSeverity);
  if (number != 0 && number <= telemetry::kHighestSeverity) return static_cast<int>(number);
  return telemetry::severity_named(otlp::bytes_in(line, otlp::line::kSeverityText)).value_or(0);
}

std::string id_of_line(std::string_view line, otlp::Field field, std::size_t digits) {
  return telemetry::whole_id(telemetry::hex_of_id(otlp::bytes_in(line, field)), digits).value_or("");
}

/// Several services may share the topic of a former label. No other name in a record counts.
std::string label_in(std::string_view of_topic, std::string_view name) {
  return telemetry::former_label(name) == of_topic ? telemetry::service_label(name) : std::string(of_topic);
}

/// People can't read the label of a name in another script.
std::string name_for_people(std::string_view label, std::string_view name) {
  constexpr std::size_t kMostBytes = 128;
  const bool is_changed =
      name.size() <= kMostBytes && label != telemetry::without_hash(label) && label == telemetry::service_label(name);
  return is_changed ? visible(name) : std::string(label);
}

/// The usual id NAME-PORT is the same on all hosts, and becomes HOST:PORT. A UUID becomes its first part.
std::string instance_label(std::string_view service, const otlp::Origin& origin) {
  constexpr std::size_t kUuidBytes = 36, kMostBytes = 64;
  const std::string_view id = origin.instance.substr(0, kMostBytes), host = origin.host.substr(0, kMostBytes);
  const std::size_t dash = id.rfind('-');
  if (!host.empty() && dash == service.size() && id.size() - dash <= sizeof "65535" &&
      same_word(id.substr(0, dash), service) && consists_of(id.substr(dash + 1), "0123456789"))
    return fmt::format("{}:{}", host, id.substr(dash + 1));
  if (id.size() == kUuidBytes && consists_of(id, "0123456789abcdef-")) return std::string(id.substr(0, 8));
  return std::string(id.empty() ? host : id);
}

std::string message_of(std::string_view line) {
  std::string text;
  otlp::write_value_text(otlp::bytes_in(line, otlp::line::kBody), text);
  if (text.empty()) text = otlp::bytes_in(line, otlp::line::kEvent);
  return text;
}

/// The message, and KEY=VALUE for each attribute.
std::string content_of(std::string_view line) {
  std::string text = message_of(line);
  for (const std::string_view attribute : otlp::all_in(line, otlp::line::kAttributes)) {
    const std::string_view key = otlp::bytes_in(attribute, otlp::kKey);
    if (key == otlp::kStreamAttribute) continue;
    text.append(text.empty() ? "" : " ").append(key).append("=");
    otlp::write_value_text(otlp::bytes_in(attribute, otlp::kValue), text);
  }
  return text;
}

void write_indented(std::string_view text, std::string& into) {
  text = text.substr(0, text.find_last_not_of('\n') + 1);
  while (true) {
    const std::string_view first = text.substr(0, text.find('\n'));
    if (std::ranges::all_of(first, [](char c) { return c >= ' ' && c <= '~'; }))
      into += first;
    else
      into += visible(first.substr(0, first.size() - (first.ends_with('\r') ? 1 : 0)));
    if (first.size() == text.size()) return;
    text.remove_prefix(first.size() + 1);
    into += "\n    ";
  }
}

std::string line_for_people(std::string_view service, const otlp::Origin& origin, std::string_view line,
                            std::int64_t time_ns, bool colour) {
  static constexpr std::string_view kLevels[] = {"-", "TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"};
  const auto code = [colour](std::string_view text) { return colour ? text : ""; };
  const std::string_view dim = code("\x1b[2m"), plain = code("\x1b[0m");
  const int severity = own_severity(line);
  std::string_view alarm = severity >= telemetry::kWarn ? "\x1b[33m" : "";
  if (severity >= telemetry::kError) alarm = "\x1b[31m";
  const std::string instance = instance_label(service, origin), content = content_of(line);
  std::string text =
      fmt::format("{}{}{} {}{:<5}{} {}{}{}{} ", dim, moment_text(time_ns / kLineNanosAMilli), plain, code(alarm),
                  kLevels[(severity + 3) / 4], plain, code("\x1b[36m"), name_for_people(service, origin.service), plain,
                  instance.empty() ? "" : "[" + visible(instance) + "]");
  write_indented(content, text);
  if (const std::string trace = id_of_line(line, otlp::line::kTrace, telemetry::kTraceIdDigits);
      content.find(trace) == std::string::npos)
    text += fmt::format(" {}trace_id={}{}", dim, trace, plain);
  return text += '\n';
}

std::string line_as_json(std::string_view service, const otlp::Origin& origin, std::string_view line,
                         const ShownLine& shown) {
  std::string json =
      fmt::format(R"({{"time_ms":{},"arrival_ms":{})", shown.time_ns / kLineNanosAMilli, shown.arrival_ms);
  const auto add = [&](std::string_view name, std::string_view text) {
    constexpr std::size_t kMostBytes = 256;  // all lines of a record repeat its origin
    json.append(",\"").append(name).append(text.empty() ? "\":null" : "\":");
    if (!text.empty()) otlp::write_text_json(text.substr(0, kMostBytes), json);
  };
  const int severity = own_severity(line);
  add("service", service);
  add("instance", origin.instance);
  add("host", origin.host);
  add("version", origin.version);
  add("level", severity == 0 ? "" : telemetry::level_name(severity));
  add("event", otlp::bytes_in(line, otlp::line::kEvent));
  otlp::write_text_json(message_of(line), json += R"(,"message":)");
  add("trace_id", id_of_line(line, otlp::line::kTrace, telemetry::kTraceIdDigits));
  add("span_id", id_of_line(line, otlp::line::kSpan, telemetry::kSpanIdDigits));
  otlp::write_attributes_json(line, otlp::line::kAttributes, json += R"(,"attributes":)");
  otlp::write_origin_json(origin, json += ',');
  return json += "}\n";
}

}  // namespace

LinePicker::LinePicker(LogFilter filter, LogForm form) : filter_(std::move(filter)), form_(form) {
  for (const std::string& trace : filter_.traces) trace_bytes_.push_back(telemetry::bytes_of_id(trace));
  if (!filter_.text) return;
  if (filter_.ignore_case) filter_.text = lower_cased(*filter_.text);
  if (filter_.ignore_case &&
      std::ranges::any_of(*filter_.text, [](char c) { return static_cast<unsigned char>(c) > 0x7f; })) {
    folded_ = folded_letters(*filter_.text);
    return;
  }
  // People also search for the id of a trace in this way.
  if (telemetry::whole_id(*filter_.text, telemetry::kTraceIdDigits) != filter_.text)
    literals_ = literal_parts_of(*filter_.text);
}

bool LinePicker::has(std::string_view bytes, std::string_view part) {
  if (part.empty()) return true;
  if (filter_.ignore_case) {
    lowered_.resize(bytes.size());
    std::ranges::transform(bytes, lowered_.begin(), lower_case);
    bytes = lowered_;
  }
  return !bytes.empty() && memmem(bytes.data(), bytes.size(), part.data(), part.size()) != nullptr;
}

bool LinePicker::may_pass(std::string_view encoded) {
  const auto is_there = [&](const std::string& id) { return encoded.find(id) != std::string_view::npos; };
  return (trace_bytes_.empty() || std::ranges::any_of(trace_bytes_, is_there)) &&
         std::ranges::all_of(literals_, [&](const std::string& part) { return has(encoded, part); });
}

bool LinePicker::passes(std::string_view service, const otlp::Origin& origin, std::string_view line) {
  if (!may_pass(line) || (filter_.version && origin.version != filter_.version)) return false;
  if (!trace_bytes_.empty() && std::ranges::count(trace_bytes_, otlp::bytes_in(line, otlp::line::kTrace)) == 0)
    return false;
  if (filter_.least_severity != 0 && telemetry::severity_of(own_severity(line), "") < filter_.least_severity)
    return false;
  if (const auto& wanted = filter_.instance;
      wanted && origin.instance != wanted && origin.host != wanted && instance_label(service, origin) != wanted)
    return false;
  if (!filter_.text) return true;
  if (!folded_.empty()) return folded_letters(content_of(line)).find(folded_) != std::wstring::npos;
  const std::string_view text = *filter_.text;
  return has(content_of(line), text) || (text.size() == telemetry::kTraceIdDigits &&
                                         telemetry::hex_of_id(otlp::bytes_in(line, otlp::line::kTrace)) == text);
}

void LinePicker::pick(const Record& record, const std::function<void(ShownLine)>& take) {
  const std::string_view request = record.value.value_or(""),
                         level = record.header(telemetry::kLevelHeader).value_or("");
  int highest = telemetry::kHighestSeverity;
  std::from_chars(level.data(), level.data() + level.size(), highest);
  if (highest < filter_.least_severity || !may_pass(request)) return;
  const std::string_view of_topic = record.topic.substr(telemetry::kLogTopics.size());
  const bool wants_topic = filter_.services.empty() || filter_.services.contains(of_topic);
  std::string_view name;  // `service` belongs to it
  std::string service(of_topic);
  const std::int64_t arrival_ms = std::clamp<std::int64_t>(record.timestamp_ms, 0, INT64_MAX / 2 / kLineNanosAMilli);
  std::uint32_t nth = 0;
  const auto pick_line = [&](const otlp::Origin& origin, std::string_view line) {
    if (std::exchange(name, origin.service).data() != origin.service.data()) service = label_in(of_topic, name);
    if ((!wants_topic && !filter_.services.contains(service)) || !passes(service, origin, line)) return;
    ShownLine shown{otlp::time_in(line, otlp::line::kTime), arrival_ms, record.offset, nth++, {}};
    if (shown.time_ns == 0) shown.time_ns = otlp::time_in(line, otlp::line::kObservedTime);
    if (shown.time_ns == 0) shown.time_ns = arrival_ms * kLineNanosAMilli;
    shown.text = form_ == LogForm::json
                     ? line_as_json(service, origin, line, shown)
                     : line_for_people(service, origin, line, shown.time_ns, form_ == LogForm::coloured);
    take(std::move(shown));
  };
  if (!otlp::read_items(request, pick_line)) ++unreadable_;
}

}  // namespace sluice::cli
