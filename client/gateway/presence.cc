#include "client/gateway/presence.h"

#include <fmt/format.h>

#include "protocol/base/version.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

constexpr const char* kSeatMeta = "seat";

/// Keeps a record below a topic's limit for its size.
void shorten(Figures& figures) {
  constexpr std::size_t kShownRoutes = 300, kShownProblems = 100;
  figures.problems.resize(std::min(figures.problems.size(), kShownProblems));
  std::multimap<double, std::string> by_rate;
  for (const auto& [name, route] : figures.routes)
    by_rate.emplace(route.calls_per_second + static_cast<double>(route.streams), name);
  for (auto quiet = by_rate.begin(); figures.routes.size() > kShownRoutes; ++quiet) figures.routes.erase(quiet->second);
}

}  // namespace

Presence::Presence(const Context& context, UniqueFunction<Figures()> collect)
    : context_(context),
      collect_(std::move(collect)),
      id_(fmt::format("{}-{:06x}", context.options.machine, context.run >> 40)),
      started_(context.clock.wall()),
      topic_(context, context.clients.control, context.options.names.figures_topic(),
             {{"storage", "memory"}, {"retention.bytes", std::to_string(8 << 20)}, {"retention.ms", "60000"}},
             {.acks = Acks::leader,
              .idempotent = false,
              .buffer_bytes = 4U << 20,
              .delivery_timeout = Millis(kFiguresEveryMs)}),
      problem_(context.problems),
      next_try_(context.clock, [this] { register_instance(); }),
      next_look_(context.clock, [this] { look_for_predecessors(); }) {}

void Presence::enter(State state) {
  if (state <= state_) return;
  state_ = state;
  if (state == State::up) register_instance();
  if (state == State::draining) registration_.drain().forget();
  report();
}

void Presence::register_instance() {
  if (state_ != State::up) return;
  RegisterOptions instance{.name = context_.options.names.set, .version = kVersion, .id = id_};
  std::vector<std::string> urls =
      context_.options.listen.empty() ? context_.options.registry.listen : context_.options.listen;
  for (const std::string& url : context_.options.nats.listen) urls.push_back("http" + url.substr(url.find(':')));
  if (const auto url = web::parse_url(urls.empty() ? "" : urls.front())) {
    instance.port = url->port;
    if (url->host != "0.0.0.0" && url->host != "::") instance.host = url->host;
  }
  if (!context_.options.alerts_id.empty()) instance.meta[kAlertsMeta] = context_.options.alerts_id;
  if (!context_.options.seat.empty()) instance.meta[kSeatMeta] = context_.options.seat;
  const auto try_again = [this](const Error& why) {
    problem_.raise("the gateway can't register as the service " + context_.options.names.set,
                   why.with_grant(context_.options.names.right()));
    next_try_.set(kAskAgainAfter);
  };
  instance.on_end = context_.on_loop(life_, try_again);
  context_.clients.control.register_service(std::move(instance))
      .then(context_.on_loop(life_, [this, try_again](Result<Registration> made) {
        if (!made) return try_again(made.error());
        problem_.clear();
        if (state_ == State::up) registration_ = std::move(*made);
        look_for_predecessors();
      }));
}

/// The broker needs a while to notice a death, above all after its own restart.
void Presence::look_for_predecessors() {
  context_.clients.control.admin()
      .catalog(context_.options.names.set)
      .then(context_.on_loop(life_, [this](const Result<Catalog>& set) {
        if (set) remove_predecessors(*set);
        if (look_pause_ < std::chrono::minutes(1))
          next_look_.set(set ? std::exchange(look_pause_, 2 * look_pause_) : look_pause_);
      }));
}

/// A gateway that has died at this address is no problem any more.
void Presence::remove_predecessors(const Catalog& set) {
  const auto own = std::ranges::find(set.instances, id_, &Instance::id);
  const auto is_same = [](const Endpoint& a, const Endpoint& b) { return a.host == b.host && a.port == b.port; };
  if (own == set.instances.end()) return;
  for (const Instance& other : set.instances) {
    // After an outage, the broker shows it as up for a while.
    const auto seat = other.meta.find(kSeatMeta);
    const bool had_this_seat = seat != other.meta.end() && seat->second == context_.options.seat &&
                               other.id.starts_with(context_.options.machine + "-") &&
                               other.changed_ms < started_.count();
    if ((other.state != InstanceState::down && other.state != InstanceState::suspect && !had_this_seat) ||
        other.id == id_ || other.node != own->node || !std::ranges::equal(other.endpoints, own->endpoints, is_same))
      continue;
    context_.clients.control.admin().remove_instance(other.key).forget();
    topic_.send(other.id,
                encode_figures({.gateway = other.id, .state = "stopped", .time_ms = context_.clock.wall().count()}));
  }
}

Figures Presence::figures() const {
  constexpr const char* kStates[] = {"starting", "up", "draining", "stopped"};
  Figures own{.gateway = id_,
              .version = kVersion,
              .state = kStates[static_cast<std::size_t>(state_)],
              .listen = context_.options.listen,
              .time_ms = context_.clock.wall().count(),
              .started_ms = started_.count()};
  for (const Problem& problem : context_.problems.present) own.problems.push_back(problem);
  std::ranges::partition(own.problems, &Problem::is_error);
  return own;
}

void Presence::report_if_due() {
  if (state_ != State::stopped && is_settled() &&
      (context_.clock.steady() >= next_report_ || reported_changes_ != context_.problems.changes))
    report();
}

void Presence::report() {
  next_report_ = context_.clock.steady() + Millis(kFiguresEveryMs);
  reported_changes_ = context_.problems.changes;
  Figures all = collect_();
  shorten(all);
  topic_.send(id_, encode_figures(all));
}

}  // namespace sluice::gateway
