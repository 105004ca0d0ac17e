// One call of `grpc.health.v1.Health/Check`, as bytes in and bytes out. nghttp2 reads and writes the frames. Pure.
// Owner: a check of the broker or of the mesh's agent. It limits the time and the bytes.
#pragma once

#include <optional>
#include <string>

#include "protocol/base/bytes.h"

struct nghttp2_session;

namespace sluice::web {

struct GrpcHealth {
  bool serving = false;
  std::string text;
};

class GrpcHealthCall {
 public:
  /// An empty `service` asks about the whole server.
  GrpcHealthCall(const std::string& authority, std::string_view service, bool tls, const std::string& traceparent);
  ~GrpcHealthCall();
  GrpcHealthCall(const GrpcHealthCall&) = delete;
  GrpcHealthCall& operator=(const GrpcHealthCall&) = delete;

  /// The bytes that the server is to get now.
  std::string take_output();
  void take_input(ByteSpan bytes);
  /// nullopt: the call goes on.
  std::optional<GrpcHealth> result() const;

 private:
  struct Callbacks;

  nghttp2_session* session_ = nullptr;
  std::string unsent_, message_, grpc_status_;
  bool ended_ = false;
};

}  // namespace sluice::web
