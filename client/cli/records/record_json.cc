#include "client/cli/records/record_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>

#include "client/cli/base/spelling.h"
#include "protocol/base/base64.h"
#include "protocol/base/plain_text.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

using nlohmann::json;

Error wrong(std::string message) { return {ErrorCode::malformed, std::move(message), false, 0}; }

/// Returns the bytes under `name` or `name_base64`. A missing field is null.
Result<std::optional<std::string>> read_bytes(const json& object, const std::string& name) {
  const std::string other = name + "_base64";
  const auto plain = object.find(name), packed = object.find(other);
  if (plain != object.end() && packed != object.end())
    return wrong(fmt::format("it has both \"{}\" and \"{}\"", name, other));
  if (packed != object.end()) {
    auto bytes = packed->is_string() ? from_base64(packed->get_ref<const std::string&>()) : std::nullopt;
    if (!bytes) return wrong(fmt::format("\"{}\" is not base64", other));
    return bytes;
  }
  if (plain == object.end() || plain->is_null()) return std::optional<std::string>();
  if (!plain->is_string())
    return wrong(fmt::format("\"{}\" is neither a string nor null; a JSON value in it has to be quoted", name));
  return std::optional(plain->get<std::string>());
}

Result<std::vector<RecordToPublish::Field>> read_headers(const json& headers) {
  std::vector<RecordToPublish::Field> fields;
  if (!headers.is_array()) return wrong("\"headers\" is not a list of {\"name\":...,\"value\":...}");
  for (const json& header : headers) {
    if (!header.is_object()) return wrong("\"headers\" is not a list of {\"name\":...,\"value\":...}");
    auto name = read_bytes(header, "name");
    auto value = read_bytes(header, "value");
    if (!name) return name.error();
    if (!value) return value.error();
    if (!*name) return wrong("a header has no \"name\"");
    fields.push_back({std::move(**name), std::move(*value)});
  }
  return fields;
}

constexpr std::array<std::string_view, 9> kFields{"topic", "partition",    "offset",  "timestamp_ms", "key",
                                                  "value", "value_base64", "headers", "key_base64"};

/// Returns the field that a misspelt name means, or a word of other tools.
std::string meant_by(std::string name) {
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  constexpr std::pair<std::string_view, std::string_view> kOthers[] = {
      {"timestamp", "timestamp_ms"}, {"ts", "timestamp_ms"}, {"time", "timestamp_ms"}, {"timestampms", "timestamp_ms"},
      {"payload", "value"},          {"message", "value"},   {"header", "headers"}};
  for (const auto& [other, field] : kOthers)
    if (name == other) return std::string(field);
  return nearest_word(name, {kFields.begin(), kFields.end()});
}

/// Explains the first of the names that is close to a field.
std::string near_miss_in(const std::vector<std::string>& names) {
  for (const std::string& name : names)
    if (const std::string meant = meant_by(name); !meant.empty())
      return fmt::format("\"{}\" is no field of a record; \"{}\" is", visible(name), meant);
  return {};
}

/// `kcat -J` has other names, and its headers are one list in which names and values alternate.
void translate_from_kcat(json& record) {
  if (!record.contains("tstype") || !record.contains("payload") || record.contains("value")) return;
  record["value"] = std::move(record["payload"]);
  if (record.contains("ts")) record["timestamp_ms"] = std::move(record["ts"]);
  for (const char* const name : {"payload", "ts", "tstype", "broker"}) record.erase(name);
  const auto flat = record.find("headers");
  if (flat == record.end() || !flat->is_array() || flat->size() % 2 != 0) return;
  json headers = json::array();
  for (std::size_t at = 0; at < flat->size(); at += 2) {
    json& header = headers.emplace_back();
    header["name"] = std::move((*flat)[at]);
    header["value"] = std::move((*flat)[at + 1]);
  }
  *flat = std::move(headers);
}

Error no_record(const json& read) {
  if (read.is_array())
    return wrong("it is a list and no object; each record stands on a line of its own: `jq -c '.[]'` writes it so");
  return wrong(
      "it is no record, which has \"key\", \"value\" and \"headers\"; with --format lines the whole line becomes the "
      "value");
}

