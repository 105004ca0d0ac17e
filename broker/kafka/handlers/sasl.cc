// SaslHandshake and SaslAuthenticate. The session has the state of a login (session_login.cc).
#include "broker/kafka/handlers.h"
#include "protocol/kafka/sasl_authenticate.h"
#include "protocol/kafka/sasl_handshake.h"

namespace sluice::broker {

void handle_sasl_handshake(CallPtr call) {
  const auto request = call->decode<kafka::SaslHandshakeRequest>();
  if (const auto sink = call->sink(); sink && request) sink->begin_login(*call, request->mechanism);
}

void handle_sasl_authenticate(CallPtr call) {
  const auto request = call->decode<kafka::SaslAuthenticateRequest>();
  if (const auto sink = call->sink(); sink && request)
    sink->continue_login(std::move(call), as_text(request->auth_bytes));
}

}  // namespace sluice::broker
