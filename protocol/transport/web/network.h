// The seam between HTTP's client and its machine. LoopNetwork is the real one, and the client's simulator has another.
// Thread safety: the loop's thread. A Network outlives its users. Owner: protocol/transport/web.
#pragma once

#include <memory>
#include <string>

#include "protocol/transport/net/host_resolver.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {
class TlsClient;
}

namespace sluice::web {

using StreamPtr = std::unique_ptr<broker::Stream>;

class Network {
 public:
  using Connected = UniqueFunction<void(base::Result<StreamPtr>)>;
  /// Gives an attempt up. It may be empty.
  using GiveUp = UniqueFunction<void()>;

  virtual ~Network() = default;
  virtual Clock& clock() = 0;
  virtual broker::HostResolver& resolver() = 0;
  /// As broker::connect_tcp().
  virtual GiveUp dial(const std::string& address, int port, Connected done) = 0;
  /// As broker::TlsClient::connect().
  virtual GiveUp secure(const broker::TlsClient& tls, StreamPtr stream, const std::string& host, Connected done) = 0;
};

/// Each one has its own threads for look-ups. They run only during a look-up.
class LoopNetwork final : public Network {
 public:
  explicit LoopNetwork(broker::EventLoop& loop) : loop_(loop), resolver_(broker::make_host_resolver(loop)) {}
  Clock& clock() override;
  broker::HostResolver& resolver() override { return *resolver_; }
  GiveUp dial(const std::string& address, int port, Connected done) override;
  GiveUp secure(const broker::TlsClient& tls, StreamPtr stream, const std::string& host, Connected done) override;

 private:
  broker::EventLoop& loop_;
  const std::unique_ptr<broker::HostResolver> resolver_;
};

}  // namespace sluice::web
