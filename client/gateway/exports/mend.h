// Checks a message of Protobuf against its shape, and mends the flaws for which a reader would refuse a whole record.
// A string passes to_utf8(). A line or a link loses an id of a wrong size. Pure. Owner: client/gateway/exports.
#pragma once

#include <string>

#include "client/gateway/exports/schema.h"

namespace sluice::gateway::otlp {

enum class Ids : std::uint8_t { bytes, hex };

/// The ids of the result are bytes. A message without a flaw is not copied. Errors: malformed, too_large.
base::Result<std::string> mended(const Shape& shape, std::string message, Ids ids, Limits limits);

}  // namespace sluice::gateway::otlp
