// The JSON bodies of Consul's agent calls. Names of fields come in any letter case, and `null` means absent. Pure.
#pragma once

#include <string_view>

#include "broker/api/registry_api.h"

namespace sluice::broker {

/// Reads the body of `agent/service/register`. Errors: invalid_argument, unsupported.
Result<Instance> parse_registration(std::string_view body);
/// Reads the status and the output of `agent/check/update`. Errors: invalid_argument.
Result<CheckReport> parse_check_update(std::string_view body);

}  // namespace sluice::broker
