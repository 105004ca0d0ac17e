#include "broker/app/node_listeners.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <tuple>

#include "broker/app/issuer_documents.h"
#include "broker/app/node_thread.h"
#include "broker/app/refusing_listener.h"
#include "protocol/base/log.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/net/resolve.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/net/unix_socket.h"

namespace sluice::broker {
namespace {

constexpr int kMetricsBacklog = 64, kHttpBacklog = 4096;

/// Adds advice if the error has a likely remedy.
tl::unexpected<Error> cannot_listen(std::string_view setting, std::string_view flag, Error error) {
  if (error.code == Errc::in_use) error.message += fmt::format("; choose another with {}, or stop who has it", flag);
  return fail(setting, std::move(error));
}

}  // namespace

Result<NodeListeners::Endpoint> NodeListeners::open_endpoint(std::string_view setting, std::string_view flag,
                                                             const std::string& listen,
                                                             std::unique_ptr<Listener> NodeThread::* at) {
  auto address = parse_host_port(setting, listen);
  if (!address) return fail(address.error());
  auto addresses = await_addresses(setting, address->first, resolve_to_listen, pause_);
  if (!addresses) return fail(addresses.error());
  TcpListenOptions options{.host = address->first,
                           .port = address->second,
                           .addresses = std::move(*addresses),
                           .reuse_port = threads_.shards.size() > 1};
  // After a restart all clients come at once, and wait here for their turn to log in.
  options.backlog = std::max(options.backlog, static_cast<int>(settings_.kafka_max_connections));
  // The first listener picks the port, and the others share it.
  for (auto& thread : threads_.shards) {
    std::promise<Result<void>> done;
    thread->loop.post([&] {
      if (options.reuse_port && thread == threads_.shards.front() && options.port != 0) {
        // Another sluiced could share a shared port, too. Clients would then reach one broker or the other at random.
        TcpListenOptions alone = options;
        alone.reuse_port = false;
        if (auto probe = listen_tcp(thread->loop, alone); !probe)
          return done.set_value(cannot_listen(setting, flag, std::move(probe.error())));
      }
      auto listener = listen_tcp(thread->loop, options);
      if (!listener) return done.set_value(cannot_listen(setting, flag, std::move(listener.error())));
      (*thread).*at = std::move(*listener);
      done.set_value({});
    });
    if (auto opened = done.get_future().get(); !opened) return fail(opened.error());
    options.port = ((*thread).*at)->port();
  }
  Endpoint endpoint{address->first, options.port, {}};
  endpoint.address = host_port_text(endpoint.host.empty() ? "0.0.0.0" : endpoint.host, endpoint.port);
  return endpoint;
}

Result<void> NodeListeners::open_clients() {
  auto kafka = open_endpoint("kafka.listen", "--kafka-listen", settings_.kafka_listen, &NodeThread::listener);
  if (!kafka) return fail(kafka.error());
  kafka_ = std::move(*kafka);
  const std::string address = native_listen_address(settings_);
  if (address.empty()) return {};
  auto native = open_endpoint("native.listen", "--native-listen", address, &NodeThread::native_listener);
  if (!native && native.error().code == Errc::in_use && address != settings_.native_listen) {
    // Nobody asked for this port, so the broker serves even if another program has it.
    log_warn("{}: a free port is taken instead", native.error().message);
    native =
        open_endpoint("native.listen", "--native-listen", host_port_text(kafka_.host, 0), &NodeThread::native_listener);
  }
  if (!native) return fail(native.error());
  native_ = std::move(*native);
  return {};
}

Result<std::string> NodeListeners::open_single(NodeThread& thread, std::string_view setting, std::string_view flag,
                                               const std::string& listen, int backlog) {
  auto address = parse_host_port(setting, listen);
  if (!address) return fail(address.error());
  auto addresses = await_addresses(setting, address->first, resolve_to_listen, pause_);
  if (!addresses) return fail(addresses.error());
  const TcpListenOptions options{.host = address->first,
                                 .port = address->second,
                                 .addresses = std::move(*addresses),
                                 .reuse_port = false,
                                 .backlog = backlog};
  Result<std::string> opened;
  on_thread(thread, [&](NodeThread&) {
    auto listener = listen_tcp(thread.loop, options);
    if (!listener) {
      opened = cannot_listen(setting, flag, std::move(listener.error()));
      return;
    }
    thread.listener = std::move(*listener);
    opened = host_port_text(options.host.empty() ? "0.0.0.0" : options.host, thread.listener->port());
  });
  return opened;
}

Result<std::string> NodeListeners::open_dns(const std::string& listen) {
  constexpr int kMostTries = 20;
  auto address = parse_host_port("dns.listen", listen);
  if (!address) return fail(address.error());
  auto addresses = await_addresses("dns.listen", address->first, resolve_to_listen, pause_);
  if (!addresses) return fail(addresses.error());
  const auto open = [&](NodeThread& thread) -> Result<std::string> {
    auto listener = listen_tcp(
        thread.loop, {.host = address->first, .port = address->second, .addresses = *addresses, .reuse_port = false});
    if (!listener) return fail(listener.error());
    std::vector<std::unique_ptr<DatagramSocket>> sockets;
    for (const std::string& one : *addresses) {
      auto socket = listen_udp(thread.loop, one, (*listener)->port());
      if (!socket) return fail(socket.error());
      sockets.push_back(std::move(*socket));
    }
    thread.dns_sockets = std::move(sockets);
    thread.dns_listener = std::move(*listener);
    return host_port_text(thread.dns_listener->host(), thread.dns_listener->port());
  };
  Result<std::string> opened;
  on_thread(*threads_.platform, [&](NodeThread& thread) {
    opened = open(thread);
    // A port that is free for TCP may be in use for UDP.
    for (int nth = 1; !opened && address->second == 0 && nth < kMostTries; ++nth) opened = open(thread);
  });
  if (!opened) return cannot_listen("dns.listen", "--dns-listen", opened.error());
  return opened;
}

Result<std::string> NodeListeners::open_usual(const std::string& setting, const std::string& address,
                                              const std::function<Result<std::string>(const std::string&)>& open) {
  if (address.empty()) return {};
  auto opened = open(address);
  if (opened || address == setting) return opened;
  // Nobody asked for this port, so the broker serves even if Consul or another broker has it.
  const auto other = open("127.0.0.1:0");
  log_warn("{}: {}", opened.error().message, other ? *other + " is taken instead" : "it is not served");
  return other.value_or("");
}

Result<void> NodeListeners::open_platform() {
  auto http = open_usual(settings_.http_listen, http_listen_address(settings_), [this](const std::string& address) {
    return open_single(*threads_.platform, "http.listen", "--http-listen", address, kHttpBacklog);
  });
  if (!http) return fail(http.error());
  http_address_ = std::move(*http);
  auto dns = open_usual(settings_.dns_listen, dns_listen_address(settings_),
                        [this](const std::string& address) { return open_dns(address); });
  if (!dns) return fail(dns.error());
  dns_address_ = std::move(*dns);
  return {};
}

Result<void> NodeListeners::open_metrics() {
  if (settings_.metrics_listen.empty()) return {};
  auto opened = open_single(*threads_.long_requests, "metrics.listen", "--metrics-listen", settings_.metrics_listen,
                            kMetricsBacklog);
  if (!opened) return fail(opened.error());
  on_thread(*threads_.long_requests, [&](NodeThread& thread) {
    thread.operators = make_operator_server(thread);
    thread.operators->health().watch_platform(
        [&here = thread.loop, &there = threads_.platform->loop](UniqueFunction<void(bool)> answer) {
          there.post([&here, answer = std::move(answer)]() mutable {
            here.post([answer = std::move(answer)]() mutable { answer(true); });
          });
        });
    thread.operators->listen(std::move(thread.listener), thread.tls);
  });
  metrics_address_ = std::move(*opened);
  log_info("http://{} answers: /livez, /readyz, and /metrics once the broker serves", metrics_address_);
  return {};
}

std::unique_ptr<OperatorServer> NodeListeners::make_operator_server(NodeThread& here) {
  std::vector<Health::AskShard> shards;
  shards.reserve(threads_.shards.size());
  for (auto& thread : threads_.shards)
    shards.emplace_back([&here = here.loop, &shard = *thread](UniqueFunction<void(bool)> answer) {
      shard.loop.post([&here, &shard, answer = std::move(answer)]() mutable {
        here.post([answer = std::move(answer), led = shard.unit && shard.unit->ready()]() mutable { answer(led); });
      });
    });
  NodeThread& first = *threads_.shards.front();
  return std::make_unique<OperatorServer>(here.loop, std::move(shards), first.loop,
                                          [&first](const HttpRequest& request, UniqueFunction<void(HttpReply)> done) {
                                            if (!first.metrics) return done(http_error(503, "the broker ends"));
                                            first.metrics->get(request, std::move(done));
                                          });
}

Result<std::pair<std::string, int>> NodeListeners::advertised(std::string_view setting, const std::string& advertise,
                                                              const Endpoint& endpoint) {
  if (!advertise.empty()) {
    const bool with_port = advertise.find(':') != std::string::npos;
    return parse_host_port(setting, with_port ? advertise : fmt::format("{}:{}", advertise, endpoint.port));
  }
  if (!endpoint.host.empty() && endpoint.host != "0.0.0.0" && endpoint.host != "::")
    return std::pair(endpoint.host, endpoint.port);
  log_warn(
      "clients are told to connect to localhost: those of other machines need {}, the name by which they reach this "
      "one",
      setting);
  return std::pair(std::string("localhost"), endpoint.port);
}

void NodeListeners::open_admin_socket(NodeThread& thread) {
  auto listener = listen_unix(thread.loop, settings_.data_dir, "admin.sock");
  if (listener) return thread.unit->native().listen_for_owner(std::move(*listener));
  log_warn("{}; the node serves without its admin socket", listener.error().message);
}

Result<void> NodeListeners::describe(NodeInfo& self) const {
  auto kafka = advertised("kafka.advertise", settings_.kafka_advertise, kafka_);
  if (!kafka) return fail(kafka.error());
  std::tie(self.kafka_host, self.kafka_port) = *kafka;
  if (native_.port != 0) {
    std::string advertise = settings_.native_advertise;
    if (advertise.empty() && !settings_.kafka_advertise.empty())
      advertise = host_port_text(self.kafka_host, native_.port);
    auto native = advertised("native.advertise", advertise, native_);
    if (!native) return fail(native.error());
    std::tie(self.native_host, self.native_port) = *native;
  }
  return {};
}

Result<void> NodeListeners::serve(bool with_admin_socket) {
  on_thread(*threads_.platform, [](NodeThread& thread) {
    if (thread.listener) thread.platform->http().server().listen(std::move(thread.listener), thread.tls);
    if (thread.dns_listener) thread.platform->dns().listen(std::move(thread.dns_listener));
    for (auto& socket : std::exchange(thread.dns_sockets, {})) thread.platform->dns().listen(std::move(socket));
    thread.platform->services().access().key_fetcher().begin(fetch_documents_on(thread.loop));
    thread.platform->begin();
  });
  return threads_.on_every_shard([&](NodeThread& thread) -> Result<void> {
    thread.unit->set_platform_addresses(http_address_, dns_address_);
    thread.unit->kafka().listen(std::move(thread.listener), thread.tls);
    if (thread.native_listener) thread.unit->native().listen(std::move(thread.native_listener), thread.tls);
    if (&thread == threads_.shards.front().get() && with_admin_socket) open_admin_socket(thread);
    if (&thread == threads_.shards.front().get() && !metrics_address_.empty() && !thread.metrics)
      thread.metrics = std::make_unique<MetricsPage>(*thread.unit, thread.loop);
    return {};
  });
}

void NodeListeners::refuse_clients() {
  const auto refuse = [](NodeThread& thread) {
    for (auto* const listener : {&thread.listener, &thread.native_listener, &thread.dns_listener})
      if (*listener) *listener = std::make_unique<RefusingListener>(std::move(*listener));
  };
  for (const auto& thread : threads_.shards) on_thread(*thread, refuse);
  on_thread(*threads_.platform, refuse);
}

Result<void> NodeListeners::check_reachable() const {
  const auto host = advertised("kafka.advertise", settings_.kafka_advertise, kafka_);
  if (!host) return fail(host.error());
  const bool by_default = settings_.kafka_advertise.empty() && (host->first == "127.0.0.1" || host->first == "::1");
  if (!resolve_to_connect(host->first))
    return fail(
        Errc::invalid_argument,
        fmt::format("this node is advertised as {}, and that name does not resolve. Correct kafka.advertise, or "
                    "add the name to /etc/hosts",
                    host->first));
  if (host->first != "localhost" && !by_default) return {};
  return fail(Errc::invalid_argument,
              fmt::format("this node is advertised as {}, so other machines can't reach it. Set kafka.listen to "
                          "0.0.0.0:9092 and kafka.advertise to this machine's name, and restart it. If all nodes run "
                          "on this machine, set only kafka.advertise to 127.0.0.1",
                          host->first));
}

Settings NodeListeners::next_settings() const {
  Settings next = settings_;
  const auto keep_port = [](std::string& setting, const std::string& address) {
    if (setting.ends_with(":0") || (setting == "auto" && !address.empty())) setting = address;
  };
  keep_port(next.kafka_listen, kafka_.address);
  keep_port(next.native_listen, native_.address);
  keep_port(next.metrics_listen, metrics_address_);
  keep_port(next.http_listen, http_address_);
  keep_port(next.dns_listen, dns_address_);
  return next;
}

}  // namespace sluice::broker
