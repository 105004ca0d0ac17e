// One call of `grpc.health.v1.Health/Check`, as bytes in and bytes out. nghttp2 reads and writes the frames. Pure.
// Owner: HealthChecks, which limits the time and the bytes.
#pragma once

#include <optional>
#include <string>

#include "broker/api/registry_api.h"
#include "protocol/base/bytes.h"

struct nghttp2_session;

namespace sluice::broker {

class GrpcHealthCall {
 public:
  explicit GrpcHealthCall(const Probe& probe);
  ~GrpcHealthCall();
  GrpcHealthCall(const GrpcHealthCall&) = delete;
  GrpcHealthCall& operator=(const GrpcHealthCall&) = delete;

  /// The bytes that the server is to get now.
  std::string take_output();
  void take_input(ByteSpan bytes);
  /// nullopt: the call goes on.
  std::optional<ProbeResult> result() const;

 private:
  struct Callbacks;

  nghttp2_session* session_ = nullptr;
  std::string unsent_, message_, grpc_status_;
  bool ended_ = false;
};

}  // namespace sluice::broker
