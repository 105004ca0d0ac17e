// An instance of a service, and its row in the table `_discovery`. Pure.
//
//   instance/SERVICE/NODE/ID   an Instance as JSON (instance_json.h). SERVICE is in lower case
//   route/SERVICE              a Split as JSON
//   policy/SERVICE             a PolicyRow as JSON
//   node/NODE                  the address, checks and maintenance of a node, as an Instance of kEveryService
//   event/NUMBER               one of the latest events of Consul's API (events.h)
//
// NODE is the address that the registration came from. It keeps equal ids of different hosts apart.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::broker {

inline constexpr std::string_view kInstanceKeys = "instance/", kRouteKeys = "route/", kNodeKeys = "node/",
                                  kPolicyKeys = "policy/";
/// A node's row affects all services of its host. Only a rule for all services matches this name.
inline constexpr std::string_view kEveryService = ">";

/// Callers get only the instances that are `up`.
enum class InstanceState : std::uint8_t { starting, up, draining, suspect, down };
inline constexpr std::array<std::string_view, 5> kStateNames = {"starting", "up", "draining", "suspect", "down"};

/// A `manual` check keeps the status that its last registration gave it.
enum class CheckKind : std::uint8_t { connection, ttl, http, tcp, grpc, manual };
inline constexpr std::array<std::string_view, 6> kCheckKindNames = {"connection", "ttl",  "http",
                                                                    "tcp",        "grpc", "manual"};

/// A check is `starting` until its first result, and `suspect` while it is silent.
enum class CheckStatus : std::uint8_t { starting, passing, warning, suspect, critical };
inline constexpr std::array<std::string_view, 5> kStatusNames = {"starting", "passing", "warning", "suspect",
                                                                 "critical"};

constexpr std::string_view name_of(InstanceState state) { return kStateNames[static_cast<std::size_t>(state)]; }
constexpr std::string_view name_of(CheckKind kind) { return kCheckKindNames[static_cast<std::size_t>(kind)]; }
constexpr std::string_view name_of(CheckStatus status) { return kStatusNames[static_cast<std::size_t>(status)]; }
/// The node runs checks of these kinds itself.
constexpr bool is_probe(CheckKind kind) {
  return kind == CheckKind::http || kind == CheckKind::tcp || kind == CheckKind::grpc;
}
constexpr bool is_failing(CheckStatus status) { return status >= CheckStatus::suspect; }

struct InstanceEndpoint {
  std::string name, host;
  int port = 0;
  friend bool operator==(const InstanceEndpoint&, const InstanceEndpoint&) = default;
};

/// The request of a check that the node runs. A TCP check has only `address` and `port`. The `path` of a gRPC check
/// is a slash and the name of the service that it asks for.
struct Probe {
  std::string address = {};  ///< as the client names it, until place_instance() decides; a name is looked up
  int port = 0;
  Millis timeout = std::chrono::seconds(10);
  std::string method = "GET", path = "/", host = {}, body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string tls_name = {};  ///< that the server's certificate must have; empty: no TLS
  bool tls_skip_verify = false;
  bool follows_redirects = true;
  std::string loopback_of = {};  ///< the NODE whose loopback `address` is; empty: that of the instance
};

struct InstanceCheck {
  static constexpr Millis kUsualForget = std::chrono::hours(72), kLeastForget = std::chrono::minutes(1);
  static constexpr Millis kLeastPeriod{100}, kLongest = std::chrono::hours(24 * 365);

  std::string id = {}, name = {}, notes = {};
  CheckKind by = CheckKind::ttl;
  Millis period{0};              ///< the TTL, or the interval of a probe
  Millis forget = kUsualForget;  ///< the instance is removed when the check has failed for so long
  std::uint32_t failures = 1;    ///< of a probe: so many in a row make it critical
  Probe probe = {};
  CheckStatus status = CheckStatus::starting;
  bool separate = false;  ///< it outlasts a registration that does not name it

  /// Is the same for checks that differ only in their name, notes and measured status.
  std::size_t definition() const;
};
/// The check of an instance that lives as long as its client's connection.
InstanceCheck connection_check(CheckStatus status);

struct Instance {
  static constexpr std::size_t kMostEndpoints = 8, kMostTags = 1024, kMostChecks = 16, kMostNodeChecks = 64,
                               kMostTextBytes = 255;
  static constexpr std::uint32_t kMostWeight = 65'535;

  std::string service = {}, id = {}, node = {}, version = {};
  std::uint32_t weight = 1, warning_weight = 1;
  std::vector<std::string> tags = {};
  std::map<std::string, std::string> meta = {};
  std::vector<InstanceEndpoint> endpoints = {};
  std::vector<InstanceCheck> checks = {};
  std::optional<std::string> drain = {};  ///< the reason why it gets no calls; empty: it has drained itself
  bool external = false;                  ///< somebody else has registered it; `node` is its host, or a given name
  bool foreign_name = false;              ///< the first endpoint has the name of another machine than `node`
  std::vector<InstanceEndpoint> tagged_addresses = {};  ///< only Consul's clients read them; a host is any text
  bool tag_override = false;                            ///< only Consul's clients read it
  bool at_node_address = false;  ///< the host of the first endpoint follows the address of its node
  // These two are copies from the node's row, so that a reader needs only the rows of one service.
  bool node_drains = false;
  CheckStatus node_status = CheckStatus::passing;  ///< or warning, or critical

  InstanceState state() const;
  bool warns() const;
  bool is_node() const { return service == kEveryService; }
  /// Whether programs of level 1 would ignore the row, or misread it.
  bool needs_catalog() const;
  /// Copies the facts of its node's row; nullptr: there is none. Returns whether that changes something.
  bool follow(const Instance* of_node);
  /// Whether it came through Consul's API.
  bool is_of_consul() const;
  std::string key() const;
  /// The endpoint with this name, or the first one for an empty name. nullptr: there is none.
  const InstanceEndpoint* endpoint(std::string_view name = {}) const;
  /// Tags match in any letter case, as in DNS.
  bool has_tag(std::string_view tag) const;
};
using InstancePtr = std::shared_ptr<const Instance>;

/// The beginning of the keys of a service's instances.
std::string instance_keys(std::string_view service);
std::string route_key(std::string_view service);
std::string node_key(std::string_view node);
/// The parts of the key of an instance or a node. They are empty for other keys.
struct InstanceName {
  std::string_view service, node, id;
};
InstanceName instance_name(std::string_view key);
/// The id of a check whose client has named none: `service:ID`, or `service:ID:N` if there are several.
std::string usual_check_id(const Instance& instance, std::size_t nth);

/// The NODE of a registration from `address`. Loopback stands for the host under which this node is advertised.
/// Otherwise other machines would be sent to their own loopback.
std::string node_of(std::string_view address, std::string_view advertised_host);
/// Fills in what follows from the origin of a registration, and checks the rest. Errors: invalid_argument.
Result<void> complete_instance(Instance& instance, std::string_view address, std::string_view advertised_host);
/// The same for the endpoints and checks that an existing instance or a node is to get.
Result<void> complete_parts(Instance& parts);
/// Errors: invalid_argument.
Result<void> check_service_name(std::string_view name);
Result<void> check_instance_version(std::string_view version);
Result<void> check_node_name(std::string_view name);
Result<void> check_count_of_checks(const Instance& instance);

}  // namespace sluice::broker
