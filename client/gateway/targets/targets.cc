#include "client/gateway/targets/targets.h"

#include "client/gateway/visits/passed_fields.h"

namespace sluice::gateway {
namespace {

class CheckTarget final : public Target {
 public:
  void serve(Visit& visit) override {
    // Envoy takes every status but 200 for a refusal.
    const bool is_envoy = visit.request().fields.get("x-envoy-expected-rq-timeout-ms").has_value();
    visit.reply({is_envoy ? 200 : 204, {{"Sluice-Principal", visit.principal()}, {"Cache-Control", "no-store"}}, {}});
  }
};

base::Result<void> check_instance(const web::Origin&, const web::IpAddress& address) {
  if (web::may_be_instance(address)) return {};
  return fail(Errc::unauthorized,
              "an instance has the address " + address.text() + ", which is link-local or serves a cloud's metadata");
}

}  // namespace

Targets::Targets(const Context& of)
    : context(of),
      pool(of.seams.inside, {.check = check_instance, .timeout = std::chrono::milliseconds(3'500)}),
      held_bytes(of.options.bounds.held_bytes),
      kept_bytes(of.options.bounds.kept_bytes) {}

std::unique_ptr<Target> Targets::make(const std::string& name, const Route& route) {
  if (!route.service.empty()) return make_service_target(*this, route);
  if (!route.request.empty()) return make_request_target(*this, name, route);
  if (!route.publish.empty()) return make_publish_target(*this, name, route);
  return std::make_unique<CheckTarget>();
}

std::string target_of(Visit& visit) {
  std::string target = passed_target(visit);
  if (!visit.route->given.strip) return target;
  const std::string_view rest = visit.route->rest_of(target);
  return std::string(rest.starts_with('/') ? "" : "/").append(rest);
}

}  // namespace sluice::gateway
