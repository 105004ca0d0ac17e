// The registry's errors, in the form of the OCI distribution specification. docs/reference/gateway.md lists them.
//
// Invariants: an error that a person must repair has a status below 500, because docker prints no other message.
// Pure. Owner: client/gateway/registry.
#pragma once

#include <sluice/error.h>

#include <string>

#include "client/gateway/visits/refusal.h"
#include "protocol/transport/web/server/exchange.h"

namespace sluice::gateway::registry {

/// The flags of `sluice auth allow` for the gateway's own user.
inline constexpr std::string_view kBucketRight = "--own 'objects.oci.>'";

struct FailureKind {
  int status = 0;
  std::string_view code;    ///< for clients
  std::string_view reason;  ///< for the access log and the figures
};

inline constexpr FailureKind kBadParameter{400, "UNSUPPORTED", refusals::kBadParameter.reason},
    kDigestInvalid{400, "DIGEST_INVALID", "digest_invalid"}, kSizeInvalid{400, "SIZE_INVALID", "size_invalid"},
    kForbidden{403, "DENIED", refusals::kForbidden.reason}, kNoEndpoint{404, "UNSUPPORTED", refusals::kNoRoute.reason},
    kNameUnknown{404, "NAME_UNKNOWN", "name_unknown"}, kBlobUnknown{404, "BLOB_UNKNOWN", "blob_unknown"},
    kManifestUnknown{404, "MANIFEST_UNKNOWN", "manifest_unknown"},
    kUploadUnknown{404, "BLOB_UPLOAD_UNKNOWN", "upload_unknown"},
    kWrongMethod{405, "UNSUPPORTED", refusals::kWrongMethod.reason},
    kTooLarge{413, "SIZE_INVALID", refusals::kLargeBody.reason}, kBadRange{416, "SIZE_INVALID", "bad_range"},
    kOutOfOrder{416, "BLOB_UPLOAD_INVALID", "out_of_order"};

struct Failure {
  FailureKind kind;
  std::string message;
  web::Fields fields = {};
  std::string cause = {};   ///< only for the access log; empty: the message
  bool is_problem = false;  ///< the operator must act
};

inline bool is_damage(const Error& error) {
  return error.code == ErrorCode::corrupt || error.code == ErrorCode::io_error;
}

/// Whether the error says that the bucket or an object does not exist.
inline bool is_absence(const Error& error) {
  return error.code == ErrorCode::not_found || error.code == ErrorCode::unknown_topic ||
         error.code == ErrorCode::unknown_topic_id;
}

Failure failure_of(const Refusal& refusal, std::string cause = {});
/// For an error of the store or the library.
Failure failure_of(const Error& error);

/// Adds the fields that all answers have.
web::Fields with_usual_fields(web::Fields fields);
WholeAnswer answer_for(const Failure& failure);
/// For a request that does not reach the registry.
void answer_refusal(web::Exchange& exchange, const Refusal& refusal);

}  // namespace sluice::gateway::registry
