// The names of a set of gateways, and those of its keys, topics and queues. Pure. Owner: client/gateway.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocol/base/error.h"

namespace sluice::gateway {

inline constexpr std::string_view kDefaultName = "sluice-gateway";
inline constexpr std::size_t kMostRoutes = 5'000, kMostWebhooks = 1'000, kMostStreamedPartitions = 64;
/// The instance of a gateway that posts alerts has this key in its `meta`.
inline constexpr const char* kAlertsMeta = "alerts";

struct Names {
  std::string set{kDefaultName};  ///< also the service as which its gateways register

  std::string route_keys() const { return set + "/route/"; }
  std::string webhook_keys() const { return set + "/webhook/"; }
  std::string queue_of(const std::string& webhook) const { return set + ".webhook." + webhook; }
  std::string access_topic() const { return set + ".access"; }
  std::string bus_topic() const { return set + ".nats"; }
  std::string counts_topic() const { return set + ".counts"; }
  std::string figures_topic() const { return set + ".figures"; }
  std::string problems_topic() const { return set + ".problems"; }
  std::string usage_topic() const { return set + ".usage"; }
  /// The flags of `sluice auth allow` for all of these.
  std::string right() const { return "--gateway " + set; }
  /// The end of a command of `sluice gateway` that concerns this set.
  std::string flag() const { return set == kDefaultName ? "" : " --name " + set; }
};

/// Whether a set of gateways passes the messages of NATS' clients through this topic.
inline bool is_bus_topic(std::string_view name) { return name.starts_with(kDefaultName) && name.ends_with(".nats"); }
/// Whether the name belongs to the broker, to buckets, to telemetry or to gateways.
bool is_own_topic(std::string_view name);

// Errors: invalid_argument.
base::Result<void> check_set_name(std::string_view name);
/// `what` is "route" or "webhook".
base::Result<void> check_item_name(std::string_view what, std::string_view name);
/// `what` is "topic", "service" or "subject". It refuses patterns, and the names of the broker and of gateways.
base::Result<void> check_target_name(std::string_view what, std::string_view name);

/// Returns a user's text for a message: in quotes, short, and without control characters.
std::string quote(std::string_view text);

}  // namespace sluice::gateway
