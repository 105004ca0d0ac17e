#include "broker/kafka/server.h"

#include <utility>

namespace sluice::broker {

KafkaServer::KafkaServer(BrokerApi& broker, Clock& clock, Random& random, KafkaSettings settings,
                         std::shared_ptr<ConnectionLimit> limit)
    : broker_(broker),
      clock_(clock),
      settings_(settings),
      memory_(std::make_shared<ConnectionMemory>(
          settings.max_requests_memory, settings.max_replies_memory,
          ConnectionMemory::Events{[this] { wake_waiting(); }, [this] { connections_.memory_pressed(memory_); }})),
      fetch_sessions_(std::make_shared<FetchSessions>(random, settings.fetch_sessions)),
      connections_({.what = "Kafka",
                    .limit = limit ? std::move(limit) : std::make_shared<ConnectionLimit>(settings.max_connections),
                    .sweep_interval = settings.sweep_interval,
                    .pressed_sweep_interval = settings.pressed_sweep_interval},
                   clock, *stats_, [this](std::unique_ptr<Stream> stream, UniqueFunction<void(Connection&)> closed) {
                     return std::make_shared<KafkaSession>(std::move(stream),
                                                           std::make_shared<const CallContext>(CallContext{
                                                               broker_, clock_, settings_, memory_, fetch_sessions_,
                                                               stats_, fetch_sessions_->connect(), long_requests_}),
                                                           std::move(closed));
                   }) {
  connections_.set_sweep_hook([this] {
    fetch_sessions_->expire(clock_.steady());
    return fetch_sessions_->session_count() > 0;
  });
}

KafkaServer::~KafkaServer() {
  memory_->end();  // requests under way may outlive this server
  clock_.cancel(wake_timer_);
}

bool KafkaServer::tell_growth() {
  const auto connections = connections_.snapshot();
  for (const auto& connection : connections) static_cast<KafkaSession&>(*connection).tell_growth();
  return !connections.empty();
}

void KafkaServer::own_output() {
  for (const auto& connection : connections_.snapshot()) connection->own_output();
}

void KafkaServer::wake_waiting() {
  if (wake_timer_ != 0) return;
  wake_timer_ = clock_.call_after(Nanos(0), [this] {
    wake_timer_ = 0;
    memory_->wake(clock_.steady());
  });
}

}  // namespace sluice::broker
