#include "client/gateway/gateway.h"

#include <fmt/format.h>

#include "client/gateway/nats/port.h"
#include "client/gateway/otlp/receiver.h"
#include "client/gateway/outcomes/outcomes.h"
#include "client/gateway/presence.h"
#include "client/gateway/registry/registry.h"
#include "client/gateway/routing/admission.h"
#include "client/gateway/routing/item_watch.h"
#include "client/gateway/routing/routes.h"
#include "client/gateway/visits/cors.h"
#include "client/gateway/webhooks/webhooks.h"

namespace sluice::gateway {
namespace {

class WiredGateway final : public Gateway {
 public:
  WiredGateway(Context context, const web::Server& server, Events events)
      : context_(std::move(context)), server_(server), events_(std::move(events)) {
    next_look_.set(kLookEvery);
    definitions_.show_rows_to([this](const sluice_config::KeyChanges& told) { items_.take(told); });
    if (!context_.options.otlp_listen.empty()) otlp_.emplace(desk_, admission_, users_, cut_off_);
    const auto started = [this] {
      if (may_run()) check_readiness();
    };
    if (!context_.options.registry.listen.empty())
      registry_ = registry::Registry::make(desk_, admission_, users_, started);
    if (!context_.options.nats.listen.empty()) nats_ = nats::Port::make(desk_, admission_, users_, server_, started);
  }

  void serve(web::Exchange& exchange) override {
    if (!is_ready()) return refuse_as_starting(exchange, desk_.random);
    admission_.admit(begin_visit(exchange));
  }
  void refuse(web::Exchange& exchange, int status, std::string_view why) override {
    begin_visit(exchange).refuse({status,
                                  status == 431   ? "large_head"
                                  : status == 408 ? "slow_head"
                                                  : refusals::kBadRequest.reason,
                                  why},
                                 std::string(why));
  }
  void serve_otlp(web::Exchange& exchange) override { otlp_->serve(exchange); }
  void serve_registry(web::Exchange& exchange) override { registry_->serve(exchange); }
  void serve_nats(web::StreamPtr stream, nats::Listening& at) override {
    if (is_ready()) nats_->accept(std::move(stream), at);
  }
  std::size_t nats_connections() const override { return nats_ ? nats_->connections() : 0; }

  bool is_ready() const override { return is_ready_ && !is_administrator_; }

  Figures figures() override {
    Figures all = presence_.figures();
    all.connections = server_.connections() + nats_connections();
    all.dropped_log_records = desk_.log.topic().dropped_records();
    all.shed_connections = server_.shed_connections();
    all.routes = routes_.figures();
    all.webhooks = webhooks_.figures();
    all.without_route = desk_.without_route.figures(context_.clock.steady());
    all.unanswered = unanswered_calls(visits_);
    all.otlp_listen = context_.options.otlp_listen;
    if (otlp_) all.otlp = otlp_->figures();
    if (registry_) registry_->add_figures(all);
    if (nats_) all.nats = nats_->figures();
    return all;
  }

  void drain() override {
    webhooks_.drain();
    if (nats_) nats_->drain();
    presence_.enter(Presence::State::draining);
  }
  bool is_posting() const override { return webhooks_.is_posting(); }
  void end_streams(Nanos within) override {
    streams_end_within_ = within;
    for (Visit& visit : visits_) plan_end(visit);
  }
  void end_nats_connections(Nanos within) override {
    if (nats_) nats_->end_connections(within);
  }
  void finish() override {
    if (nats_) nats_->finish();
    desk_.meter.write();
    presence_.enter(Presence::State::stopped);
  }
  bool is_settled() const override {
    return desk_.meter.is_settled() && desk_.log.topic().is_settled() && presence_.is_settled() &&
           webhooks_.is_settled() && (!nats_ || nats_->is_settled());
  }
  UsageRecords unstored_usage() const override { return desk_.meter.unstored(); }

 private:
  static constexpr Nanos kLookEvery = std::chrono::milliseconds(500);

  Visit& begin_visit(web::Exchange& exchange) {
    auto visit = std::make_unique<Visit>(desk_, exchange);
    visits_.push_back(*visit);
    exchange.keep(std::move(visit));
    if (streams_end_within_) plan_end(visits_.back());
    return visits_.back();
  }
  void plan_end(Visit& visit) {
    visit.end_lasting(Ending::reconnect,
                      Nanos(desk_.random.below(static_cast<std::uint64_t>(streams_end_within_->count()) + 1)));
  }

  void on_definitions(FollowedKeys::Changes changes) {
    if (!may_run()) return;
    const std::string route_keys = context_.options.names.route_keys(),
                      webhook_keys = context_.options.names.webhook_keys();
    std::ranges::partition(changes, [](const auto& change) { return !change.second; });  // removals make room
    for (const auto& [key, value] : changes)
      if (key.starts_with(webhook_keys))
        webhooks_.set(key.substr(webhook_keys.size()), value);
      else if (const RoutePtr route = routes_.set(key.substr(route_keys.size()), value))
        admission_.prepare(*route);
    routes_.end_changes();
    for (Visit& visit : visits_)
      if (visit.route && !visit.awaits_keys) admission_.reroute(visit);
    check_readiness();
  }

