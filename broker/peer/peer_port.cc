#include "broker/peer/peer_port.h"

#include <array>
#include <map>
#include <utility>

#include "protocol/transport/net/name_cache.h"
#include "protocol/transport/net/resolve.h"

namespace sluice::broker {

namespace {

constexpr std::string_view kPeerSign = "SLUICE";
constexpr std::size_t kMostArrivals = 64;
constexpr Nanos kSignWithin = std::chrono::seconds(1);

using Dialled = UniqueFunction<void(Result<std::unique_ptr<Stream>>)>;

struct PeerAttempt {
  Dialled done;
  UniqueFunction<void()> give_up = {};
  std::unique_ptr<Stream> stream = {};
};

}  // namespace

struct PeerPort::Arrival {
  std::unique_ptr<Stream> stream;
  std::array<std::byte, kPeerSign.size() + 2> sign = {};
  std::size_t size = 0;
  Clock::TimerId timer = 0;
};

PeerPort::PeerPort(EventLoop& loop, std::unique_ptr<Listener> listener, Route route)
    : loop_(loop), route_(std::move(route)), listener_(std::move(listener)) {
  listener_->start([this](std::unique_ptr<Stream> stream) {
    if (arrivals_.size() >= kMostArrivals) drop(arrivals_.begin());
    const auto arrival = arrivals_.insert(arrivals_.end(), {std::move(stream)});
    arrival->timer = loop_.call_after(kSignWithin, [this, arrival] { arrivals_.erase(arrival); });
    read(arrival);
  });
}

PeerPort::~PeerPort() {
  while (!arrivals_.empty()) drop(arrivals_.begin());
}

void PeerPort::drop(std::list<Arrival>::iterator arrival) {
  loop_.cancel(arrival->timer);
  arrivals_.erase(arrival);
}

void PeerPort::read(std::list<Arrival>::iterator arrival) {
  arrival->stream->read_some(std::span(arrival->sign).subspan(arrival->size),
                             [this, arrival](const Result<std::size_t>& size) {
                               if (size.value_or(0) == 0) return drop(arrival);
                               const auto& sign = arrival->sign;
                               arrival->size += *size;
                               if (arrival->size < sign.size()) return read(arrival);
                               const ShardId shard(std::to_integer<std::uint32_t>(sign[kPeerSign.size()]) << 8 |
                                                   std::to_integer<std::uint32_t>(sign.back()));
                               if (as_text(ByteSpan(sign)).starts_with(kPeerSign))
                                 route_(shard, detach_tcp(*arrival->stream));
                               drop(arrival);
                             });
}

std::unique_ptr<Stream> open_peer_socket(EventLoop& loop, const TlsKey& key, LooseSocket socket) {
  std::unique_ptr<Stream> stream = attach_tcp(loop, std::move(socket));
  if (!stream) return nullptr;
  keep_tcp_prompt(*stream);
  return key.secure(loop, std::move(stream), TlsKey::Side::accepts);
}

DialPeer dial_peers(EventLoop& loop, std::shared_ptr<const TlsKey> key) {
  const auto names = std::make_shared<NameCache>(loop, system_look_up(loop), NameCache::kForNodes);
  const auto turns = std::make_shared<std::map<std::string, std::size_t>>();
  return [&loop, key = std::move(key), names, turns](const std::string& host, int port, ShardId shard,
                                                     Dialled done) -> UniqueFunction<void()> {
    // Only the returned function holds the attempt, so the callbacks end with it.
    const auto attempt = std::make_shared<PeerAttempt>(std::move(done));
    const std::weak_ptr weak = attempt;
    const auto end = [weak](Result<std::unique_ptr<Stream>> outcome) {
      if (const auto open = weak.lock(); open && open->done) std::exchange(open->done, nullptr)(std::move(outcome));
    };
    const auto connected = [&loop, key, weak, end, shard](Result<std::unique_ptr<Stream>> stream) {
      const auto open = weak.lock();
      if (!open || !stream) return end(std::move(stream));
      keep_tcp_prompt(**stream);
      open->stream = std::move(*stream);
      const std::string sign =
          std::string(kPeerSign) + static_cast<char>(shard.value >> 8) + static_cast<char>(shard.value);
      open->stream->write({SharedBytes::copy_of(as_bytes(sign))}, [&loop, key, weak, end](const Result<void>& written) {
        if (!written) return end(fail(written.error()));
        end(key->secure(loop, std::move(weak.lock()->stream), TlsKey::Side::dials));
      });
    };
    const auto found = [&loop, weak, end, connected, port, turn = (*turns)[host]++](const NameCache::Addresses& all) {
      const auto open = weak.lock();
      if (!open || !open->done) return;
      if (!all) return loop.defer([end, why = all.error()] { end(fail(why)); });
      open->give_up = connect_tcp(loop, (*all)[turn % all->size()], port, connected);
    };
    is_numeric_host(host) ? found(std::vector{host}) : names->resolve(host, found);
    return [attempt] {
      attempt->done = nullptr;
      attempt->stream.reset();
      if (attempt->give_up) attempt->give_up();
    };
  };
}

}  // namespace sluice::broker
