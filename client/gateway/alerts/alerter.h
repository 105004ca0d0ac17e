// Runs the rounds of alerts: it asks the broker, asks the other gateways, and posts to each receiver.
//
// Invariants: it needs no write to the broker, and runs before the gateway has a connection. A slow receiver delays no
// other one. Thread safety: the loop's thread. Owner: the program, if it has `--alert`.
#pragma once

#include <memory>

#include "client/gateway/alerts/settings.h"
#include "client/gateway/base/context.h"

namespace sluice::gateway::alerts {

struct Counts {
  struct Posts {
    std::uint64_t delivered = 0, failed = 0;
  };
  std::size_t open = 0;
  std::uint64_t rounds = 0;
  std::map<std::string, Posts> receivers = {};  ///< by name
};

class Alerter {
 public:
  static std::unique_ptr<Alerter> make(const Settings& settings, Options options, Seams seams, Problems& problems);
  virtual ~Alerter() = default;

  /// Takes the outcome of each attempt to connect, up to the first success.
  virtual void connect(const Result<Client>& client) = 0;
  virtual Counts counts() const = 0;
};

}  // namespace sluice::gateway::alerts
