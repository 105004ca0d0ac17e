// Decides which fields of a message may pass the gateway.
//
// Invariants: no target gets a credential that logs in to the broker, or a caller's field that could pass for the gateway's
// own. Many servers read `_` in a name as `-`, so both spellings count. Owner: client/gateway/visits.
#pragma once

#include <optional>

#include "client/gateway/visits/visit.h"

namespace sluice::gateway {

/// The caller's fields that a target may see.
web::Fields passed_request_fields(const Visit& visit);
/// A service's fields that the caller may see.
web::Fields passed_answer_fields(const web::Fields& answer, const Route& route);

/// The credential in the value of Authorization, if that has the scheme Bearer or Basic.
std::optional<Credential> credential_in(std::string_view authorization);
/// Removes the first cookie from the value of a field Cookie. Its value has no quotes.
web::Field take_cookie(std::string_view& cookies);

}  // namespace sluice::gateway
