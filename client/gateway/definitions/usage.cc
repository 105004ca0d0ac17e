#include "client/gateway/definitions/usage.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "protocol/transport/web/fields.h"

namespace sluice::gateway {

std::optional<UsageKey> UsageKey::parse(std::string_view key) {
  const UsageKey parts{web::take_item(key, '/'), web::take_item(key, '/'), web::take_item(key, '/'), key};
  if (parts.day.size() != 10 || parts.principal.empty()) return std::nullopt;
  return parts;
}

std::string UsageKey::text() const { return fmt::format("{}/{}/{}/{}", day, run, route, principal); }

std::optional<Usage> Usage::parse(std::string_view value) {
  const auto object = nlohmann::json::parse(value, nullptr, false);
  Usage usage;
  for (const auto& [name, into] : {std::pair{"calls", &usage.calls},
                                   {"failed", &usage.failed},
                                   {"bytes_in", &usage.bytes_in},
                                   {"bytes_out", &usage.bytes_out}}) {
    const auto found = object.find(name);
    if (found == object.end() || !found->is_number_unsigned()) return std::nullopt;
    *into = found->get<std::uint64_t>();
  }
  return usage.failed <= usage.calls ? std::optional(usage) : std::nullopt;
}

std::string Usage::text() const {
  return fmt::format(R"({{"calls":{},"failed":{},"bytes_in":{},"bytes_out":{}}})", calls, failed, bytes_in, bytes_out);
}

std::string day_text(WallTime time) {
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::floor<std::chrono::days>(time))};
  return fmt::format("{:04}-{:02}-{:02}", static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                     static_cast<unsigned>(date.day()));
}

}  // namespace sluice::gateway
