#include "client/gateway/exports/decode.h"

#include <libdeflate.h>

#include <charconv>
#include <memory>

#include "client/gateway/exports/mend.h"
#include "client/gateway/exports/schema.h"
#include "protocol/base/compression.h"
#include "protocol/base/utf8.h"
#include "protocol/transport/web/grpc_frame.h"

namespace sluice::gateway::otlp {
namespace {

/// The name `deflate` stands for zlib's format, in HTTP and in gRPC.
base::Result<std::string> inflated(std::string_view packed) {
  const std::unique_ptr<libdeflate_decompressor, void (*)(libdeflate_decompressor*)> context(
      libdeflate_alloc_decompressor(), libdeflate_free_decompressor);
  CHECK(context != nullptr, "there is memory for libdeflate");
  const auto room = std::make_unique_for_overwrite<char[]>(kMostRequestBytes);
  std::size_t size = 0;
  const libdeflate_result result =
      libdeflate_zlib_decompress(context.get(), packed.data(), packed.size(), room.get(), kMostRequestBytes, &size);
  if (result == LIBDEFLATE_SUCCESS) return std::string(room.get(), size);
  return fail(result == LIBDEFLATE_INSUFFICIENT_SPACE ? Errc::too_large : Errc::corrupt, "it lacks zlib's format");
}

base::Result<std::string> unpacked(Packing packing, std::string body) {
  if (body.size() > kMostRequestBytes) return fail(Errc::too_large, kTooLarge);
  if (packing == Packing::none || body.empty()) return body;
  std::vector<std::byte> bytes;
  auto plain = packing == Packing::deflate ? inflated(body)
                                           : decompress(packing == Packing::gzip ? Codec::gzip : Codec::zstd,
                                                        as_bytes(body), kMostRequestBytes, bytes)
                                                 .map([&] { return std::string(as_text(bytes)); });
  if (plain) return plain;
  if (plain.error().code == Errc::too_large) return fail(Errc::too_large, kTooLarge);
  return fail(Errc::malformed, "the body is not packed as its header says: " + plain.error().message);
}

base::Result<std::string> message_of_grpc(Packing packing, std::string body) {
  if (body.size() < web::kGrpcPrefixBytes || web::grpc_message_bytes(body) != body.size() - web::kGrpcPrefixBytes)
    return fail(Errc::malformed, "a call of Export must have exactly one message");
  const bool is_packed = body[0] != 0;
  if (is_packed && packing == Packing::none)
    return fail(Errc::malformed, "a packed message needs the header grpc-encoding");
  body.erase(0, web::kGrpcPrefixBytes);
  return unpacked(is_packed ? packing : Packing::none, std::move(body));
}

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

}  // namespace

base::Result<std::string> decode(Form form, std::string body) {
  const bool is_json = form.encoding == Encoding::json;
  auto request = (form.encoding == Encoding::grpc ? message_of_grpc : unpacked)(form.packing, std::move(body));
  if (request && is_json) request = mended_json(std::move(*request));
  if (request && is_json) request = protobuf_of_json(form.signal, *request);
  if (!request) return request;
  return mended(shape_of(form.signal), std::move(*request), is_json ? Ids::hex : Ids::bytes);
}

}  // namespace sluice::gateway::otlp
