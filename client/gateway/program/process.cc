#include "client/gateway/program/process.h"

#include <cstdio>

#include "client/gateway/otlp/protocol.h"
#include "client/gateway/program/kept_usage.h"
#include "client/gateway/program/metrics_page.h"
#include "client/gateway/program/seat.h"
#include "client/gateway/registry/failure.h"
#include "protocol/base/patience.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/process/service_manager.h"

namespace sluice::gateway {
namespace {

web::BeginTls beginning_of(broker::TlsServer* tls) {
  if (tls == nullptr) return {};
  return [tls](web::StreamPtr& stream, ByteSpan received) { return tls->upgrade(stream, received); };
}

}  // namespace

Process::Process(Flags flags, std::shared_ptr<CertificateFiles> certificates)
    : flags_(std::move(flags)),
      otlp_front_(front_, &Gateway::serve_otlp, otlp::answer_refusal),
      registry_front_(front_, &Gateway::serve_registry, registry::answer_refusal),
      server_(loop_->events, {flags_.max_connections, flags_.max_address_connections, flags_.options.trusted_proxies},
              front_),
      admin_server_(loop_->events, {.most_connections = 32}, admin_pages_) {
  if (!certificates) return;
  const std::vector<std::string> protocols{"h2", "http/1.1"};
  tls_.emplace(loop_->events, certificates, broker::TlsServerOptions{protocols});
  tls_with_certificates_.emplace(loop_->events, certificates, broker::TlsServerOptions{protocols, [] { return true; }});
}

base::Result<void> Process::listen() {
  for (const auto& address : flags_.listen)
    if (auto done = listen_at(address, "listen", front_, tls_ ? &*tls_ : nullptr); !done) {
      if (flags_.needs_listen || done.error().code != Errc::in_use) return done;
      log_warn("the port {} is in use, so this gateway serves no routes. --listen names another port", address.port);
    }
  for (const auto& address : flags_.client_cert_listen)
    if (auto done = listen_at(address, "client-cert-listen", front_, &*tls_with_certificates_); !done) return done;
  for (const auto& address : flags_.otlp)
    if (auto done = listen_at(address, "otlp", otlp_front_, tls_ ? &*tls_ : nullptr); !done) return done;
  for (const auto& address : flags_.registry)
    if (auto done = listen_at(address, "registry", registry_front_, tls_ ? &*tls_ : nullptr); !done) return done;
  for (const auto& address : flags_.nats)
    if (auto done = listen_for_nats(address); !done) return done;
  for (const auto& address : flags_.admin_listen)
    if (auto done = listen_at(address, "admin-listen", admin_pages_, nullptr); !done) return done;
  flags_.options.seat = take_seat(flags_.options.listen.empty() ? "" : flags_.options.listen.front());
  return {};
}

base::Result<std::unique_ptr<broker::Listener>> Process::bind(const broker::HostPort& address, std::string_view label,
                                                              std::vector<std::string>* urls, const char* scheme) {
  auto listener = broker::listen_tcp(loop_->events, {.host = address.host,
                                                     .port = address.port,
                                                     .reuse_port = flags_.reuse_port && urls != nullptr,
                                                     .backlog = 4'096});
  if (!listener) return fail(fmt::format("--{}", label), listener.error());
  const std::string place =
      broker::host_port_text(address.host.empty() ? "0.0.0.0" : address.host, (*listener)->port());
  ready_line_ += fmt::format(" {}={}", label, place);
  log_info("--{} is at {}", label, place);
  if (urls != nullptr) urls->push_back(scheme + place);
  return std::move(*listener);
}

base::Result<void> Process::listen_at(const broker::HostPort& address, std::string_view label, web::Handler& handler,
                                      broker::TlsServer* tls) {
  const bool is_for_callers = &handler != &admin_pages_;
  auto& urls = &handler == &otlp_front_       ? flags_.options.otlp_listen
               : &handler == &registry_front_ ? flags_.options.registry.listen
                                              : flags_.options.listen;
  auto listener = bind(address, label, is_for_callers ? &urls : nullptr, tls != nullptr ? "https://" : "http://");
  if (!listener) return fail(listener.error());
  if (is_for_callers)
    unopened_.push_back({std::move(*listener), beginning_of(tls), &handler});
  else
    admin_server_.listen(std::move(*listener));
  return {};
}

base::Result<void> Process::listen_for_nats(const broker::HostPort& address) {
  NatsOptions& options = flags_.options.nats;
  options.connections = flags_.max_connections;
  options.newcomers_of_a_site = flags_.max_address_connections;
  auto listener = bind(address, "nats", &options.listen, tls_ ? "tls://" : "nats://");
  if (!listener) return fail(listener.error());
  nats_ports_.push_back(
      {{(*listener)->host(), (*listener)->port(), beginning_of(tls_ ? &*tls_ : nullptr)}, std::move(*listener)});
  return {};
}

void Process::open_ports() {
  for (auto& [listener, begin_tls, handler] : std::exchange(unopened_, {}))
    server_.listen(std::move(listener), std::move(begin_tls), handler);
  for (NatsPort& port : nats_ports_)
    if (port.listener && !std::exchange(port.is_open, true))
      port.listener->start([this, &port](web::StreamPtr stream) {
        if (front_.gateway) front_.gateway->serve_nats(std::move(stream), port);
      });
}

base::Result<void> Process::run() {
  loop_->events.call_after(std::chrono::seconds(5), [this] { open_ports(); });
  std::vector<std::pair<Client*, const char*>> jobs = {{&clients_.control, "control"},
                                                       {&clients_.publishing, "publishing"},
                                                       {&clients_.reading, "reading"},
                                                       {&clients_.logs, "logs"}};
  if (!flags_.registry.empty()) jobs.emplace_back(&clients_.images, "images");
  if (!flags_.nats.empty()) jobs.emplace_back(&clients_.nats, "nats");
  begin_alerts();
  missing_clients_ = static_cast<int>(jobs.size());
  for (const auto& [client, job] : jobs) connect(*client, job);
  broker::tell_service_manager("READY=1");  // it may wait for its broker for longer than a start may take
  loop_->events.run();
  server_.close();
  admin_server_.close();
  if (front_.gateway) keep_usage(flags_.cache_dir, front_.gateway->unstored_usage());
  front_.gateway.reset();
  alerter_.reset();
  for (const auto& job : jobs) job.first->close(Millis(500));
  loop_->events.close();
  return outcome_;
}

void Process::begin_alerts() {
  if (flags_.alerts.receivers.empty()) return;
  flags_.options.alerts_id = fmt::format("{:016x}", front_.random.next());
  alerter_ =
      alerts::Alerter::make(flags_.alerts, flags_.options, {inside_, *outside_, front_.random, loop_}, problems_);
}

void Process::connect(Client& into, const std::string& job) {
  const auto on_outcome = [this, &into, job](const Result<Client>& made) {
    if (alerter_ && &into == &clients_.control) alerter_->connect(made);
    if (made) {
      into = *made;
      return on_connected();
    }
    // A gateway that ended here could tell nobody of its refused login.
    const bool reports_login = alerter_ && made.error().code == ErrorCode::unauthenticated;
    if (!is_outage(made.error()) && !reports_login) return give_up("--broker: " + made.error().text());
    open_ports();
    no_broker_.raise({"broker_away", "the gateway waits for its broker: " + made.error().message,
                      "Start the broker, or check --broker"});
    loop_->events.call_after(reports_login ? kAskAgainAfter : Millis(500), [this, &into, job] { connect(into, job); });
  };
  ClientOptions options{.brokers = flags_.brokers,
                        .name = flags_.options.names.set + "-" + job,
                        .reconnect_most = Millis(1'000),
                        .wait_for_broker = no_broker_.is_raised(),
                        .cache_dir = flags_.cache_dir};
  // The gateway reports most failures as its problems. But only the library knows why it turns a broker down,
  // and that a renewal is late.
  options.log = [job](LogLevel level, std::string_view line) {
    if (level == LogLevel::error && line.find("cluster id") != std::string_view::npos)
      return log_error("{}: {}. If it is a new installation, restart the gateway", job, line);
    if (level != LogLevel::debug && line.find(" of the mesh") != std::string_view::npos) return log_warn("{}", line);
    log_debug("{}: {}", job, line);
  };
  sluice_detail::connect(std::move(options), sluice_detail::BrokersAre::chosen)
      .then([loop = loop_, on_outcome](Result<Client> made) {
        loop->post([on_outcome, made = std::move(made)] { on_outcome(made); });
      });
}

void Process::on_connected() {
  if (--missing_clients_ > 0 || state_ != State::serving) return;
  no_broker_.clear();
  publish_kept_usage(flags_.cache_dir, clients_.logs, flags_.options.names.usage_topic());
  const auto say_ready = [this] {
    open_ports();
    std::puts(ready_line_.c_str());
    std::fflush(stdout);
  };
  front_.gateway = Gateway::make(flags_.options, {inside_, *outside_, front_.random, loop_}, clients_, problems_,
                                 server_, {say_ready, [this](std::string why) { give_up(std::move(why)); }});
}

void Process::give_up(std::string why) {
  outcome_ = fail(Errc::config, std::move(why));
  loop_->events.stop();
}

void Process::report(std::vector<Problem> problems) {
  loop_->post([this, problems = std::move(problems)] {
    while (certificate_problems_.size() < problems.size()) certificate_problems_.emplace_back(problems_);
    for (std::size_t nth = 0; nth < problems.size(); ++nth)
      problems[nth].code.empty() ? certificate_problems_[nth].clear() : certificate_problems_[nth].raise(problems[nth]);
  });
}

void Process::stop(bool now) {
  loop_->post([this, now] {
    if (!front_.gateway || state_ == State::finishing) return loop_->events.stop();
    if (state_ != State::serving) return enter(State::winding_down, {});
    broker::tell_service_manager("STOPPING=1");
    front_.gateway->drain();
    if (now) flags_.stop_timeout = std::min(flags_.stop_timeout, Millis(2'000));
    enter(State::draining, now ? Millis(0) : flags_.stop_delay);
  });
}

void Process::repeat_stop() {
  loop_->post([this] {
    if (state_ == State::draining)
      state_ends_ = std::min<SteadyTime>(state_ends_, loop_->events.steady() + Flags().stop_delay);
  });
}

void Process::enter(State state, Nanos longest) {
  state_ = state;
  state_ends_ = loop_->events.steady() + longest;
  next_step_.set({});
}

void Process::step_towards_end() {
  Gateway& gateway = *front_.gateway;
  const bool is_over = loop_->events.steady() >= state_ends_;
  const std::size_t connections = server_.connections() + gateway.nats_connections();
  next_step_.set(Millis(20));
  if (state_ == State::draining && is_over) {
    unopened_.clear();
    for (NatsPort& port : nats_ports_) port.listener.reset();
    server_.wind_down();
    // A thousand clients a second are no burden for the other gateways.
    gateway.end_streams(std::min<Nanos>(flags_.stop_timeout * 3 / 4, Millis(2'000 + server_.connections())));
    gateway.end_nats_connections(flags_.stop_timeout / 2);
    enter(State::winding_down, flags_.stop_timeout);
  } else if (state_ == State::winding_down && (is_over || (connections == 0 && !gateway.is_posting()))) {
    server_.close();
    gateway.finish();
    enter(State::finishing, with_patience(std::chrono::seconds(2)));
  } else if (state_ == State::finishing && (is_over || gateway.is_settled())) {
    if (!gateway.is_settled()) log_warn("the broker has not taken the last records or outcomes of jobs");
    loop_->events.stop();
  }
}

void Process::Front::serve(web::Exchange& exchange) {
  gateway ? gateway->serve(exchange) : refuse_as_starting(exchange, random);
}

void Process::Front::refuse(web::Exchange& exchange, int status, std::string_view why) {
  gateway ? gateway->refuse(exchange, status, why) : refuse_as_starting(exchange, random);
}

void Process::SideFront::serve(web::Exchange& exchange) {
  if (front.gateway && front.gateway->is_ready()) return (*front.gateway.*serves)(exchange);
  refuse(exchange, 503, "The gateway waits for its broker. Try again.");
}

void Process::SideFront::refuse(web::Exchange& exchange, int status, std::string_view why) {
  refuses(exchange, {status, {}, why});
}

void Process::AdminPages::serve(web::Exchange& exchange) {
  const web::Head& request = exchange.request();
  const auto& gateway = process.front_.gateway;
  if (request.method != "GET" && request.method != "HEAD") return exchange.reply(405, {{"Allow", "GET, HEAD"}}, {});
  if (request.path() == "/metrics")
    return exchange.reply(200, {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}},
                          metrics_page(gateway ? gateway->figures() : Figures(),
                                       process.alerter_ ? process.alerter_->counts() : alerts::Counts()));
  if (request.path() != "/livez" && request.path() != "/readyz")
    return refuse(exchange, 404, "this port serves /metrics, /livez and /readyz");
  if (request.path() == "/readyz" && process.state_ != State::serving)
    return refuse(exchange, 503, "the gateway stops");
  if (request.path() == "/readyz" && !(gateway && gateway->is_ready()))
    return refuse(exchange, 503, "the gateway has not read its routes; its log says why");
  exchange.reply(200, {{"Content-Type", "text/plain"}}, "ok\n");
}

void Process::AdminPages::refuse(web::Exchange& exchange, int status, std::string_view why) {
  exchange.reply(status, {{"Content-Type", "text/plain"}}, std::string(why) + "\n");
}

}  // namespace sluice::gateway
