// Turns the body of an export request into Protobuf that every reader takes.
//
// Invariants: the result fits the schema, and all its strings are UTF-8. Only a span's own ids may have a wrong size. No
// object is made for a message, so the memory depends only on the body's size. Pure. Owner: client/gateway/exports.
#pragma once

#include <string>

#include "client/gateway/exports/signals.h"
#include "protocol/base/error.h"

namespace sluice::gateway::otlp {

enum class Encoding : std::uint8_t { protobuf, json, grpc };
enum class Packing : std::uint8_t { none, gzip, deflate, zstd };

struct Form {
  Signal signal = Signal::traces;
  Encoding encoding = Encoding::protobuf;
  Packing packing = Packing::none;
};

/// Errors: malformed, too_large.
base::Result<std::string> decode(Form form, std::string body, Limits limits);

}  // namespace sluice::gateway::otlp
