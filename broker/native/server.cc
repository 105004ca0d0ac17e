#include "broker/native/server.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace sluice::broker {
namespace {
constexpr std::size_t kToldAtOnce = 64;  ///< sessions that are told of a new layout in one turn
}

NativeServer::NativeServer(BrokerApi& broker, Clock& clock, std::shared_ptr<ConnectionMemory> memory,
                           NativeSettings settings, std::shared_ptr<ConnectionLimit> limit)
    : context_(std::make_shared<NativeContext>(broker, clock, settings, std::move(memory))),
      publish_window_(settings.most_publish_window_bytes),
      connections_(
          {.what = "native",
           .limit = limit ? std::move(limit) : std::make_shared<ConnectionLimit>(settings.max_connections),
           .sweep_interval = settings.sweep_interval,
           .pressed_sweep_interval = settings.pressed_sweep_interval},
          clock, context_->stats, [this](std::unique_ptr<Stream> stream, UniqueFunction<void(Connection&)> closed) {
            spread_publish_windows(connections_.size() + 1);
            return std::make_shared<NativeSession>(std::move(stream), context_, publish_window_,
                                                   [this, closed = std::move(closed)](Connection& connection) mutable {
                                                     closed(connection);
                                                     spread_publish_windows(connections_.size());
                                                   });
          }) {
  context_->layout_watched = [this] { watch_layout(); };
  context_->memory->also_when_pressed([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) connections_.memory_pressed(context_->memory);
  });
}

void NativeServer::await_cluster() {
  awaits_cluster_ = true;
  watch_layout();
}

void NativeServer::send_clients_away() {
  for (const auto& connection : connections_.snapshot()) static_cast<NativeSession&>(*connection).send_away();
}

void NativeServer::watch_layout() {
  if (std::exchange(watching_, true)) return;
  context_->broker.next_layout_change([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) layout_changed();
  });
}

void NativeServer::layout_changed() {
  watching_ = false;
  // Clients learn a new node's address when it has finished joining.
  const bool grew = awaits_cluster_ && context_->broker.cluster(nullptr).nodes().size() > 1;
  if (grew) awaits_cluster_ = false;
  if (grew) tells_all_ = true;
  to_tell_layout_.clear();
  for (const auto& connection : connections_.snapshot())
    if (tells_all_ || static_cast<NativeSession&>(*connection).watches_layout()) to_tell_layout_.push_back(connection);
  std::ranges::reverse(to_tell_layout_);
  if (!to_tell_layout_.empty() || awaits_cluster_) watch_layout();
  if (!telling_layout_) tell_layout();
}

/// Tells some sessions at a time, because each costs a write and there may be thousands.
void NativeServer::tell_layout() {
  const std::uint64_t revision = context_->broker.layout_revision();
  for (std::size_t left = kToldAtOnce; left > 0 && !to_tell_layout_.empty(); --left) {
    const auto connection = to_tell_layout_.back().lock();
    to_tell_layout_.pop_back();
    if (connection) static_cast<NativeSession&>(*connection).layout_changed(revision);
  }
  telling_layout_ = !to_tell_layout_.empty();
  if (!telling_layout_) return void(tells_all_ = false);
  context_->clock.call_after(Nanos(0), [this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) tell_layout();
  });
}

void NativeServer::own_output() {
  for_each_session([](NativeSession& session) { session.own_output(); });
}

/// The window is a power of two, so that it seldom changes.
std::size_t NativeServer::publish_window(std::size_t connections) const {
  const NativeSettings& settings = context_->settings;
  const std::size_t share = settings.publish_memory / std::max<std::size_t>(connections, 1);
  return std::clamp(std::bit_floor(std::max<std::size_t>(share, 1)), settings.least_publish_window_bytes,
                    settings.most_publish_window_bytes);
}

void NativeServer::spread_publish_windows(std::size_t connections) {
  const std::size_t window = publish_window(connections);
  if (std::exchange(publish_window_, window) == window) return;
  for_each_session([window](NativeSession& session) { session.set_publish_window(window); });
}

}  // namespace sluice::broker
