// A shard's native listener. Invariants: the windows that connections get for their publishing share one
// sum, and depend on the number of connections. The layout is watched only while a client watches it.
// Thread safety: the shard's thread. Owner: broker/app. The BrokerApi and the Clock outlive it.
#pragma once

#include <memory>

#include "broker/connection/connection_server.h"
#include "broker/connection/login_review.h"
#include "broker/native/session.h"

namespace sluice::broker {

class NativeServer {
 public:
  /// `memory` is shared with the shard's other listeners, and
  /// `limit` with all of the node; nullptr: this server has its own.
  NativeServer(BrokerApi& broker, Clock& clock, std::shared_ptr<ConnectionMemory> memory, NativeSettings settings = {},
               std::shared_ptr<ConnectionLimit> limit = nullptr);

  /// Sets where long questions are answered. Without this call they are answered here, each in one turn.
  void set_long_questions(LongQuestions& questions) { context_->long_questions = &questions; }
  void set_certificates(std::shared_ptr<CertificateSource> source) { context_->certificates = std::move(source); }
  void set_inspection(InspectionApi& inspection) { context_->inspection = &inspection; }
  void set_node_status(AskStatus ask) { context_->ask_node_status = std::move(ask); }
  void set_change_cluster(ChangeCluster change) { context_->change_cluster = std::move(change); }
  /// Tells all clients when a second node joins. Only a node with a peer port needs that.
  void await_cluster();
  /// Ends the connections in order, except those of the admin socket. The next WELCOME tells clients to avoid this node.
  void send_clients_away();
  void listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls = nullptr) {
    connections_.listen(std::move(listener), std::move(tls));
  }
  void listen_for_owner(std::unique_ptr<Listener> listener) { connections_.listen_for_owner(std::move(listener)); }
  void accept(std::unique_ptr<Stream> stream) { connections_.accept(std::move(stream)); }
  void drain(Nanos limit, UniqueFunction<void()> done) { connections_.drain(limit, std::move(done)); }

  /// A journal waits for buffers that output may hold. Copies the output out of these buffers.
  void own_output();

  const ConnectionServer& connections() const { return connections_; }
  std::size_t session_count() const { return connections_.size(); }
  const NativeStats& stats() const { return context_->stats; }
  /// Calls `visit(NativeSession&)` for each open session.
  template <class Visit>
  void for_each_session(Visit&& visit) const {
    for (const auto& connection : connections_.snapshot()) visit(static_cast<NativeSession&>(*connection));
  }

 private:
  void watch_layout();
  void layout_changed();
  void tell_layout();
  std::size_t publish_window(std::size_t connections) const;
  void spread_publish_windows(std::size_t connections);

  const std::shared_ptr<NativeContext> context_;
  bool watching_ = false, awaits_cluster_ = false;
  std::vector<std::weak_ptr<Connection>> to_tell_layout_;  ///< in reverse order: the last one is told first
  bool telling_layout_ = false, tells_all_ = false;
  std::size_t publish_window_ = 0;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
  ConnectionServer connections_;
  LoginReview<NativeSession> logins_{context_->broker.access(), connections_, context_->clock};
};

}  // namespace sluice::broker
