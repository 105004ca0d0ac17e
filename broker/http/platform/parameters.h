// The values of Consul's query parameters. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "broker/http/request.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

/// Reads a duration as Go writes it: `55s`, `60000ms`, `1m30s`, `1.5h`. nullopt: it is none.
std::optional<Millis> parse_go_duration(std::string_view text);
/// Reads a parameter that is a whole number. nullopt: it is absent. Errors: invalid_argument.
Result<std::optional<std::uint64_t>> number_parameter(const HttpRequest& request, std::string_view name);

/// Reads a parameter that is true or false. `?name` alone is true. nullopt: it is absent. Errors: invalid_argument.
Result<std::optional<bool>> flag_parameter(const HttpRequest& request, std::string_view name);

/// The wish to wait until a response changes.
struct Blocking {
  static constexpr Millis kUsualWait = std::chrono::minutes(5), kMostWait = std::chrono::minutes(10);
  std::uint64_t index = 0;  ///< of the response that the client has; 0: it has none, and does not wait
  Millis wait = kUsualWait;
};
/// Reads `index` and `wait`. Errors: invalid_argument.
Result<Blocking> blocking_of(const HttpRequest& request);

}  // namespace sluice::broker
