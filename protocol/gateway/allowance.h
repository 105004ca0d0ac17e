// A limit such as `Role:gold=1000/s`, or a quota such as `100000/month`. Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/error.h"

namespace sluice::gateway {

struct Allowance {
  enum class Kind : std::uint8_t { limit, quota };
  enum class Period : std::uint8_t { second, minute, day, month };
  static constexpr std::string_view kAll = "all";

  /// Empty: each caller. A principal: each caller that it names. kAll: all callers of the route together.
  std::string who;
  std::int64_t calls = 0;
  Period period{};

  /// Errors: invalid_argument.
  static base::Result<Allowance> parse(Kind kind, std::string_view text);
  std::string text() const;
};

/// Returns `User:NAME`, `User:ISSUER:SUBJECT`, `Role:NAME` or `Issuer:NAME`. A bare name is a user. Errors: invalid_argument.
base::Result<std::string> parse_principal(std::string_view text);

}  // namespace sluice::gateway
