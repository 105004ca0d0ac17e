#include "broker/connection/connection_server.h"

#include <fmt/format.h>

#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {

ConnectionServer::ConnectionServer(Options options, Clock& clock, ConnectionStats& stats, Make make)
    : options_(std::move(options)),
      clock_(clock),
      stats_(stats),
      make_(std::move(make)),
      logins_(clock, options_.limit, [this](bool paused) {
        for (const auto& listener : listeners_) listener->pause(paused);
      }) {}

ConnectionServer::~ConnectionServer() {
  drained_ = nullptr;
  listeners_.clear();
  owner_listener_.reset();
  for (const auto& connection : snapshot()) connection->close();
  clock_.cancel(sweep_timer_);
  clock_.cancel(pressed_timer_);
  clock_.cancel(drain_timer_);
}

void ConnectionServer::listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls) {
  Listener& started = *listeners_.emplace_back(std::move(listener));
  started.start([this, tls = std::move(tls)](std::unique_ptr<Stream> stream) { accept(std::move(stream), tls); });
  if (logins_.paused()) started.pause(true);
}

void ConnectionServer::listen_for_owner(std::unique_ptr<Listener> listener) {
  owner_listener_ = std::move(listener);
  owner_listener_->start([this](std::unique_ptr<Stream> stream) { accept(std::move(stream)); });
}

void ConnectionServer::accept(std::unique_ptr<Stream> stream, std::shared_ptr<TlsServer> tls) {
  if (draining_) return;
  const bool owner = stream->owner();
  if (!owner && !options_.limit->enter()) return refuse(*stream);
  auto connection = make_(std::move(stream), [this](Connection& closed) { forget(closed); });
  ++stats_.connections_opened;
  place_.emplace(connection.get(), connections_.insert(connections_.end(), connection));
  if (sweep_timer_ == 0) sweep_timer_ = clock_.call_after(options_.sweep_interval, [this] { sweep(); });
  connection->start(std::move(tls), owner ? nullptr : &logins_);
}

void ConnectionServer::refuse(Stream& stream) {
  ++stats_.connections_refused;
  if (const auto left_out = refusal_lines_.take(clock_.steady()))
    log_warn("refusing the {} connection of {}: {} are open, as many as kafka.max_connections allows{}", options_.what,
             stream.peer(), options_.limit->max(),
             *left_out == 0 ? "" : fmt::format(" (and {} more that are not logged)", *left_out));
  stream.close();
}

void ConnectionServer::forget(Connection& connection) {
  if (!connection.owner()) options_.limit->leave();
  const auto place = place_.extract(&connection);
  connections_.erase(place.mapped());  // the caller holds it until this call has returned
  if (draining_ && connections_.empty()) finish_drain();
}

void ConnectionServer::sweep() {
  sweep_timer_ = 0;
  for (const auto& connection : snapshot()) connection->check_deadlines();
  const bool more = sweep_hook_ && sweep_hook_();
  if (more || !connections_.empty()) sweep_timer_ = clock_.call_after(options_.sweep_interval, [this] { sweep(); });
}

void ConnectionServer::memory_pressed(const std::shared_ptr<ConnectionMemory>& memory) {
  if (pressed_timer_ != 0) return;
  pressed_timer_ = clock_.call_after(options_.pressed_sweep_interval, [this, memory] {
    pressed_timer_ = 0;
    if (!memory->anybody_waits()) return;
    for (const auto& connection : snapshot()) connection->check_deadlines();
    if (memory->anybody_waits()) memory_pressed(memory);
  });
}

void ConnectionServer::drain(Nanos limit, UniqueFunction<void()> done) {
  CHECK(!draining_, "a server is drained once");
  draining_ = true;
  drained_ = std::move(done);
  listeners_.clear();
  owner_listener_.reset();
  if (connections_.empty()) return finish_drain();
  drain_timer_ = clock_.call_after(limit, [this] {
    log_info("{} {} connections still have work under way: closing them", connections_.size(), options_.what);
    for (const auto& connection : snapshot()) connection->close();
  });
  for (const auto& connection : snapshot()) connection->drain();
}

void ConnectionServer::finish_drain() {
  if (!drained_) return;
  clock_.cancel(drain_timer_);
  drain_timer_ = clock_.call_after(Nanos(0), std::exchange(drained_, nullptr));
}

}  // namespace sluice::broker
