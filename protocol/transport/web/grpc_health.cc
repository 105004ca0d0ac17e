#include "protocol/transport/web/grpc_health.h"

#include <fmt/format.h>
#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "protocol/base/check.h"

namespace sluice::web {
namespace {

constexpr std::size_t kGrpcPrefixBytes = 5;  ///< a flag for compression, and the length

/// The message has the name of the service as its field 1.
std::string health_request(std::string_view service) {
  std::string message = "\x0a", framed(1, '\0');
  std::size_t size = service.size();
  for (; size >= 0x80; size >>= 7) message += static_cast<char>(size | 0x80);
  (message += static_cast<char>(size)) += service;
  for (const int shift : {24, 16, 8, 0}) framed += static_cast<char>(message.size() >> shift);
  return framed + message;
}

/// The message has the status as its field 1.
GrpcHealth health_in(std::string_view framed) {
  const std::string_view message = framed.substr(std::min(kGrpcPrefixBytes, framed.size()));
  if (message.starts_with("\x08\x01")) return {true, "gRPC SERVING"};
  return {false, message.starts_with("\x08\x02") ? "gRPC NOT_SERVING" : "gRPC UNKNOWN"};
}

}  // namespace

struct GrpcHealthCall::Callbacks {
  static GrpcHealthCall& of(void* call) { return *static_cast<GrpcHealthCall*>(call); }
  static std::string_view text(const std::uint8_t* bytes, std::size_t size) {
    return {reinterpret_cast<const char*>(bytes), size};
  }

  static ssize_t read(nghttp2_session*, std::int32_t, std::uint8_t* into, std::size_t room, std::uint32_t* flags,
                      nghttp2_data_source*, void* call) {
    std::string& unsent = of(call).unsent_;
    const std::size_t size = unsent.copy(reinterpret_cast<char*>(into), room);
    unsent.erase(0, size);
    if (unsent.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }
  static int header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
                    const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* call) {
    if (text(name, name_size) == "grpc-status") of(call).grpc_status_ = text(value, value_size).substr(0, 2);
    return 0;
  }
  static int data(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* bytes, std::size_t size,
                  void* call) {
    of(call).message_ += text(bytes, size);
    return 0;
  }
  static int closed(nghttp2_session*, std::int32_t, std::uint32_t, void* call) {
    of(call).ended_ = true;
    return 0;
  }
};

GrpcHealthCall::GrpcHealthCall(const std::string& authority, std::string_view service, bool tls,
                               const std::string& traceparent)
    : unsent_(health_request(service)) {
  nghttp2_session_callbacks* callbacks = nullptr;
  CHECK(nghttp2_session_callbacks_new(&callbacks) == 0, "there is memory for nghttp2");
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::data);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::closed);
  CHECK(nghttp2_session_client_new(&session_, callbacks, this) == 0, "there is memory for nghttp2");
  nghttp2_session_callbacks_del(callbacks);
  std::vector<std::pair<std::string, std::string>> fields = {
      {":method", "POST"},          {":scheme", tls ? "https" : "http"},  {":path", "/grpc.health.v1.Health/Check"},
      {":authority", authority},    {"content-type", "application/grpc"}, {"te", "trailers"},
      {"traceparent", traceparent}, {"user-agent", "Consul Health Check"}};
  std::vector<nghttp2_nv> headers;
  for (auto& [name, value] : fields)
    headers.push_back({reinterpret_cast<std::uint8_t*>(name.data()), reinterpret_cast<std::uint8_t*>(value.data()),
                       name.size(), value.size(), NGHTTP2_NV_FLAG_NONE});
  const nghttp2_settings_entry no_push{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
  const nghttp2_data_provider body{{}, Callbacks::read};
  ended_ = nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &no_push, 1) != 0 ||
           nghttp2_submit_request(session_, nullptr, headers.data(), headers.size(), &body, nullptr) < 0;
}

GrpcHealthCall::~GrpcHealthCall() { nghttp2_session_del(session_); }

std::string GrpcHealthCall::take_output() {
  std::string output;
  while (!ended_) {
    const std::uint8_t* bytes = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_, &bytes);
    ended_ |= size < 0 || nghttp2_session_want_read(session_) == 0;
    if (size <= 0) break;
    output += Callbacks::text(bytes, static_cast<std::size_t>(size));
  }
  return output;
}

void GrpcHealthCall::take_input(ByteSpan bytes) {
  if (nghttp2_session_mem_recv(session_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()) < 0)
    ended_ = true;
}

std::optional<GrpcHealth> GrpcHealthCall::result() const {
  if (!ended_) return std::nullopt;
  if (grpc_status_ == "0") return health_in(message_);
  if (grpc_status_.empty() || grpc_status_.find_first_not_of("0123456789") != std::string::npos)
    return GrpcHealth{false, "the response is not gRPC"};
  return GrpcHealth{false, fmt::format("gRPC status {}{}", grpc_status_,
                                       grpc_status_ == "5"    ? ": the server does not know this service"
                                       : grpc_status_ == "12" ? ": the server lacks grpc.health.v1.Health"
                                                              : "")};
}

}  // namespace sluice::web
