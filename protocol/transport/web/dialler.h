// Makes one connection to a server. It looks the name up, checks all addresses, tries them in turn, and begins TLS.
//
// Invariants: it connects only to an address that it has checked. Its destruction gives the attempt up.
// Thread safety: the loop's thread. Owner: a Call.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/deadline.h"
#include "protocol/base/lifetime.h"
#include "protocol/transport/web/head.h"
#include "protocol/transport/web/ip_address.h"
#include "protocol/transport/web/network.h"

namespace sluice::web {

/// A Pool shares connections only between calls with equal origins.
struct Origin {
  std::string host;  ///< a name or an address
  int port = 0;
  std::shared_ptr<const broker::TlsClient> tls = {};  ///< null: plaintext
  std::string server_name = {};                       ///< the name that its certificate must have; empty: `host`
  friend auto operator<=>(const Origin&, const Origin&) = default;
};

struct DialOptions {
  /// Gets each address of a host. One error refuses the host.
  std::function<Result<void>(const Origin&, const IpAddress&)> check = {};
  Nanos timeout = std::chrono::seconds(5);  ///< for one address, and again for the handshake
};

class Dialler {
 public:
  /// `done` is not called inside this call, and may destroy the dialler. `options` outlive it.
  /// Errors: not_found (the name has no address), timed_out, and those of `check` and of the network.
  Dialler(Network& network, const DialOptions& options, Origin origin, Network::Connected done);
  ~Dialler() { give_up(); }

 private:
  void look_up();
  void on_addresses(std::vector<std::string> addresses);
  /// `why` is the outcome if no address is left.
  void try_next(Error why);
  void on_connected(Result<StreamPtr> stream);
  void give_up();
  void finish(Result<StreamPtr> stream);

  Network& network_;
  const DialOptions& options_;
  const Origin origin_;
  Network::Connected done_;
  std::vector<std::string> addresses_;
  std::size_t tried_ = 0;
  Network::GiveUp give_up_;
  Deadline start_, deadline_;
  Lifetime attempt_;
};

}  // namespace sluice::web
