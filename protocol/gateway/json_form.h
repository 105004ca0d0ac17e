// Reads and writes a struct as a flat JSON object, from one list of its members.
//
// Invariants: reading refuses a member that is unknown, comes twice or has another type. Such a member may be a restriction.
// Writing leaves out members that are empty, false or 0. Pure. Owner: protocol/gateway.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::gateway {

struct JsonMember {
  const char* name;
  std::variant<bool*, std::int64_t*, std::string*, std::vector<std::string>*> value;
};
using JsonForm = std::vector<JsonMember>;

/// After an error, the form still has the members that could be read. Errors: invalid_argument.
base::Result<void> read_form(std::string_view text, const JsonForm& form);
std::string write_form(const JsonForm& form);

}  // namespace sluice::gateway
