// SaslAuthenticate: one message of a login, in the mechanism that SaslHandshake chose (API 36).
// Source: Apache Kafka's public SaslAuthenticateRequest and SaslAuthenticateResponse. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct SaslAuthenticateRequest {
  static constexpr ApiKey kApi = ApiKey::sasl_authenticate;
  ByteSpan auth_bytes;

  template <class A>
  void io(A& a) {
    a(auth_bytes);
  }
};
struct SaslAuthenticateResponse {
  static constexpr ApiKey kApi = ApiKey::sasl_authenticate;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  ByteSpan auth_bytes;
  std::int64_t session_lifetime_ms = 0;  ///< 0: the login does not expire

  template <class A>
  void io(A& a) {
    a(error_code);
    a(error_message, nullable);
    a(auth_bytes);
    a(session_lifetime_ms, since(1));
  }
};

}  // namespace sluice::kafka
