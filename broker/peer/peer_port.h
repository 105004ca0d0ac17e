// The real connections between nodes. A node has one port for all its shards. The dialling side first sends:
//
//   "SLUICE" | shard (16 bits, big-endian)
//
// The socket then moves to that shard's thread, and both sides speak TLS with the cluster's key.
#pragma once

#include <list>
#include <memory>

#include "broker/peer/links.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/net/tls.h"

namespace sluice::broker {

/// Thread safety: the loop's thread.
class PeerPort {
 public:
  /// `route` takes the socket to the shard, which calls open_peer_socket() with it.
  using Route = UniqueFunction<void(ShardId, LooseSocket)>;
  PeerPort(EventLoop& loop, std::unique_ptr<Listener> listener, Route route);
  ~PeerPort();
  PeerPort(const PeerPort&) = delete;
  PeerPort& operator=(const PeerPort&) = delete;

 private:
  struct Arrival;
  void read(std::list<Arrival>::iterator arrival);
  void drop(std::list<Arrival>::iterator arrival);

  EventLoop& loop_;
  Route route_;
  std::list<Arrival> arrivals_;  ///< the oldest first
  const std::unique_ptr<Listener> listener_;
};

/// Returns nullptr if the socket can't be used.
std::unique_ptr<Stream> open_peer_socket(EventLoop& loop, const TlsKey& key, LooseSocket socket);

/// The addresses of a host take turns.
DialPeer dial_peers(EventLoop& loop, std::shared_ptr<const TlsKey> key);

}  // namespace sluice::broker
