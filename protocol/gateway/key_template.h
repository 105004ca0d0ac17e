// The key of a route's records: a text with at most one of {sub}, {claim.NAME}, {query.NAME} and {path}. Two places could
// make one key from the values of different callers. Pure. Owner: client/gateway.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/base/error.h"

namespace sluice::gateway {

struct KeyTemplate {
  enum class Source : std::uint8_t { none, subject, claim, query, path };
  std::string before = {}, after = {};
  Source source = Source::none;
  std::string name = {};  ///< of the claim or of the parameter

  /// Errors: invalid_argument.
  static base::Result<KeyTemplate> parse(std::string_view text);
  bool names_caller() const { return source == Source::subject || source == Source::claim; }
};

}  // namespace sluice::gateway
