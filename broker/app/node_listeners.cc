// Node, its addresses: it opens its listeners, tells the cluster where it is, and begins to serve.
#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <tuple>

#include "broker/app/issuer_documents.h"
#include "broker/app/node_thread.h"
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

Result<Node::Endpoint> Node::open_endpoint(std::string_view setting, std::string_view flag, const std::string& listen,
                                           std::unique_ptr<Listener> Thread::* at) {
  auto address = parse_host_port(setting, listen);
  if (!address) return fail(address.error());
  auto addresses = await_addresses(setting, address->first, resolve_to_listen, pause_);
  if (!addresses) return fail(addresses.error());
  TcpListenOptions options{.host = address->first,
                           .port = address->second,
                           .addresses = std::move(*addresses),
                           .reuse_port = threads_.size() > 1};
  // After a restart all clients come at once, and wait here for their turn to log in.
  options.backlog = std::max(options.backlog, static_cast<int>(settings_.kafka_max_connections));
  // The first listener picks the port, and the others share it.
  for (auto& thread : threads_) {
    std::promise<Result<void>> done;
    thread->loop.post([&] {
      if (options.reuse_port && thread == threads_.front() && options.port != 0) {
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

Result<void> Node::open_listeners() {
  auto kafka = open_endpoint("kafka.listen", "--kafka-listen", settings_.kafka_listen, &Thread::listener);
  if (!kafka) return fail(kafka.error());
  kafka_ = std::move(*kafka);
  const std::string address = native_listen_address(settings_);
  if (address.empty()) return {};
  auto native = open_endpoint("native.listen", "--native-listen", address, &Thread::native_listener);
  if (!native && native.error().code == Errc::in_use && address != settings_.native_listen) {
    // Nobody asked for this port, so the broker serves even if another program has it.
    log_warn("{}: a free port is taken instead", native.error().message);
    native =
        open_endpoint("native.listen", "--native-listen", host_port_text(kafka_.host, 0), &Thread::native_listener);
  }
  if (!native) return fail(native.error());
  native_ = std::move(*native);
  return {};
}

Result<std::string> Node::open_single(Thread& thread, std::string_view setting, std::string_view flag,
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
  on_thread(thread, [&](Thread&) {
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

Result<std::string> Node::open_dns(const std::string& listen) {
  constexpr int kMostTries = 20;
  auto address = parse_host_port("dns.listen", listen);
  if (!address) return fail(address.error());
  auto addresses = await_addresses("dns.listen", address->first, resolve_to_listen, pause_);
  if (!addresses) return fail(addresses.error());
  const auto open = [&](Thread& thread) -> Result<std::string> {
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
  on_thread(*platform_, [&](Thread& thread) {
    opened = open(thread);
    // A port that is free for TCP may be in use for UDP.
    for (int nth = 1; !opened && address->second == 0 && nth < kMostTries; ++nth) opened = open(thread);
  });
  if (!opened) return cannot_listen("dns.listen", "--dns-listen", opened.error());
  return opened;
}

Result<std::string> Node::open_usual(const std::string& setting, const std::string& address,
                                     const std::function<Result<std::string>(const std::string&)>& open) {
  if (address.empty()) return {};
  auto opened = open(address);
  if (opened || address == setting) return opened;
  // Nobody asked for this port, so the broker serves even if Consul or another broker has it.
  const auto other = open("127.0.0.1:0");
  log_warn("{}: {}", opened.error().message, other ? *other + " is taken instead" : "it is not served");
  return other.value_or("");
}

Result<void> Node::open_platform() {
  auto http = open_usual(settings_.http_listen, http_listen_address(settings_), [this](const std::string& address) {
    return open_single(*platform_, "http.listen", "--http-listen", address, kHttpBacklog);
  });
  if (!http) return fail(http.error());
  http_address_ = std::move(*http);
  auto dns = open_usual(settings_.dns_listen, dns_listen_address(settings_),
                        [this](const std::string& address) { return open_dns(address); });
  if (!dns) return fail(dns.error());
  dns_address_ = std::move(*dns);
  return {};
}

Result<void> Node::open_metrics() {
  if (settings_.metrics_listen.empty()) return {};
  auto opened =
      open_single(*long_requests_, "metrics.listen", "--metrics-listen", settings_.metrics_listen, kMetricsBacklog);
  if (!opened) return fail(opened.error());
  on_thread(*long_requests_, [&](Thread& thread) {
    thread.operators = make_operator_server(thread);
    thread.operators->health().watch_platform(
        [&here = thread.loop, &there = platform_->loop](UniqueFunction<void(bool)> answer) {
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

std::unique_ptr<OperatorServer> Node::make_operator_server(Thread& here) {
  std::vector<Health::AskShard> shards;
  shards.reserve(threads_.size());
  for (auto& thread : threads_)
    shards.emplace_back([&here = here.loop, &shard = *thread](UniqueFunction<void(bool)> answer) {
      shard.loop.post([&here, &shard, answer = std::move(answer)]() mutable {
        here.post([answer = std::move(answer), led = shard.unit && shard.unit->ready()]() mutable { answer(led); });
      });
    });
  Thread& first = *threads_.front();
  return std::make_unique<OperatorServer>(here.loop, std::move(shards), first.loop,
                                          [&first](const HttpRequest& request, UniqueFunction<void(HttpReply)> done) {
                                            if (!first.metrics) return done(http_error(503, "the broker ends"));
                                            first.metrics->get(request, std::move(done));
                                          });
}

Result<std::pair<std::string, int>> Node::advertised(std::string_view setting, const std::string& advertise,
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

void Node::open_admin_socket(Thread& thread) {
  auto listener = listen_unix(thread.loop, settings_.data_dir, "admin.sock");
  if (listener) return thread.unit->native().listen_for_owner(std::move(*listener));
  log_warn("{}; the node serves without its admin socket", listener.error().message);
}

Result<NodeInfo> Node::describe_self() const {
  NodeInfo self;
  self.id = identity_.node;
  self.name = settings_.node_name;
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
  if (key_.key.empty()) return self;
  return describe_peer(self).map([&] { return self; });
}

Result<void> Node::announce() {
  if (!serving_)
    wait_for_every_shard([](Thread& thread, std::function<void()> done) { thread.when_ready = std::move(done); });
  const auto self = describe_self();
  if (!self) return fail(self.error());
  std::promise<Result<void>> done;
  Thread& controller = *threads_[0];  // group 0 is pinned to shard 0
  controller.loop.post(
      [&] { controller.unit->announce_node(*self, [&](Result<void> result) { done.set_value(std::move(result)); }); });
  return done.get_future().get();
}

Result<void> Node::serve() {
  // Clients of every shard must see the node's new address and the
  // current leaders, so all shards learn them before any shard listens.
  wait_for_every_shard(
      [](Thread& thread, std::function<void()> told) { thread.unit->when_all_were_told(std::move(told)); });
  std::string host;
  on_thread(*threads_.front(), [&](Thread& thread) {
    host = thread.unit->services().cluster().node_rows().at(identity_.node).kafka_host;
  });
  access_->set_token_issuer(token_issuer(settings_, http_address_, host));
  if (auto settled = settle_posture(); !settled) return settled;
  // The platform's thread was told, too. Clients would believe a view that is not complete.
  on_thread(*platform_, [](Thread& thread) {
    if (thread.listener) thread.platform->http().server().listen(std::move(thread.listener), thread.tls);
    if (thread.dns_listener) thread.platform->dns().listen(std::move(thread.dns_listener));
    for (auto& socket : std::exchange(thread.dns_sockets, {})) thread.platform->dns().listen(std::move(socket));
    thread.platform->services().access().key_fetcher().begin(fetch_documents_on(thread.loop));
    thread.platform->begin();
  });
  return on_every_shard([&](Thread& thread) -> Result<void> {
    thread.unit->set_platform_addresses(http_address_, dns_address_);
    thread.unit->kafka().listen(std::move(thread.listener), thread.tls);
    if (thread.native_listener) thread.unit->native().listen(std::move(thread.native_listener), thread.tls);
    if (&thread == threads_.front().get() && !identity_.in_cluster()) open_admin_socket(thread);
    if (&thread == threads_.front().get() && !metrics_address_.empty() && !thread.metrics)
      thread.metrics = std::make_unique<MetricsPage>(*thread.unit, thread.loop);
    return {};
  });
}

}  // namespace sluice::broker
