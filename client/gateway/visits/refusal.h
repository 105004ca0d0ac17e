// The gateway's own errors, as `application/problem+json` (RFC 9457). docs/reference/gateway.md lists the reasons.
//
// Invariants: a reason never changes. No text names an address, a topic, a rule or a failed check. Pure. Owner: client/gateway.
#pragma once

#include <string>
#include <string_view>

#include "protocol/transport/web/head.h"

namespace sluice::gateway {

struct Refusal {
  int status = 0;
  std::string_view reason, detail;
};

namespace refusals {
inline constexpr Refusal kBadRequest{400, "bad_request", "The body breaks the rules of HTTP."},
    kBadPath{400, "bad_path", "Servers could read this path in different ways. Send it in its plain form."},
    kBadParameter{400, "bad_parameter", "The parameter since takes a duration, such as 30s or 5m."},
    kBadRecord{400, "bad_record", "This request can't be stored as it is."},
    kLoginRequired{401, "login_required", "Send a valid key or token, for example as Authorization: Bearer."},
    kForbidden{403, "forbidden", "This caller may not use this route."},
    kMissingKey{403, "missing_key", "The request or its token lacks a value that this route needs."},
    kTlsRequired{403, "tls_required", "Credentials need https."},
    kWrongOrigin{403, "wrong_origin", "Pages of this origin may not use this route."},
    kNoRoute{404, "no_route", "No route has this host and path."},
    kWrongMethod{405, "wrong_method", "This path takes only the methods in the header Allow."},
    kSlowBody{408, "slow_body", "The body did not come in time."},
    kLargeBody{413, "too_large", "The body is too large for this route."},
    kEventBatch{415, "event_batch", "Send each CloudEvent in a request of its own."},
    kRateLimited{429, "rate_limited", "Too many calls. Try again after the seconds in Retry-After."},
    kQuotaUsed{429, "quota_used", "The quota is used up. It begins anew after the seconds in Retry-After."},
    kServiceError{500, "service_error", "The service has failed."},
    kBadAnswer{502, "bad_answer", "The service gave no valid answer. It may have handled the request."},
    kUnreachable{502, "unreachable", "The service took no connection, and has not seen the request. Try again."},
    kTlsFailed{502, "tls_failed", "The gateway and the service did not agree on encryption. Tell their operator."},
    kGrpcOnly{502, "grpc_only", "The service speaks only gRPC, which the gateway does not forward."},
    kMissingRight{503, "missing_right", "The gateway may not call this service. Tell its operator."},
    kNoCertificate{503, "no_certificate", "The gateway has no certificate for calls of this service. Try again."},
    kStarting{503, "starting", "The gateway has no routes yet. Try again."},
    kBadRoute{503, "bad_route", "This route is not set up correctly. Tell its operator."},
    kNoLogins{503, "logins_unavailable", "The gateway can't check credentials at present. Try again."},
    kUnavailable{503, "unavailable", "The target is not available, and has not taken the request. Try again."},
    kOverloaded{503, "overloaded", "The gateway or the service has too much to do. Try again."},
    kTimedOut{504, "timed_out", "The service did not answer in time. It may have handled the request."},
    kOutcomeUnknown{504, "outcome_unknown", "The record may be stored or not. A retry may store it twice."};
}  // namespace refusals

struct WholeAnswer {
  int status = 0;
  web::Fields fields;
  std::string body;
};

WholeAnswer answer_for(const Refusal& refusal, std::string_view trace_id, web::Fields fields);
/// Whether the refusal may be gone a moment later.
/// Replaces the reason of a refusal in the results of a route, if the cluster was not available. No caller sees it.
inline constexpr std::string_view kOutageReason = "outage";

constexpr bool is_passing(const Refusal& refusal) { return refusal.status == 429 || refusal.status == 503; }
/// The same for a stream. Browsers give a stream up for good after an error, so this is an empty stream with `retry:`.
WholeAnswer retry_answer_for(const Refusal& refusal, std::uint64_t luck, web::Fields fields);

}  // namespace sluice::gateway
