// One set of gateways as the broker has it: its routes, its webhooks and its own topics.
// Invariant: a write names the revision that was read, so it never undoes another's change. Owner: `sluice gateway`.
#pragma once

#include <sluice/auth.h>
#include <sluice/config.h>

#include <functional>
#include <map>

#include "client/cli/base/session.h"
#include "protocol/gateway/names.h"
#include "protocol/gateway/route_map.h"
#include "protocol/gateway/webhook.h"

namespace sluice::cli {

template <class Definition>
struct Stored {
  ConfigEntry entry;
  base::Result<Definition> value;
};
using StoredRoute = Stored<gateway::Route>;
using StoredWebhook = Stored<gateway::Webhook>;
/// By their names, which may be any text.
using StoredRoutes = std::map<std::string, StoredRoute>;
using StoredWebhooks = std::map<std::string, StoredWebhook>;

struct GatewaySet {
  const Session& session;
  Client client;
  gateway::Names names;
  std::chrono::milliseconds timeout = session.timeout();

  Admin admin() const { return client.admin(); }
  Result<StoredRoutes> routes() const;
  Result<StoredWebhooks> webhooks() const;
  /// The revision of a new key is 0. No value removes the key. Returns the new revision.
  Result<std::uint64_t> write(const ConfigEntry& old, std::optional<std::string> value,
                              ConfigWriteOptions options) const;
  /// Reads a topic with one partition to its present end, or until `take` returns false. A missing topic has no records.
  Result<void> read_topic(const std::string& topic, Position from,
                          const std::function<bool(const Record&)>& take) const;
  /// Returns `sluice gateway VERB NAME --name SET` in backquotes.
  std::string command(std::string_view verb, std::string_view name = {}) const;
};

gateway::RouteClaims claims_of(const StoredRoutes& routes);

/// The places that routes claim. A route with an error blocks its path for all methods.
class ClaimedPlaces {
 public:
  explicit ClaimedPlaces(const StoredRoutes& routes) : claims_(claims_of(routes)) {}
  ClaimedPlaces(const ClaimedPlaces&) = delete;
  ClaimedPlaces& operator=(const ClaimedPlaces&) = delete;
  /// The name of another route that claims some of the same requests.
  std::optional<std::string> rival_of(const std::string& name, const gateway::Route& route) const;

 private:
  const gateway::RouteClaims claims_;
  const gateway::RouteMap map_{claims_};
};

}  // namespace sluice::cli
