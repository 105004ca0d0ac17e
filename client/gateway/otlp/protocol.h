// The heads and the answers of OTLP, over HTTP and over gRPC. docs/reference/gateway.md lists the errors.
// Pure. Owner: client/gateway/otlp.
#pragma once

#include <optional>

#include "client/gateway/exports/decode.h"
#include "client/gateway/exports/split.h"
#include "client/gateway/visits/refusal.h"
#include "protocol/transport/web/server/exchange.h"

namespace sluice::gateway::otlp {

/// The signal that the request's path names.
std::optional<Signal> signal_of(const web::Head& request);
tl::expected<Form, Refusal> form_of(const web::Head& request);

// Both answer in the request's encoding.
void answer_success(web::Exchange& exchange, Form form, const Rejections& rejections);
void answer_refusal(web::Exchange& exchange, const Refusal& refusal);

}  // namespace sluice::gateway::otlp
