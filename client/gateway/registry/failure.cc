#include "client/gateway/registry/failure.h"

#include <fmt/format.h>

#include "client/gateway/base/json_text.h"
#include "client/gateway/base/problems.h"
#include "client/images/fault.h"

namespace sluice::gateway::registry {
namespace {

std::optional<FailureKind> kind_of(images::Fault fault) {
  using enum images::Fault;
  switch (fault) {
    case none: break;
    case name_invalid: return FailureKind{400, "NAME_INVALID", "name_invalid"};
    case tag_invalid:
    case manifest_invalid: return FailureKind{400, "MANIFEST_INVALID", "manifest_invalid"};
    case digest_invalid: return kDigestInvalid;
    case manifest_blob_unknown: return FailureKind{400, "MANIFEST_BLOB_UNKNOWN", "manifest_blob_unknown"};
    case manifest_too_large: return kTooLarge;
    case name_unknown: return kNameUnknown;
    case blob_unknown: return kBlobUnknown;
    case manifest_unknown: return kManifestUnknown;
    case tag_immutable: return FailureKind{403, "DENIED", "tag_immutable"};
    case image_running: return FailureKind{403, "DENIED", "image_running"};
    case manifest_in_use: return FailureKind{403, "DENIED", "manifest_in_use"};
  }
  return std::nullopt;
}

Failure problem(FailureKind kind, std::string message) {
  return {.kind = kind, .message = std::move(message), .is_problem = true};
}

}  // namespace

Failure failure_of(const Refusal& refusal, std::string cause) {
  const std::string_view code = refusal.status == 401   ? "UNAUTHORIZED"
                                : refusal.status == 403 ? "DENIED"
                                : refusal.status == 503 ? "UNAVAILABLE"
                                                        : "UNSUPPORTED";
  return {{refusal.status, code, refusal.reason}, std::string(refusal.detail), {}, std::move(cause)};
}

Failure failure_of(const Error& error) {
  const images::Fault fault = images::fault_of(error);
  const char* const advice =
      fault == images::Fault::image_running ? ". Stop it first, or use `sluice image remove --even-running`" : "";
  if (const auto kind = kind_of(fault)) return {*kind, error.message + advice};
  if (is_outage(error) || error.code == ErrorCode::conflict)
    return failure_of({503, refusals::kUnavailable.reason,
                       "The registry's broker is away or busy. Try again. `sluice status` has the cause."},
                      error.message);
  switch (error.code) {
    case ErrorCode::too_large: return {kTooLarge, error.message};
    case ErrorCode::no_space: return problem({413, "DENIED", "no_space"}, error.message);
    case ErrorCode::limit_reached: return problem({429, "TOOMANYREQUESTS", "limit_reached"}, error.message);
    case ErrorCode::unauthorized:
      return problem({403, "DENIED", refusals::kMissingRight.reason},
                     "The gateway itself may not use the bucket of images: " + error.with_grant(kBucketRight).message);
    default: return problem({500, "UNKNOWN", "bucket_error"}, error.message);
  }
}

web::Fields with_usual_fields(web::Fields fields) {
  fields.add("Docker-Distribution-API-Version", "registry/2.0");
  fields.add("X-Content-Type-Options", "nosniff");
  return fields;
}

WholeAnswer answer_for(const Failure& failure) {
  WholeAnswer whole{failure.kind.status, with_usual_fields(failure.fields),
                    fmt::format(R"({{"errors":[{{"code":"{}","message":)", failure.kind.code)};
  append_json_text(whole.body, failure.message);
  whole.body += "}]}\n";
  whole.fields.add("Content-Type", "application/json");
  whole.fields.add("Cache-Control", "no-store");
  if (whole.status == 401 && !whole.fields.get("WWW-Authenticate"))
    whole.fields.add("WWW-Authenticate", R"(Basic realm="sluice")");
  if (whole.status == 429 || whole.status == 503) whole.fields.add("Retry-After", "1");
  return whole;
}

void answer_refusal(web::Exchange& exchange, const Refusal& refusal) {
  const WholeAnswer whole = answer_for(failure_of(refusal));
  exchange.reply(whole.status, whole.fields, whole.body);
}

}  // namespace sluice::gateway::registry
