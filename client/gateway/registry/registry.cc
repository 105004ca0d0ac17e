#include "client/gateway/registry/registry.h"

#include "client/gateway/registry/call.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::registry {
namespace {

constexpr Refusal kFromPage{403, refusals::kWrongOrigin.reason,
                            "The registry takes no requests from web pages. It refuses the header Origin, and a "
                            "browser that uses a name without https."};

/// Any page can make a browser post to loopback, where an open registry asks for no login. A page whose name leads to this
/// address can also read, and sends no Origin then. But it can't remove the browser's Accept-Language.
bool may_come_from_page(const Visit& visit) {
  const web::Fields& fields = visit.request().fields;
  if (fields.get("origin")) return true;
  if (visit.remote.https || !fields.get("accept-language")) return false;
  const auto url = web::parse_url(std::string("http://").append(fields.get("host").value_or("")));
  return !url || (url->host != "localhost" && !web::IpAddress::parse(url->host));
}

auto maker_for(Endpoint::Kind kind, std::string_view method) {
  using enum Endpoint::Kind;
  if (kind == uploads || kind == upload) return make_blob_upload;
  if (kind != blob && kind != manifest) return make_listing;
  return method == "PUT" || method == "DELETE" ? make_manifest_change : make_download;
}

class WiredRegistry final : public Registry {
 public:
  WiredRegistry(Desk& desk, Admission& admission, const FollowedKeys& auth, UniqueFunction<void()> started)
      : desk_(desk), depot_(desk, admission, auth, std::move(started)) {}

  bool has_started() const override { return depot_.upkeep.has_started(); }

  void serve(web::Exchange& exchange) override {
    // Load balancers probe this path, without a login.
    if (exchange.request().path() == "/")
      return exchange.reply(200, {{"Content-Type", "text/plain"}},
                            "This is a registry of images. Its API is at /v2/.\n");
    auto owned = std::make_unique<Visit>(desk_, exchange);
    Visit& visit = *owned;
    exchange.keep(std::move(owned));
    visit.route = route_;
    const web::Head& request = exchange.request();
    if (may_come_from_page(visit)) return refuse_visit(visit, failure_of(kFromPage));
    const auto endpoint = endpoint_of(request.method, request.path());
    if (!endpoint) return refuse_visit(visit, endpoint.error());
    Call& call = maker_for(endpoint->kind, request.method)(visit, depot_, *endpoint);
    if (const broker::Access* const rights = call.admit()) call.begin(*rights);
  }

  void add_figures(Figures& figures) override {
    figures.registry_listen = desk_.context.options.registry.listen;
    figures.registry = route_->counts->figures(desk_.context.clock.steady());
    figures.transfers = {depot_.transfers.active(), depot_.transfers.waiting(), depot_.bytes_in, depot_.bytes_out};
    figures.collections = depot_.upkeep.collections();
  }

 private:
  Desk& desk_;
  Depot depot_;
  const RoutePtr route_ = std::make_shared<LiveRoute>(kRegistryRoute, Route());
};

}  // namespace

std::unique_ptr<Registry> Registry::make(Desk& desk, Admission& admission, const FollowedKeys& auth,
                                         UniqueFunction<void()> started) {
  return std::make_unique<WiredRegistry>(desk, admission, auth, std::move(started));
}

}  // namespace sluice::gateway::registry
