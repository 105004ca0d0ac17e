// Turns an export request in JSON into Protobuf.
//
// Invariant: libprotobuf gets at most 4 MiB at a time, because it needs several times the size of its input. A larger request
// is cut between the members of its objects and lists, and Protobuf joins the results. Pure. Owner: client/gateway/exports.
#pragma once

#include <string>
#include <string_view>

#include "client/gateway/exports/schema.h"

namespace sluice::gateway::otlp {

/// Unknown fields are left out, and ids keep their digits of hex. Errors: malformed, too_large.
base::Result<std::string> request_of_json(const Shape& shape, std::string_view json, Limits limits);

}  // namespace sluice::gateway::otlp
