#include "protocol/transport/web/server/server.h"

#include <ctime>

#include "protocol/transport/web/server/server_connection.h"

namespace sluice::web {

Server::Server(Clock& clock, ServerOptions options, Handler& handler)
    : clock_(clock),
      options_(std::move(options)),
      handler_(handler),
      burial_(clock, [this] { Connections().swap(closed_); }) {}

Server::~Server() { close(); }

void Server::listen(std::unique_ptr<broker::Listener> listener, BeginTls begin_tls, Handler* handler) {
  Port& port =
      ports_.emplace_back(Port{std::move(listener), std::move(begin_tls), handler != nullptr ? *handler : handler_});
  port.listener->start([this, &port](StreamPtr stream) { accept(std::move(stream), port); });
}

void Server::accept(StreamPtr stream, Port& port) {
  const IpAddress address = IpAddress::of_peer(stream->peer()).value_or(IpAddress());
  Peer peer{address, address.text(), is_within(address, options_.trusted_proxies)};
  if (!make_room(peer)) return;
  const auto place = idle_.emplace(idle_.end());
  *place = std::make_unique<ServerConnection>(*this, place, std::move(peer), std::move(stream), port);
}

bool Server::make_room(const Peer& peer) {
  const auto found = sites_.find(peer.address.site());
  const Site* const site = found == sites_.end() || peer.trusted ? nullptr : &found->second;
  const bool site_is_full = site != nullptr && site->idle.size() + site->busy.size() >= options_.most_of_a_site;
  if (!site_is_full && connections() < options_.most_connections) return true;
  ++shed_;
  if (site_is_full ? site->idle.empty() : idle_.empty()) return false;
  (site_is_full ? site->idle.front() : idle_.front().get())->close();
  return true;
}

void Server::wind_down() {
  winds_down_ = true;
  for (Port& port : ports_) port.listener.reset();
  for (const Connections* list : {&idle_, &busy_})
    for (const auto& connection : *list) connection->wind_down();
}

void Server::close() {
  for (Port& port : ports_) port.listener.reset();
  for (const Connections* list : {&idle_, &busy_})
    while (!list->empty()) list->front()->close();
  closed_.clear();
}

std::string_view Server::date() {
  const std::time_t seconds = clock_.wall().count() / 1000;
  if (std::exchange(date_seconds_, seconds) != seconds) {
    std::tm parts{};
    char text[32];
    date_.assign(text, std::strftime(text, sizeof text, "%a, %d %b %Y %H:%M:%S GMT", ::gmtime_r(&seconds, &parts)));
  }
  return date_;
}

}  // namespace sluice::web
