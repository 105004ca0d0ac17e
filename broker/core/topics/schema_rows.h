// The schemas of topics are rows of `_cluster`, with a SchemaRow (console/schema_row.proto) as the value:
//   schema/TOPIC/key     schema/TOPIC/value
// No view has them. Older releases ignore them, and may delete a topic without them. So a row also has its topic's id. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace sluice::broker {

inline constexpr std::string_view kSchemaKeys = "schema/";
/// A schema fits into the header of one native frame.
inline constexpr std::size_t kMostSchemaBytes = 240U << 10, kMostSchemaFiles = 100, kMostSchemaNameBytes = 255;
inline constexpr std::size_t kMostBytesOfSchemas = 16U << 20, kMostSchemas = 10'000;

inline std::string schema_row_key(std::string_view topic, bool of_key) {
  return std::string(kSchemaKeys).append(topic).append(of_key ? "/key" : "/value");
}

}  // namespace sluice::broker
