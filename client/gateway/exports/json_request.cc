#include "client/gateway/exports/json_request.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <utility>

#include "client/gateway/exports/wire.h"
#include "client/telemetry/topics.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::otlp {
namespace {

constexpr std::size_t kUsualPieceBytes = 256U << 10, kMostPieceBytes = 4U << 20;
constexpr std::size_t kEscapeBytes = 6;
constexpr unsigned kFirstHalf = 0xD800, kSecondHalf = 0xDC00;

/// Whether an escape such as \ud83d stands at this place, with the given half of a character.
bool has_half_at(std::string_view json, std::size_t at, unsigned half) {
  const std::string_view escape = json.substr(at, kEscapeBytes);
  unsigned unit = 0;
  if (escape.starts_with("\\u")) std::from_chars(escape.begin() + 2, escape.end(), unit, 16);
  return (unit & 0xFC00U) == half;
}

/// Returns the place of the quote that ends a string. JavaScript cuts texts between the halves of a character, and
/// libprotobuf would refuse the whole request for that. So a single half becomes U+FFFD.
std::size_t mend_string(std::string& json, std::size_t at) {
  const char quote = json[at];
  for (++at; at < json.size() && json[at] != quote; ++at) {
    if (json[at] != '\\') continue;
    const bool begins_pair = has_half_at(json, at, kFirstHalf);
    if (begins_pair && has_half_at(json, at + kEscapeBytes, kSecondHalf))
      at += kEscapeBytes;
    else if (begins_pair || has_half_at(json, at, kSecondHalf))
      json.replace(at, kEscapeBytes, "\\ufffd");
    ++at;
  }
  return at;
}

/// libprotobuf limits the depth of objects, but not that of lists. It also takes strings in single quotes.
/// It goes on after a wrong value, and spells out the whole path of each one. So the sum of their depths needs a limit.
base::Result<std::string> mended_json(std::string json) {
  constexpr int kMostSumOfDepths = 5'000'000;  // 4 MiB of usual spans have half of that
  if (!is_utf8(json)) json = to_utf8(json);
  int depth = 0, sum_of_depths = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    const char c = json[at];
    if (c == '"' || c == '\'') at = mend_string(json, at);
    if ((c == '}' || c == ']') && depth > 0) --depth;
    if (c == ',') sum_of_depths += depth;
    if (c == '{' || c == '[') ++depth;
    if (depth > 2 * kMostDepth) return fail(Errc::malformed, kTooDeep);
  }
  if (sum_of_depths > kMostSumOfDepths)
    return fail(Errc::too_large, "the request has too many values for JSON. Send smaller batches, or Protobuf");
  return json;
}

std::string_view without_blanks(std::string_view json) {
  const auto is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
  while (!json.empty() && is_blank(json.front())) json.remove_prefix(1);
  while (!json.empty() && is_blank(json.back())) json.remove_suffix(1);
  return json;
}

/// Removes and returns the text before the first separator that stands outside of all strings and brackets.
std::string_view take_until(std::string_view& json, char separator) {
  std::size_t at = 0;
  for (int depth = 0; at < json.size() && (depth != 0 || json[at] != separator); ++at) {
    const char c = json[at];
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
    if (c != '"') continue;
    for (++at; at < json.size() && json[at] != '"'; ++at)
      if (json[at] == '\\') ++at;
  }
  const std::string_view part = json.substr(0, at);
  json.remove_prefix(std::min(at + 1, json.size()));
  return without_blanks(part);
}

/// Appends the fields of one message to `output`, into which `writer` writes too.
struct JsonMessage {
  using Done = base::Result<void>;
  static constexpr int kLevelOfItems = 3;

  Done take(std::string_view object) const {
    if (object.size() <= kMostPieceBytes) return take_piece(std::string(object));
    if (level == kLevelOfItems) {
      // Such an item fits no record. An unknown field takes its place, so that split() rejects and counts only this item.
      constexpr std::uint32_t kUnknownField = 1'000;
      return append(field_of(kUnknownField, std::string(telemetry::kMostRecordBytes, ' ')));
    }
    return take_parts(object, "{", "}", [this](std::string_view member) { return take_large_member(member); });
  }

  Done take_large_member(std::string_view member) const {
    const std::string_view key = take_until(member, ':'), value = without_blanks(member);
    if (key.size() < 2 || value.empty()) return damaged();
    const auto known = shape.numbers.find(key.substr(1, key.size() - 2));
    if (known == shape.numbers.end()) return {};
    const Shape* const inner = shape.field(known->second).message;
    if (inner == nullptr)
      return fail(Errc::too_large, "the field " + known->first + " has more than 4 MiB. Shorten it");
    const auto take_inner = [&](std::string_view object) {
      protozero::pbf_writer nested(writer, known->second);
      return JsonMessage{*inner, level + 1, nested, output, limits}.take(object);
    };
    return value.starts_with('[') ? take_parts(value, "{" + std::string(key) + ":[", "]}", take_inner)
                                  : take_inner(value);
  }

  /// Goes through an object or a list. `head` and `tail` make some of its parts an object of this message.
  Done take_parts(std::string_view json, const std::string& head, std::string_view tail,
                  const std::function<Done(std::string_view)>& take_large) const {
    if (!json.starts_with(head.back()) || !json.ends_with(tail.front())) return damaged();
    json = without_blanks(json.substr(1, json.size() - 2));
    std::string parts;
    const auto flush = [&] {
      return parts.empty() ? Done() : take_piece(head + std::exchange(parts, {}).append(tail));
    };
    while (!json.empty()) {
      const std::string_view part = take_until(json, ',');
      if (part.empty()) return damaged();
      if (parts.size() + part.size() > kUsualPieceBytes)
        if (Done done = flush(); !done) return done;
      if (part.size() <= kMostPieceBytes)
        parts.append(parts.empty() ? "" : ",").append(part);
      else if (Done done = take_large(part); !done)
        return done;
    }
    return flush();
  }

  Done take_piece(std::string object) const {
    return mended_json(std::move(object))
        .and_then([this](const std::string& json) { return protobuf_of_json(shape, json); })
        .and_then([this](const std::string& fields) { return append(fields); });
  }

  Done append(std::string_view fields) const {
    if (output.size() + fields.size() > limits.decoded_bytes()) return fail(Errc::too_large, limits.too_large());
    output += fields;
    return {};
  }

  Done damaged() const {
    return fail(Errc::malformed,
                "the body is no export request in JSON: its " + shape.name + " is damaged or cut short");
  }

  const Shape& shape;
  int level;
  protozero::pbf_writer& writer;
  std::string& output;
  Limits limits;
};

}  // namespace

base::Result<std::string> request_of_json(const Shape& shape, std::string_view json, Limits limits) {
  std::string output;
  // A string that grows holds its bytes twice for a moment. Unused room takes no memory.
  if (json.size() > kMostPieceBytes) output.reserve(limits.decoded_bytes() + kUsualPieceBytes);
  protozero::pbf_writer writer(output);
  if (auto done = JsonMessage{shape, 0, writer, output, limits}.take(without_blanks(json)); !done)
    return fail(done.error());
  return output;
}

}  // namespace sluice::gateway::otlp
