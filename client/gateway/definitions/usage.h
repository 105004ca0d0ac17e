// The records of the topic NAME.usage, which has one partition.
//
//   key     DAY/RUN/ROUTE/PRINCIPAL    DAY is a date in UTC, and RUN is a random id of the gateway's process
//   value   {"calls":7,"failed":1,"bytes_in":210,"bytes_out":4096}
//
// A value has the totals of its key, which only grow. So a reader keeps the last value of each key, and sums over the keys.
// Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::gateway {

struct UsageKey {
  std::string_view day, run, route, principal;

  /// The result refers to `key`.
  static std::optional<UsageKey> parse(std::string_view key);
  std::string text() const;
};

struct Usage {
  std::uint64_t calls = 0;                    ///< without those that the gateway refused
  std::uint64_t failed = 0;                   ///< calls that got a 5xx
  std::uint64_t bytes_in = 0, bytes_out = 0;  ///< of the bodies

  static std::optional<Usage> parse(std::string_view value);
  std::string text() const;
  friend bool operator==(const Usage&, const Usage&) = default;
};

/// Keys with their values.
using UsageRecords = std::vector<std::pair<std::string, Usage>>;

/// `2026-12-29`
std::string day_text(WallTime time);

}  // namespace sluice::gateway
