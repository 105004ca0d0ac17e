// One thread of a Node, and everything that lives on it. The units and `disk` are made and destroyed on that thread.
#pragma once

#include <functional>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "broker/app/shard_unit.h"
#include "broker/app/shared_ca.h"
#include "broker/app/thread_turn.h"
#include "broker/http/metrics_page.h"
#include "broker/http/operator_server.h"
#include "broker/peer/peer_port.h"
#include "broker/shard/thread_mail.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {

struct NodeThread {
  explicit NodeThread(ShardId shard_id, EventLoopOptions options) : id(shard_id), loop(options), spin(options.spin) {}

  ShardId id;
  EventLoop loop;
  const Nanos spin;
  std::shared_ptr<TlsServer> tls;  ///< for all listeners of this thread; null: the node has no TLS
  SeededRandom random{os_seed()};
  std::unique_ptr<storage::Disk> disk;
  std::unique_ptr<ShardUnit> unit;
  std::unique_ptr<LongRequestUnit> long_requests;  ///< instead of `unit`, on the thread of long requests
  std::unique_ptr<PlatformUnit> platform;          ///< instead of `unit`, on the platform's thread
  ThreadMail mail{[this] { loop.wake(); }};
  std::unique_ptr<Listener> listener;   ///< for Kafka's clients; on the platform's thread for HTTP
  std::unique_ptr<PeerPort> peer_port;  ///< on the first shard of a member
  std::unique_ptr<SharedCa> shared_ca;  ///< the same
  std::unique_ptr<Listener> native_listener;
  std::unique_ptr<Listener> dns_listener;  ///< with the next, on the platform's thread
  std::vector<std::unique_ptr<DatagramSocket>> dns_sockets;
  std::unique_ptr<MetricsPage> metrics;       ///< on the first shard, once it serves
  std::unique_ptr<OperatorServer> operators;  ///< on the thread of long requests, with `metrics.listen`
  std::function<void()> when_ready;
  std::thread thread;

  bool turn() {
    const bool worked = turn_thread(loop, mail, unit ? &unit->shard() : nullptr, spin);
    if (when_ready && unit && unit->ready()) std::exchange(when_ready, nullptr)();
    return worked;
  }
};

}  // namespace sluice::broker