Result<RecordToPublish> read_utf8_json(std::string_view line) {
  json read;
  try {
    read = json::parse(line);
  } catch (const json::exception& error) {  // also for a number that is too large
    if (line.find_first_not_of(" \t\r", 1) == std::string_view::npos && line.find_first_of("{[") == 0)
      return wrong("a record stands on one line: `jq -c .` writes it so");
    return wrong(fmt::format("it is not JSON: {}", error.what()));
  }
  if (!read.is_object()) return no_record(read);
  translate_from_kcat(read);
  RecordToPublish record;
  for (const auto& field : read.items())
    if (std::ranges::count(kFields, field.key()) == 0) record.unknown.push_back(field.key());
  auto key = read_bytes(read, "key");
  if (!key) return key.error();
  auto value = read_bytes(read, "value");
  if (!value) return value.error();
  if (!read.contains("value") && !read.contains("value_base64")) {
    if (const std::string miss = near_miss_in(record.unknown); !miss.empty())
      return wrong("it has no \"value\"; " + miss);
    if (!read.contains("key") && !read.contains("key_base64")) return no_record(read);
    return wrong("it has no \"value\"; a record without one is written \"value\":null");
  }
  record.key = std::move(*key);
  record.value = std::move(*value);
  if (read.contains("headers")) {
    auto headers = read_headers(read["headers"]);
    if (!headers) return headers.error();
    record.headers = std::move(*headers);
  }
  if (read.contains("timestamp_ms")) {
    const json& time = read["timestamp_ms"];
    if (!time.is_number_integer()) return wrong("\"timestamp_ms\" is not a whole number");
    record.timestamp_ms = time.get<std::int64_t>();  // a number that is too large becomes negative
    if (record.timestamp_ms < (time.is_number_unsigned() ? 0 : -1))
      return wrong(fmt::format("its \"timestamp_ms\" {} is no time since 1970", time.dump()));
  }
  return record;
}

std::string utf8_of_latin1(std::string_view bytes) {
  std::string text;
  for (const char letter : bytes) {
    const auto byte = static_cast<unsigned char>(letter);
    if (byte >= 0x80) text += static_cast<char>(0xc0 | (byte >> 6));
    text += byte >= 0x80 ? static_cast<char>(byte & 0xbf) : letter;
  }
  return text;
}

void narrow_to_latin1(std::string& utf8) {
  std::size_t size = 0;
  for (std::size_t at = 0; at < utf8.size(); ++at) {
    const auto lead = static_cast<unsigned char>(utf8[at]);
    const bool is_wide = lead == 0xc2 || lead == 0xc3;
    if (is_wide) ++at;
    utf8[size++] = is_wide ? static_cast<char>((lead << 6) | (utf8[at] & 0x3f)) : utf8[at];
  }
  utf8.resize(size);
}

}  // namespace

void write_json_string(std::string_view utf8, std::string& into) {
  into += '"';
  std::size_t plain = 0;
  for (std::size_t at = 0; at < utf8.size(); ++at) {
    const auto byte = static_cast<unsigned char>(utf8[at]);
    if (byte >= 0x20 && byte != '"' && byte != '\\' && byte != 0x7f) continue;
    into += utf8.substr(plain, at - plain);
    plain = at + 1;
    switch (byte) {
      case '"': into += "\\\""; break;
      case '\\': into += "\\\\"; break;
      case '\n': into += "\\n"; break;
      case '\r': into += "\\r"; break;
      case '\t': into += "\\t"; break;
      default: into += fmt::format("\\u{:04x}", byte);
    }
  }
  into += utf8.substr(plain);
  into += '"';
}

void write_json_bytes(std::string_view name, const std::optional<std::string_view>& bytes, std::string& into) {
  into += '"';
  into += name;
  if (!bytes) {
    into += "\":null";
  } else if (is_utf8(*bytes)) {
    into += "\":";
    write_json_string(*bytes, into);
  } else {
    into += "_base64\":\"" + to_base64(*bytes) + '"';
  }
}

void write_json(const Record& record, std::string& into) {
  into += "{\"topic\":";
  write_json_string(record.topic, into);
  into += fmt::format(",\"partition\":{},\"offset\":{},\"timestamp_ms\":{},", record.partition, record.offset,
                      record.timestamp_ms);
  write_json_bytes("key", record.key, into);
  into += ',';
  write_json_bytes("value", record.value, into);
  into += ",\"headers\":[";
  bool first = true;
  for (const Header& header : record.headers()) {
    into += std::exchange(first, false) ? "{" : ",{";
    write_json_bytes("name", header.key, into);
    into += ',';
    write_json_bytes("value", header.value, into);
    into += '}';
  }
  into += "]}";
}

std::string dropped_fields_text(const std::vector<std::string>& names) {
  constexpr std::size_t kMostNameBytes = 64;
  const std::string miss = near_miss_in(names);
  std::string text;
  for (const std::string& name : names)
    text += fmt::format("{}\"{}\"", text.empty() ? "" : ", ", visible(name.substr(0, kMostNameBytes)));
  return fmt::format("{} {} left out, because {}. With --format lines, the whole line becomes the value", text,
                     names.size() == 1 ? "is" : "are",
                     miss.empty() ? R"(a record has only "key", "value", "headers" and "timestamp_ms")" : miss);
}

Result<RecordToPublish> read_json(std::string_view line) {
  auto record = read_utf8_json(line);
  if (record || is_utf8(line) || line.find(R"("tstype":)") == std::string_view::npos) return record;
  // kcat puts binary values into its strings unescaped. They pass the parser as Latin-1.
  record = read_utf8_json(utf8_of_latin1(line));
  if (!record) return record;
  if (record->key) narrow_to_latin1(*record->key);
  if (record->value) narrow_to_latin1(*record->value);
  for (RecordToPublish::Field& header : record->headers) {
    narrow_to_latin1(header.name);
    if (header.value) narrow_to_latin1(*header.value);
  }
  return record;
}

}  // namespace sluice::cli
