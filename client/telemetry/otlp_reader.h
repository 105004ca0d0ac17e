// Reads OTLP's export requests in Protobuf, with protozero. Any producer may have written them, so nothing is trusted.
// All views refer to the request. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "client/telemetry/otlp_fields.h"

namespace sluice::otlp {

/// The program that has sent an item.
struct Origin {
  std::string_view service, version, instance, host;
  std::string_view scope = {};     ///< the name of a logger or of an instrumentation
  std::string_view resource = {};  ///< encoded
};

/// Calls `take` with each encoded line or span. Returns false if the request is malformed. The functions below throw on
/// malformed bytes, so only `take` may call them.
bool read_items(std::string_view request, const std::function<void(const Origin&, std::string_view)>& take);

/// These return the first occurrence of a field, or its default.
std::string_view bytes_in(std::string_view message, Field field);
std::uint64_t number_in(std::string_view message, Field field);
/// Nanoseconds since 1970, at most 2^62. So sums and differences can't overflow.
std::int64_t time_in(std::string_view message, Field field);
std::vector<std::string_view> all_in(std::string_view message, Field field);

/// Appends an encoded value: a string as it is, and the others as JSON.
void write_value_text(std::string_view value, std::string& into);
void write_value_json(std::string_view value, std::string& into);
/// Appends the attributes in a field as an object of JSON.
void write_attributes_json(std::string_view message, Field field, std::string& into);
/// Appends the members `scope` and `resource`. Each item repeats them, so a resource above 16 KiB is `null`.
void write_origin_json(const Origin& origin, std::string& into);
/// Appends any bytes as a string of JSON, with all control characters escaped.
void write_text_json(std::string_view bytes, std::string& into);

}  // namespace sluice::otlp
