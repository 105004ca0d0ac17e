#include "broker/dns/server.h"

#include <algorithm>

namespace sluice::broker {
namespace {
constexpr std::size_t kLengthBytes = 2, kMostQueryBytes = 4096;
}

DnsServer::~DnsServer() {
  while (!clients_.empty()) end(clients_.begin());
}

void DnsServer::listen(std::unique_ptr<DatagramSocket> socket) {
  sockets_.emplace_back(std::move(socket))->start([this](ByteSpan message, DatagramSocket::Reply reply) {
    responder_.answer(message, DnsResponder::Transport::udp, std::move(reply));
  });
}

void DnsServer::listen(std::unique_ptr<Listener> listener) {
  listener_ = std::move(listener);
  listener_->start([this](std::unique_ptr<Stream> stream) {
    if (clients_.size() == kMostConnections) end(clients_.begin());
    clients_.push_back({std::vector<std::byte>(kLengthBytes + kMostQueryBytes), 0, 0, std::move(stream)});
    await_query(std::prev(clients_.end()));
  });
}

void DnsServer::await_query(Place client) {
  if (client->timer != 0) clock_.cancel(client->timer);
  client->timer = clock_.call_after(kIdleLimit, [this, client] { end(client); });
  serve(client);
}

void DnsServer::serve(Place client) {
  std::vector<std::byte>& buffer = client->buffer;
  const std::size_t size = client->filled < kLengthBytes ? 0 : load_be<std::uint16_t>(buffer.data());
  if (size > kMostQueryBytes) return end(client);
  if (client->filled < kLengthBytes + size)
    return client->stream->read_some(std::span(buffer).subspan(client->filled),
                                     [this, client](const Result<std::size_t>& got) {
                                       if (!got || *got == 0) return end(client);
                                       client->filled += *got;
                                       serve(client);
                                     });
  responder_.answer(ByteSpan(buffer).subspan(kLengthBytes, size), DnsResponder::Transport::tcp,
                    [this, client, size, alive = std::weak_ptr(client->alive)](std::vector<std::byte> answer) {
                      if (!alive.expired()) send(client, kLengthBytes + size, std::move(answer));
                    });
}

void DnsServer::send(Place client, std::size_t query_bytes, std::vector<std::byte> answer) {
  if (answer.empty()) return end(client);
  std::shift_left(client->buffer.begin(), client->buffer.end(), static_cast<std::ptrdiff_t>(query_bytes));
  client->filled -= query_bytes;
  answer.insert(answer.begin(), {static_cast<std::byte>(answer.size() >> 8), static_cast<std::byte>(answer.size())});
  client->stream->write({SharedBytes::take(std::move(answer))},
                        [this, client](const Result<void>& written) { written ? await_query(client) : end(client); });
}

void DnsServer::end(Place client) {
  clock_.cancel(client->timer);
  client->stream->close();
  clients_.erase(client);
}

}  // namespace sluice::broker