  void on_users(const FollowedKeys::Changes& changes) {
    for (const auto& [key, value] : changes) desk_.logins.apply(key, value);
    if (!may_run()) return;
    knows_own_roles_ = false;
    ask_for_own_roles();
    for (Visit& visit : visits_) admission_.review(visit);
    if (nats_) nats_->review_users();
    check_readiness();
  }

  /// A writer of routes can open all that the gateway's user may reach. So that user must not be an administrator.
  bool may_run() {
    if (is_administrator_) return false;
    const std::string self = context_.clients.control.principal();
    is_administrator_ =
        self == broker::kOwner ||
        (!self.empty() && desk_.logins.view().administrators().contains(self.substr(broker::kUserPrefix.size())));
    if (is_administrator_) refuse_to_run(self);
    return !is_administrator_;
  }
  void refuse_to_run(const std::string& self) {
    is_administrator_ = true;
    events_.refuses(fmt::format(
        "{} is an administrator, and a route could open all that it may reach. Give the gateway a user of its own: "
        "sluice auth user add front --gateway {} > front.line, and then --broker file:front.line",
        self, context_.options.names.set));
  }

  /// An issuer can give the role admin, which no row shows. Other roles need a new connection, and that brings all rows again.
  void ask_for_own_roles() {
    if (std::exchange(knows_own_roles_, true) || !broker::subject_in(context_.clients.control.principal())) return;
    context_.clients.control.admin().auth_status().then(
        context_.on_loop(life_, [this](const Result<sluice_auth::AuthStatus>& status) {
          if (!status) knows_own_roles_ = false;
          if (status && status->administrator) refuse_to_run(status->principal);
        }));
  }

  void check_readiness() {
    if (is_ready_ || !definitions_.has_rows() || !(users_.has_rows() || users_.is_refused())) return;
    if ((registry_ && !registry_->has_started()) || (nats_ && !nats_->has_started())) return;
    is_ready_ = true;
    if (context_.options.access_log) desk_.log.open();
    presence_.enter(Presence::State::up);
    events_.ready();
  }

  void look() {
    next_look_.set(kLookEvery);
    definitions_.look_for_refusal();
    users_.look_for_refusal();
    if (users_.has_rows()) items_.look(desk_.logins.view());
    ask_for_own_roles();
    if (may_run()) check_readiness();
    if (is_ready_ && definitions_.stale_for() > kAskAgainAfter)
      cut_off_.raise(
          {"broker_away", "the gateway does not reach its broker, and works with the last routes, users and instances",
           "Check the broker: sluice status. Restart the gateway if a new installation has replaced its cluster"});
    else
      cut_off_.clear();
    if (cut_off_.is_raised() && !definitions_.is_refused()) outcomes_.note_outage();
    if (std::exchange(trusted_logins_, admission_.trusts_logins()) && !trusted_logins_)
      for (Visit& visit : visits_)
        if (visit.caller && !visit.present_route().given.is_public) visit.end_lasting(Ending::reconnect);
    ++looks_;
    if (looks_ % 10 == 0)
      for (Visit& visit : visits_) visit.note_if_overdue();
    if (is_ready() && looks_ % 2 == 0) outcomes_.review();
    presence_.report_if_due();
  }

  const Context context_;
  const web::Server& server_;
  Events events_;
  bool is_ready_ = false, is_administrator_ = false, knows_own_roles_ = false, trusted_logins_ = false;
  std::optional<Nanos> streams_end_within_;
  std::uint64_t looks_ = 0;
  Desk desk_{context_};
  Routes routes_{context_};
  ItemWatch items_{context_};
  Webhooks webhooks_{context_};
  Outcomes outcomes_{context_, routes_, webhooks_};
  FollowedKeys users_{context_, "the users", {}, [this](const FollowedKeys::Changes& changes) { on_users(changes); }};
  FollowedKeys definitions_{context_,
                            "its routes",
                            {context_.options.names.route_keys(), context_.options.names.webhook_keys()},
                            [this](const FollowedKeys::Changes& changes) { on_definitions(changes); }};
  Admission admission_{desk_, routes_.table(), users_};
  Presence presence_{context_, [this] { return figures(); }};
  Roster<Visit> visits_;
  ProblemSlot cut_off_{context_.problems};
  std::optional<otlp::Receiver> otlp_;
  std::unique_ptr<registry::Registry> registry_;
  std::unique_ptr<nats::Port> nats_;
  Deadline next_look_{context_.clock, [this] { look(); }};
  Lifetime life_;
};

}  // namespace

std::unique_ptr<Gateway> Gateway::make(Options options, Seams seams, Clients clients, Problems& problems,
                                       const web::Server& server, Events events) {
  return std::make_unique<WiredGateway>(Context{std::move(options), std::move(seams), std::move(clients), problems},
                                        server, std::move(events));
}

void refuse_as_starting(web::Exchange& exchange, Random& random) {
  const web::Head& request = exchange.request();
  const WholeAnswer answer = asks_for_events(request)
                                 ? retry_answer_for(refusals::kStarting, random.next(), fields_for_any_origin(request))
                                 : answer_for(refusals::kStarting, Trace(request.fields, random).id(), {});
  exchange.reply(answer.status, answer.fields, answer.body);
}

}  // namespace sluice::gateway
