#include "client/gateway/exports/decode.h"

#include <libdeflate.h>

#include <memory>

#include "client/gateway/exports/json_request.h"
#include "client/gateway/exports/mend.h"
#include "client/gateway/exports/schema.h"
#include "protocol/base/compression.h"
#include "protocol/transport/web/grpc_frame.h"

namespace sluice::gateway::otlp {
namespace {

/// The name `deflate` stands for zlib's format, in HTTP and in gRPC.
base::Result<std::string> inflated(std::string_view packed, Limits limits) {
  const std::unique_ptr<libdeflate_decompressor, void (*)(libdeflate_decompressor*)> context(
      libdeflate_alloc_decompressor(), libdeflate_free_decompressor);
  CHECK(context != nullptr, "there is memory for libdeflate");
  const auto room = std::make_unique_for_overwrite<char[]>(limits.request_bytes);
  std::size_t size = 0;
  const libdeflate_result result =
      libdeflate_zlib_decompress(context.get(), packed.data(), packed.size(), room.get(), limits.request_bytes, &size);
  if (result == LIBDEFLATE_SUCCESS) return std::string(room.get(), size);
  return fail(result == LIBDEFLATE_INSUFFICIENT_SPACE ? Errc::too_large : Errc::corrupt, "it lacks zlib's format");
}

base::Result<std::string> unpacked(Packing packing, std::string body, Limits limits) {
  if (body.size() > limits.request_bytes) return fail(Errc::too_large, limits.too_large());
  if (packing == Packing::none || body.empty()) return body;
  std::vector<std::byte> bytes;
  auto plain = packing == Packing::deflate ? inflated(body, limits)
                                           : decompress(packing == Packing::gzip ? Codec::gzip : Codec::zstd,
                                                        as_bytes(body), limits.request_bytes, bytes)
                                                 .map([&] { return std::string(as_text(bytes)); });
  if (plain) return plain;
  if (plain.error().code == Errc::too_large) return fail(Errc::too_large, limits.too_large());
  return fail(Errc::malformed, "the body is not packed as its header says: " + plain.error().message);
}

base::Result<std::string> message_of_grpc(Packing packing, std::string body, Limits limits) {
  if (body.size() < web::kGrpcPrefixBytes || web::grpc_message_bytes(body) != body.size() - web::kGrpcPrefixBytes)
    return fail(Errc::malformed, "a call of Export must have exactly one message");
  const bool is_packed = body[0] != 0;
  if (is_packed && packing == Packing::none)
    return fail(Errc::malformed, "a packed message needs the header grpc-encoding");
  body.erase(0, web::kGrpcPrefixBytes);
  return unpacked(is_packed ? packing : Packing::none, std::move(body), limits);
}

}  // namespace

base::Result<std::string> decode(Form form, std::string body, Limits limits) {
  const bool is_json = form.encoding == Encoding::json;
  auto request = (form.encoding == Encoding::grpc ? message_of_grpc : unpacked)(form.packing, std::move(body), limits);
  if (request && is_json) request = request_of_json(shape_of(form.signal), *request, limits);
  if (!request) return request;
  return mended(shape_of(form.signal), std::move(*request), is_json ? Ids::hex : Ids::bytes, limits);
}

}  // namespace sluice::gateway::otlp
