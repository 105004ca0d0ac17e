#include "client/testing/simulated_node.h"

#include <future>

#include "protocol/transport/net/tcp.h"

namespace sluice {
namespace {

constexpr std::size_t kMessagesATurn = 1024;
constexpr std::uint64_t kMostProducers = 100'000;
constexpr char kLoopback[] = "127.0.0.1";

/// The disk completes every operation in the next turn of the loop.
sim::SimDiskOptions at_once() { return {.read_latency = {}, .write_latency = {}, .sync_latency = {}}; }

}  // namespace

/// The parts of the node that stop() or crash() destroys, and start() makes again.
struct SimulatedNode::Life {
  Life(sim::SimStore& store, Random& random) : disk(store, loop, random, at_once()) {}

  broker::EventLoop loop{{.spin = Nanos(0)}};
  broker::ThreadMailbox mailbox{[this] { loop.wake(); }};  ///< from the node to itself
  sim::SimDisk disk;
  std::unique_ptr<broker::ShardUnit> unit;
  std::unique_ptr<broker::PlatformServer> platform;
  std::unique_ptr<broker::HealthChecks> checks;
  std::unique_ptr<broker::HostResolver> resolver;
  std::unique_ptr<broker::Listener> native, kafka, http;
  UniqueFunction<void()> when_ready;
  UniqueFunction<void(base::Result<void>)> waiting;  ///< called when the start or the end has completed
  void settle(base::Result<void> outcome) {
    if (waiting) std::exchange(waiting, nullptr)(std::move(outcome));
  }

  bool failed = false;  ///< a real process would have exited
  bool turn() {
    if (failed) return false;
    bool worked = mailbox.drain(kMessagesATurn) > 0;
    worked |= unit->turn();
    worked |= mailbox.deliver();
    if (when_ready && unit->ready()) std::exchange(when_ready, nullptr)();
    return worked;
  }
};

SimulatedNode::SimulatedNode(broker::Settings settings, std::uint64_t seed)
    : settings_(std::move(settings)), store_(seed), random_(seed + 1), identity_(broker::new_identity(random_, 1)) {}

SimulatedNode::~SimulatedNode() { crash(); }

std::optional<base::Error> SimulatedNode::fatal() const {
  const std::lock_guard lock(mutex_);
  return fatal_;
}

/// Runs `work` on the node's thread, and waits for it.
void SimulatedNode::run(UniqueFunction<void()> work) {
  std::promise<void> done;
  life_->loop.post([&] {
    work();
    done.set_value();
  });
  done.get_future().get();
}

base::Result<void> SimulatedNode::start() {
  if (life_) return {};
  {
    const std::lock_guard lock(mutex_);
    fatal_.reset();
  }
  life_ = std::make_unique<Life>(store_, random_);
  thread_ = std::thread([this] { life_->loop.run(); });
  base::Result<void> started;
  run([&] { started = open(); });
  if (started) started = announce();
  if (!started) crash();
  return started;
}

/// Recovers the node, or makes a new one. Runs on its thread.
base::Result<void> SimulatedNode::open() {
  Life& life = *life_;
  for (auto [listener, port] : {std::pair(&life.native, &native_port_), std::pair(&life.kafka, &kafka_port_),
                                std::pair(&life.http, &http_port_)}) {
    auto opened = broker::listen_tcp(life.loop, {.host = kLoopback, .port = *port, .reuse_port = false});
    if (!opened) return fail(opened.error());
    *listener = std::move(*opened);
    *port = (*listener)->port();
  }
  broker::UnitSeams seams{life.disk,
                          life.loop,
                          random_,
                          broker::make_producer_budget(kMostProducers),
                          [&loop = life.loop] { loop.wake(); },
                          [this](const base::Error& error) {
                            {
                              const std::lock_guard lock(mutex_);
                              if (!fatal_) fatal_ = error;
                            }
                            life_->failed = true;
                            life_->settle(fail(error));
                          }};
  life.unit = std::make_unique<broker::ShardUnit>(settings_, identity_, ShardId(0), std::move(seams));
  life.unit->connect({life.unit.get()}, {&life.mailbox});
  if (!formatted_) {
    if (auto formatted = life.unit->format(); !formatted) return formatted;
    formatted_ = true;
  }
  if (auto recovered = life.unit->recover(); !recovered) return recovered;
  life.loop.set_turn_hook([&life] { return life.turn(); });
  return {};
}

/// Waits until the node's groups have leaders, announces its address, and serves.
base::Result<void> SimulatedNode::announce() {
  std::promise<base::Result<void>> done;
  run([&] {
    life_->waiting = [&done](base::Result<void> outcome) { done.set_value(std::move(outcome)); };
    life_->when_ready = [this] {
      broker::NodeInfo self;
      self.id = identity_.node;
      self.kafka_host = self.native_host = kLoopback;
      self.kafka_port = kafka_port_;
      self.native_port = native_port_;
      life_->unit->announce_node(self, [this](base::Result<void> announced) {
        life_->unit->when_all_were_told(
            [this, announced = std::move(announced)]() mutable { life_->settle(std::move(announced)); });
      });
    };
  });
  if (auto announced = done.get_future().get(); !announced) return announced;
  run([&] {
    broker::ShardServices& services = life_->unit->services();
    const broker::DiscoveryOptions discovery = broker::discovery_options(settings_);
    life_->resolver = broker::make_host_resolver(life_->loop);
    services.registry().configure(discovery, *life_->resolver);
    life_->platform = std::make_unique<broker::PlatformServer>(services.gate(), services.views(), life_->loop, random_,
                                                               broker::host_names(settings_),
                                                               broker::platform_http_settings(), discovery);
    life_->platform->server().listen(std::move(life_->http));
    life_->unit->set_platform_addresses(std::string(kLoopback) + ":" + std::to_string(http_port_), "");
    life_->checks = std::make_unique<broker::HealthChecks>(life_->loop, broker::dial_on(life_->loop));
    services.registry().begin(*life_->checks);
    life_->unit->kafka().listen(std::move(life_->kafka));
    life_->unit->native().listen(std::move(life_->native));
  });
  return {};
}

void SimulatedNode::stop() {
  if (!life_) return;
  if (fatal()) return crash();
  std::promise<void> drained;
  run([&] {
    life_->waiting = [&drained](const base::Result<void>&) { drained.set_value(); };
    life_->unit->drain_requests([this] { life_->unit->drain_storage([this] { life_->settle({}); }); });
  });
  drained.get_future().get();
  end();
}

void SimulatedNode::crash() {
  if (!life_) return;
  run([this] { store_.crash(random_); });
  end();
}

void SimulatedNode::end() {
  run([&life = *life_] {
    life.loop.set_turn_hook({});
    life.native.reset();
    life.kafka.reset();
    life.http.reset();
    life.platform.reset();
    life.checks.reset();
    life.resolver.reset();
    life.unit.reset();
  });
  life_->loop.stop();
  thread_.join();
  life_.reset();
}

sim::SimDiskCounters SimulatedNode::disk_counters() {
  sim::SimDiskCounters counters;
  if (!life_) return store_.counters();
  run([&] { counters = store_.counters(); });
  return counters;
}

}  // namespace sluice
