#include "client/telemetry/otlp_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <protozero/pbf_reader.hpp>

#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::otlp {
namespace {

using Wire = protozero::pbf_wire_type;

/// Deeper values appear as `null`.
constexpr int kMostValueDepth = 32;

protozero::pbf_reader reader_of(std::string_view message) { return {message.data(), message.size()}; }

std::string_view view_at(protozero::pbf_reader& reader) {
  const protozero::data_view view = reader.get_view();
  return {view.data(), view.size()};
}

template <class Take>
void for_each_in(std::string_view message, Field field, const Take& take) {
  for (auto reader = reader_of(message); reader.next(field, Wire::length_delimited);) take(view_at(reader));
}

Origin origin_of(std::string_view resource) {
  Origin origin;
  origin.resource = resource;
  for_each_in(resource, kResourceAttributes, [&](std::string_view attribute) {
    const std::string_view key = bytes_in(attribute, kKey),
                           text = bytes_in(bytes_in(attribute, kValue), value::kString);
    if (key == "service.name") origin.service = text;
    if (key == "service.version") origin.version = text;
    if (key == "service.instance.id") origin.instance = text;
    if (key == "host.name") origin.host = text;
  });
  return origin;
}

void write_nested(std::string_view encoded, int depth, std::string& into);

void write_members(std::string_view message, Field field, bool has_keys, int depth, std::string& into) {
  into += has_keys ? '{' : '[';
  const std::size_t first = into.size();
  for_each_in(message, field, [&](std::string_view member) {
    if (into.size() != first) into += ',';
    if (has_keys) {
      write_text_json(bytes_in(member, kKey), into);
      into += ':';
    }
    write_nested(has_keys ? bytes_in(member, kValue) : member, depth + 1, into);
  });
  into += has_keys ? '}' : ']';
}

void write_nested(std::string_view encoded, int depth, std::string& into) {
  using protozero::tag_and_type;
  auto reader = reader_of(encoded);
  switch (depth < kMostValueDepth && reader.next() ? reader.tag_and_type() : 0) {
    case tag_and_type(value::kString, Wire::length_delimited): write_text_json(view_at(reader), into); break;
    case tag_and_type(value::kBytes, Wire::length_delimited): write_text_json(to_base64(view_at(reader)), into); break;
    case tag_and_type(value::kBool, Wire::varint): into += reader.get_uint64() != 0 ? "true" : "false"; break;
    case tag_and_type(value::kInt, Wire::varint): into += std::to_string(reader.get_int64()); break;
    case tag_and_type(value::kArray, Wire::length_delimited):
      write_members(view_at(reader), kElements, false, depth, into);
      break;
    case tag_and_type(value::kMap, Wire::length_delimited):
      write_members(view_at(reader), kElements, true, depth, into);
      break;
    case tag_and_type(value::kDouble, Wire::fixed64): {
      const double number = reader.get_double();
      into += std::isfinite(number) ? fmt::format("{}", number) : fmt::format("\"{}\"", number);
      break;
    }
    default: into += "null";
  }
}

}  // namespace

bool read_items(std::string_view request, const std::function<void(const Origin&, std::string_view)>& take) {
  try {
    for_each_in(request, kResources, [&](std::string_view of_resource) {
      Origin origin = origin_of(bytes_in(of_resource, kResource));
      for_each_in(of_resource, kScopes, [&](std::string_view of_scope) {
        origin.scope = bytes_in(bytes_in(of_scope, kScope), kScopeName);
        for_each_in(of_scope, kItems, [&](std::string_view item) { take(origin, item); });
      });
    });
  } catch (const protozero::exception&) {
    return false;
  }
  return true;
}

std::string_view bytes_in(std::string_view message, Field field) {
  auto reader = reader_of(message);
  return reader.next(field, Wire::length_delimited) ? view_at(reader) : "";
}

std::uint64_t number_in(std::string_view message, Field field) {
  auto reader = reader_of(message);
  return reader.next(field, Wire::varint) ? reader.get_uint64() : 0;
}

std::int64_t time_in(std::string_view message, Field field) {
  auto reader = reader_of(message);
  const std::uint64_t time = reader.next(field, Wire::fixed64) ? reader.get_fixed64() : 0;
  return static_cast<std::int64_t>(std::min(time, (std::uint64_t{1} << 62U) - 1));
}

std::vector<std::string_view> all_in(std::string_view message, Field field) {
  std::vector<std::string_view> all;
  for_each_in(message, field, [&](std::string_view one) { all.push_back(one); });
  return all;
}

void write_value_text(std::string_view value, std::string& into) {
  if (auto reader = reader_of(value); reader.next(value::kString, Wire::length_delimited))
    into += view_at(reader);
  else if (!value.empty())
    write_value_json(value, into);
}

void write_value_json(std::string_view value, std::string& into) { write_nested(value, 0, into); }

void write_attributes_json(std::string_view message, Field field, std::string& into) {
  write_members(message, field, true, 0, into);
}

void write_origin_json(const Origin& origin, std::string& into) {
  constexpr std::size_t kMostScopeBytes = 256, kMostResourceBytes = 16U << 10;
  into += R"("scope":)";
  if (origin.scope.empty())
    into += "null";
  else
    write_text_json(origin.scope.substr(0, kMostScopeBytes), into);
  into += R"(,"resource":)";
  if (origin.resource.size() > kMostResourceBytes)
    into += "null";
  else
    write_attributes_json(origin.resource, kResourceAttributes, into);
}

void write_text_json(std::string_view bytes, std::string& into) {
  if (!is_utf8(bytes)) return write_text_json(to_utf8(bytes), into);
  into += '"';
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    const bool is_c1 = bytes[at] == '\xc2' && static_cast<unsigned char>(bytes[at + 1]) < 0xa0;
    if (is_c1) ++at;
    const auto byte = static_cast<unsigned char>(bytes[at]);
    if (byte == '"' || byte == '\\') into += '\\';
    if (byte == '\n')
      into += "\\n";
    else if (is_c1 || byte < ' ' || byte == 0x7f)
      into += fmt::format("\\u{:04x}", byte);
    else
      into += bytes[at];
  }
  into += '"';
}

}  // namespace sluice::otlp
