#include "client/gateway/routing/admission.h"

#include "client/gateway/routing/identify.h"
#include "client/gateway/visits/cors.h"
#include "client/gateway/visits/passed_fields.h"
#include "protocol/base/words.h"

namespace sluice::gateway {
namespace {

/// Refuses a visit if its token's key has not come after two seconds.
class KeyWait final : public web::Task {
 public:
  KeyWait(Visit& visit, std::string why)
      : deadline_(visit.desk.context.clock, [&visit, why = std::move(why)] {
          if (std::exchange(visit.awaits_keys, false)) visit.refuse(refusals::kLoginRequired, why);
        }) {
    deadline_.set(std::chrono::seconds(2));
  }

 private:
  Deadline deadline_;
};

web::Fields retry_after(Nanos wait) {
  return {{"Retry-After", std::to_string(std::chrono::ceil<std::chrono::seconds>(wait).count())}};
}

bool turn_away(Visit& visit, Refusal refusal, std::string detail = {}, web::Fields fields = {}) {
  // Passing it on would let anybody reach a service that ignores the method.
  if ((refusal.status == 401 || refusal.status == 405) && preflight_method(visit.request()) &&
      visit.route->given.origins.empty()) {
    refusal.detail = "This route answers a preflight (CORS) only if its --origin lists the page. Tell its operator.";
    detail = "a preflight needs: sluice gateway route set " + visit.route->name + " --origin URL" +
             visit.desk.context.options.names.flag();
  }
  visit.refuse(refusal, std::move(detail), std::move(fields));
  return false;
}

/// Whether a call reaches the same instances, with the same path.
bool forward_alike(const Route& a, const Route& b) {
  return !a.service.empty() && same_word(a.service, b.service) && a.sticky == b.sticky && a.affinity == b.affinity &&
         a.strip == b.strip && (!a.strip || a.place.path == b.place.path);
}

bool check_key_and_size(Visit& visit) {
  const Route& route = visit.route->given;
  if (!route.key.empty()) {
    visit.key = key_of(visit);
    if (!visit.key) return turn_away(visit, refusals::kMissingKey, "the key " + route.key + " needs exactly one value");
  }
  return visit.request().length.value_or(0) <= visit.route->given.most_body_bytes() ||
         turn_away(visit, refusals::kLargeBody, "--max-body raises the limit");
}

}  // namespace

void Admission::prepare(const LiveRoute& route) {
  if (!route.limits.empty()) limits_.start();
  if (route.given.meter) desk_.meter.open();
  if (!route.quotas.empty()) desk_.meter.start_quotas();
}

void Admission::admit(Visit& visit) {
  const bool has_waited = std::exchange(visit.awaits_keys, false);
  if (find_route(visit) && check_caller(visit, has_waited) && check_key_and_size(visit) && count_call(visit))
    visit.route->target->serve(visit);
}

void Admission::review(Visit& visit) {
  if (visit.awaits_keys) return admit(visit);
  if (!visit.caller || visit.is_revoked()) return;
  CallerPtr same = desk_.logins.review(visit.caller, desk_.context.clock.wall());
  if (same == visit.caller) return;
  same&& objection_to(*same, visit.present_route()).empty() ? visit.renew(std::move(same))
                                                            : visit.end_lasting(Ending::revoked);
}

void Admission::reroute(Visit& visit) const {
  const web::Head& request = visit.request();
  const Match now = table_.match(request.fields.get("host").value_or(""), request.path(), request.method);
  const LiveRoute& before = visit.present_route();
  const bool is_found = now.kind == Match::Kind::found;
  if (!before.is_retired && (!is_found || now.route.get() == &before)) return;
  if (!is_found) return visit.end_lasting(Ending::reconnect);
  const Route& route = now.route->given;
  if (!route.is_public && (!visit.caller || !objection_to(*visit.caller, *now.route).empty()))
    return visit.end_lasting(Ending::revoked);
  // The cookie or the page's origin may not count any more.
  const bool logs_in = route.is_public || (trusts_logins() && identify(visit, route).has_value());
  if (!logs_in || !forward_alike(before.given, route)) visit.end_lasting(Ending::reconnect);
  visit.successor = now.route;
}

bool Admission::find_route(Visit& visit) const {
  const web::Head& request = visit.request();
  const auto match_for = [&](std::string_view method) {
    return table_.match(request.fields.get("host").value_or(""), request.path(), method);
  };
  if (const auto method = preflight_method(request))
    if (Match asked = match_for(*method); asked.kind == Match::Kind::found && !asked.route->given.origins.empty()) {
      visit.route = std::move(asked.route);
      if (!has_listed_origin(visit.route->given, request))
        return turn_away(visit, refusals::kWrongOrigin, "--origin does not list the page");
      visit.reply({204, preflight_fields(request), {}});
      return false;
    }
  Match match = match_for(request.method);
  visit.route = std::move(match.route);
  switch (match.kind) {
    case Match::Kind::found: break;
    case Match::Kind::none: return turn_away(visit, refusals::kNoRoute);
    case Match::Kind::bad_path: return turn_away(visit, refusals::kBadPath);
    case Match::Kind::wrong_method: return turn_away(visit, refusals::kWrongMethod, {}, {{"Allow", match.methods}});
    case Match::Kind::bad_route:
      return turn_away(visit, refusals::kBadRoute, {},
                       visit.route->target ? web::Fields() : fields_for_any_origin(request));
  }
  return true;
}

bool Admission::check_caller(Visit& visit, bool has_waited) {
  auto caller = identify(visit, visit.route->given);
  const bool lacks_key = !caller && caller.error().check.kind == broker::CredentialRefusal::Kind::unknown_key;
  if (lacks_key) ask_for_keys(caller.error().check.issuer);
  if (visit.route->given.is_public) {
    if (caller && trusts_logins()) visit.caller = std::move(*caller);
    return true;
  }
  if (!trusts_logins())
    return turn_away(visit, refusals::kNoLogins, "the copy of the users is missing, or older than --trust-stale");
  if (caller) {
    visit.caller = std::move(*caller);
    std::string objection = objection_to(*visit.caller, *visit.route);
    return objection.empty() || turn_away(visit, refusals::kForbidden, std::move(objection));
  }
  const auto& [refusal, detail, check] = caller.error();
  if (!lacks_key) return turn_away(visit, refusal, check.why.empty() ? std::string(detail) : check.why);
  visit.awaits_keys = true;
  if (!has_waited) visit.begin<KeyWait>(check.why);
  return false;
}

void Admission::ask_for_keys(const std::string& issuer) {
  const SteadyTime now = desk_.context.clock.steady();
  std::erase_if(asked_until_, [now](const auto& entry) { return entry.second <= now; });
  if (asked_until_.emplace(issuer, now + std::chrono::seconds(1)).second)
    desk_.context.clients.control.admin().refresh_issuer(issuer).forget();
}

bool Admission::count_call(Visit& visit) {
  const LiveRoute& route = *visit.route;
  const Caller* const caller = visit.caller.get();
  if (route.given.meter || !route.quotas.empty()) {
    if (const Millis wait = desk_.meter.wait(route.id, route.quotas, caller); wait > Millis(0))
      return turn_away(visit, refusals::kQuotaUsed, {}, retry_after(wait));
    visit.tally = desk_.meter.begin(route.name, route.id, caller);
    if (!visit.tally) return turn_away(visit, refusals::kOverloaded, "the gateway meters as many callers as it can");
  }
  const Nanos wait =
      route.limits.empty() ? Nanos(0) : limits_.admit(route.id, route.limits, caller, visit.remote.address);
  return wait == Nanos(0) || turn_away(visit, refusals::kRateLimited, {}, retry_after(wait));
}

}  // namespace sluice::gateway
