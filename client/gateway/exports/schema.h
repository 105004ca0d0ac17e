// OpenTelemetry's schema, as libprotobuf knows it. The build takes it from Debian's opentelemetry-proto. It is loaded at
// its first use. Only schema.cc includes libprotobuf. Thread safety: any thread. Owner: client/gateway/exports.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/gateway/exports/signals.h"
#include "protocol/base/error.h"

namespace sluice::gateway::otlp {

/// The fields of one message.
struct Shape {
  enum class Kind : std::uint8_t {
    unknown,
    plain,
    text,
    message,
    own_id,     ///< one of a span's three ids
    reference,  ///< an id in a line or in a link
  };
  struct Field {
    Kind kind = Kind::unknown;
    std::uint8_t wire_type = 0, id_bytes = 0;
    const Shape* message = nullptr;
  };

  Field field(std::uint32_t number) const { return number < fields.size() ? fields[number] : Field(); }

  std::string name, full_name;
  std::vector<Field> fields = {};                                  ///< by their numbers
  std::map<std::string, std::uint32_t, std::less<>> numbers = {};  ///< by both names that a field may have in JSON
};

/// The shape of an export request. A single metric in it counts as plain bytes.
const Shape& shape_of(Signal signal);
/// Turns JSON into Protobuf, and leaves unknown fields out. Ids keep their digits of hex. Errors: malformed.
base::Result<std::string> protobuf_of_json(const Shape& shape, std::string_view json);
/// A FileDescriptorSet, as protoc has written it.
std::string_view schema_descriptors();

}  // namespace sluice::gateway::otlp
