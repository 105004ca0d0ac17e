#include "protocol/transport/web/network.h"

#include "protocol/transport/net/tcp.h"
#include "protocol/transport/net/tls.h"

namespace sluice::web {

Clock& LoopNetwork::clock() { return loop_; }

Network::GiveUp LoopNetwork::dial(const std::string& address, int port, Connected done) {
  return broker::connect_tcp(loop_, address, port, std::move(done));
}

Network::GiveUp LoopNetwork::secure(const broker::TlsClient& tls, StreamPtr stream, const std::string& host,
                                    Connected done) {
  return tls.connect(loop_, std::move(stream), host, std::move(done));
}

}  // namespace sluice::web
