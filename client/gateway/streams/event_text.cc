#include "client/gateway/streams/event_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"
#include "protocol/gateway/names.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {

std::optional<StreamPosition> StreamPosition::parse(std::string_view id) {
  StreamPosition position{.topic_id = std::string(web::take_item(id, '-'))};
  if (position.topic_id.size() != 32 || position.topic_id.find_first_not_of("0123456789abcdef") != std::string::npos)
    return std::nullopt;
  do {
    const std::string_view number = web::take_item(id, '.');
    const auto [end, error] = std::from_chars(number.begin(), number.end(), position.offsets.emplace_back());
    if (error != std::errc() || end != number.end() || position.offsets.back() < 0 ||
        position.offsets.size() > kMostStreamedPartitions)
      return std::nullopt;
  } while (!id.empty());
  return position;
}

void StreamPosition::end_event(std::string& into) const {
  into.append("id: ").append(topic_id);
  char separator = '-';
  for (const std::int64_t offset : offsets) {
    const fmt::format_int digits(offset);
    into += std::exchange(separator, '.');
    into.append(digits.data(), digits.size());
  }
  into += "\n\n";
}

std::string event_lines(std::string_view value) {
  if (!is_utf8(value)) return "event: base64\ndata: " + to_base64(value) + "\n";
  std::string lines;
  lines.reserve(value.size() + 7);
  while (true) {
    const std::string_view line(value.begin(),
                                std::ranges::find_if(value, [](char c) { return c == '\r' || c == '\n'; }));
    lines.append("data: ").append(line).push_back('\n');
    value.remove_prefix(line.size());
    if (value.empty()) return lines;
    value.remove_prefix(value.starts_with("\r\n") ? 2 : 1);
  }
}

}  // namespace sluice::gateway
