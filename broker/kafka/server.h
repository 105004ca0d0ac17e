// A shard's Kafka listener: its connections, and the things that they share (memory, fetch sessions, counters).
// Invariants: unused fetch sessions expire even when no connection is left. Thread safety:
// the shard's thread. Owner: broker/app. The BrokerApi, the Clock and the Random outlive it.
#pragma once

#include <memory>

#include "broker/api/broker_api.h"
#include "broker/connection/connection_limit.h"
#include "broker/connection/connection_server.h"
#include "broker/connection/login_review.h"
#include "broker/kafka/session.h"
#include "broker/kafka/settings.h"
#include "protocol/base/clock.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class KafkaServer {
 public:
  /// `limit` is that of the node; nullptr: this server has its own.
  KafkaServer(BrokerApi& broker, Clock& clock, Random& random, KafkaSettings settings = {},
              std::shared_ptr<ConnectionLimit> limit = nullptr);
  ~KafkaServer();
  KafkaServer(const KafkaServer&) = delete;
  KafkaServer& operator=(const KafkaServer&) = delete;

  /// Sets where long requests are answered, for connections that come from
  /// now on. Without this call they are answered here, each in one turn.
  void set_long_requests(LongRequests& requests) {
    long_requests_ = &requests;
    fetch_sessions_->limit_session(kShortList);
  }
  void listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls = nullptr) {
    connections_.listen(std::move(listener), std::move(tls));
  }
  void accept(std::unique_ptr<Stream> stream) { connections_.accept(std::move(stream)); }
  void drain(Nanos limit, UniqueFunction<void()> done) { connections_.drain(limit, std::move(done)); }

  /// Calls KafkaSession::tell_growth(). Returns whether there was a connection.
  bool tell_growth();
  /// A journal waits for buffers that replies may hold. Copies
  /// the output that clients have not taken out of these buffers.
  void own_output();

  const ConnectionServer& connections() const { return connections_; }
  std::size_t session_count() const { return connections_.size(); }
  const ConnectionMemory& memory() const { return *memory_; }
  /// For the shard's other listeners, whose memory counts in the
  /// same bounds. After the end of this server nobody is woken.
  const std::shared_ptr<ConnectionMemory>& shared_memory() const { return memory_; }
  const FetchSessions& fetch_sessions() const { return *fetch_sessions_; }
  const KafkaStats& stats() const { return *stats_; }
  /// Calls `visit(const KafkaSession&)` for each session, for tests and descriptions.
  template <class Visit>
  void for_each_session(Visit&& visit) const {
    for (const auto& connection : connections_.snapshot()) visit(static_cast<const KafkaSession&>(*connection));
  }

 private:
  void wake_waiting();

  BrokerApi& broker_;
  Clock& clock_;
  const KafkaSettings settings_;
  const std::shared_ptr<ConnectionMemory> memory_;
  const std::shared_ptr<FetchSessions> fetch_sessions_;
  const std::shared_ptr<KafkaStats> stats_ = std::make_shared<KafkaStats>();
  LongRequests* long_requests_ = nullptr;
  Clock::TimerId wake_timer_ = 0;
  ConnectionServer connections_;
  LoginReview<KafkaSession> logins_{broker_.access(), connections_, clock_};
};

}  // namespace sluice::broker
