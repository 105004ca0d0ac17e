// The header fields of a webhook's POST, as Standard Webhooks 1.0 and the HTTP binding of CloudEvents 1.0 define them.
//
//   webhook-signature: v1,base64(HMAC-SHA256(secret, ID.TIMESTAMP.BODY))      once for each secret, with spaces between
//
// Invariants: a record's header can only become Content-Type, Content-Encoding or a field `ce-NAME`.
// Pure. Owner: client/gateway/webhooks.
#pragma once

#include <sluice/record.h>

#include "protocol/base/clock.h"
#include "protocol/transport/web/fields.h"

namespace sluice::gateway {

/// It is the same at each gateway and in each attempt. Receivers store it, so its form must never change.
std::string webhook_id(std::string_view topic_id, std::string_view unique_job_id);
/// The fields that describe the body.
web::Fields content_fields(std::span<const Header> headers, std::string_view body);
void add_signature(web::Fields& fields, std::string_view id, WallTime now, std::string_view body,
                   std::span<const std::string> secrets);

}  // namespace sluice::gateway
