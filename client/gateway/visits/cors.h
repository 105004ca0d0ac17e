// The requests of browsers, and the answers that let pages of other origins call a route (the Fetch standard's CORS).
// A route without origins leaves all that to its service. Pure. Owner: client/gateway/visits.
#pragma once

#include <optional>
#include <string_view>

#include "protocol/gateway/route.h"
#include "protocol/transport/web/head.h"

namespace sluice::gateway {

bool asks_for_events(const web::Head& request);
bool asks_for_websocket(const web::Head& request);
/// The method that a preflight asks about; nullopt: the request is no preflight.
std::optional<std::string_view> preflight_method(const web::Head& request);

bool has_listed_origin(const Route& route, const web::Head& request);
/// For every answer, also for errors.
void add_cors_fields(const Route& route, const web::Head& request, web::Fields& answer);
/// The further fields that grant a preflight.
web::Fields preflight_fields(const web::Head& request);
/// Lets any page read an answer. Only for refusals that come before the route's origins are known.
web::Fields fields_for_any_origin(const web::Head& request);

}  // namespace sluice::gateway
