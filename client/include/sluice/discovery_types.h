// The classes behind sluice/discovery.h. They have a namespace of their own, because many programs have their own
// `Service` and say `using namespace sluice`. Only programs that include sluice/discovery.h get the names in `sluice`.
#pragma once

#include <sluice/pending.h>

#include <chrono>
#include <map>
#include <vector>

/// The classes of discovery. sluice/discovery.h makes them `sluice::Service` and so on.
namespace sluice_discovery {

using sluice::Callback, sluice::Error, sluice::Pending, sluice::Result;

/// Only instances that are `up` get calls.
enum class InstanceState : std::uint8_t {
  starting,  ///< it has not said that it is up, or a check has not passed yet
  up,
  draining,  ///< it finishes its work
  suspect,   ///< it has fallen silent
  down,      ///< its connection has ended, or a check fails
};
/// The state's name in the enumeration above.
std::string_view state_name(InstanceState state);

/// An address at which an instance takes calls.
struct Endpoint {
  std::string name = {};
  std::string host = {};
  int port = 0;
};

/// One of the things that decide an instance's state.
struct InstanceCheck {
  std::string id = {};
  std::string by = {};                    ///< connection, ttl, http or tcp
  std::string status = {};                ///< starting, passing, warning, suspect or critical
  std::string target = {};                ///< the address and the path that the broker asks
  std::chrono::milliseconds interval{0};  ///< between these questions; release 0.3 does not report it
};

/// A running copy of a service.
struct Instance {
  std::string key = {};  ///< names it in the calls of Admin
  std::string service = {}, id = {};
  std::string node = {};  ///< the address that has registered it
  std::string version = {};
  InstanceState state = InstanceState::starting;
  std::uint32_t weight = 1;
  std::vector<std::string> tags = {};
  std::map<std::string, std::string> meta = {};
  std::vector<Endpoint> endpoints = {};
  std::vector<InstanceCheck> checks = {};
  std::string drain_reason = {};  ///< of a drain by somebody else
  std::int64_t changed_ms = 0;    ///< the time of its last change, ms since 1970
  bool external = false;          ///< somebody else has registered it; release 0.3 does not report it
};

/// An instance has come, changed or gone.
struct InstanceChange {
  std::optional<Instance> before = {}, after = {};
};

/// A share of a service's calls. An instance belongs to the first part that has its version.
struct RoutePart {
  std::string versions = {};  ///< a range: `1.4.2`, `1.5.*`, `*` or `>=1.4 <2`
  std::uint32_t weight = 0;
};

/// The state that `sluice rollout` keeps beside a split. The broker reports `rollout_abandoned` if nobody writes it for
/// three minutes.
struct RolloutState {
  std::string version = {};            ///< one version, and no range
  std::uint32_t percent = 0;           ///< of the calls that the version gets; 0 = before the first step
  std::uint64_t run = 0;               ///< random; it names the process that does the work
  std::uint64_t beat = 0;              ///< grows with each write
  std::vector<RoutePart> before = {};  ///< the split at the start; empty = there was none
};

/// A change of a service's split, for Admin::write_route().
struct RouteWrite {
  std::vector<RoutePart> split = {};                    ///< as in Admin::set_route()
  std::optional<RolloutState> rollout = {};             ///< needs a split; nothing = a rollout ends
  std::optional<std::uint64_t> expected_revision = {};  ///< 0 = the service must have no split; nothing = any
  std::string comment = {};
};

/// The name of the endpoint at which an instance speaks the mesh's mutual TLS.
inline constexpr char kMeshEndpoint[] = "mesh";

/// Whether the callers of a service must use the mesh.
enum class MeshPolicy : std::uint8_t {
  unset,  ///< as `on` while all instances that are up have a `mesh` endpoint, and otherwise as `off`
  on,     ///< they call only `mesh` endpoints, with TLS
  off,    ///< they call the other endpoints in plaintext
};

/// The way in which agents and gateways call a service. A stored policy that can't be read counts as `on`.
struct ServicePolicy {
  MeshPolicy mesh = MeshPolicy::unset;
  std::chrono::milliseconds deadline{0};  ///< of a call, up to 24 hours; 0 = none
  bool retry = false;                     ///< a call may be repeated after a reset, a 503 or UNAVAILABLE
  friend bool operator==(const ServicePolicy&, const ServicePolicy&) = default;
};

/// A change of a service's policy, for Admin::write_policy().
struct PolicyWrite {
  ServicePolicy policy = {};                            ///< all fields; the defaults remove the policy
  std::optional<std::uint64_t> expected_revision = {};  ///< 0 = the service must have no policy; nothing = any
  std::string comment = {};
  bool validate_only = false;  ///< the broker makes its checks, and changes nothing
  /// In place of `policy`: turns `unset` into `on` if all instances are in the mesh, and otherwise fails with `conflict`.
  /// It is for a server that may not look its service up.
  bool settles_mesh = false;
};

/// The instances, the split and the policy of one service at one revision.
struct ServiceSnapshot {
  bool known = false;                    ///< false = the first list is not there, or the right to it has ended
  std::vector<Instance> instances = {};  ///< in all states
  std::vector<RoutePart> split = {};
  ServicePolicy policy = {};
  std::uint64_t policy_revision = 0;  ///< of its last change; 0 = the service has no policy

  /// Whether callers use the mesh's TLS. It is true while nothing is known, and for `unset` without any endpoint.
  bool tls() const;
};

/// Returns the endpoint of `instance` that callers use, given ServiceSnapshot::tls(). That is `mesh` with TLS, and
/// otherwise the first one, unless it is `mesh`. nullptr = the instance gets no such calls. Its state is not looked at.
const Endpoint* called_endpoint(const Instance& instance, bool tls);
/// Returns the name in the certificates of a service's instances: `SERVICE.service.sluice`, in lower case.
std::string mesh_server_name(std::string_view service);

/// The instances, routes and policies of services at one revision.
struct Catalog {
  std::uint64_t revision = 0;
  std::vector<Instance> instances = {};                        ///< ordered by service, node and id
  std::map<std::string, std::vector<RoutePart>> routes = {};   ///< by the service's name in lower case
  std::map<std::string, std::uint64_t> route_revisions = {};   ///< of each route's last change
  std::map<std::string, RolloutState> rollouts = {};           ///< of the routes that have one under way
  std::map<std::string, ServicePolicy> policies = {};          ///< by the service's name in lower case
  std::map<std::string, std::uint64_t> policy_revisions = {};  ///< of each policy's last change

  /// Returns the services that have an instance, a route or a policy, by their names in lower case.
  std::map<std::string, ServiceSnapshot> by_service() const;
};

/// A connection that answers the requests of a subject.
struct SubjectServer {
  std::string subject = {}, client_name = {}, address = {};
  bool registered = false;  ///< it has also registered for the subject's service
};

/// The description of an instance that registers.
struct RegisterOptions {
  std::string name = {};  ///< of the service: words of letters, digits, `_` and `-`, with dots between them
  std::string version = {};
  int port = 0;                          ///< of the first endpoint, `http`; 0 = there is no such endpoint
  std::string host = {};                 ///< of the endpoints; empty = the address that the broker sees
  std::string id = {};                   ///< unique on its host; empty = NAME-PORT, or a random one without a port
  std::vector<Endpoint> endpoints = {};  ///< further ones, such as `metrics`
  std::vector<std::string> tags = {};
  std::map<std::string, std::string> meta = {};
  std::uint32_t weight = 1;
  bool starting = false;  ///< it gets no calls until Registration::up()
  /// It is up only while a GET of this path at the first endpoint gets a status 2xx. `tcp` only connects, and `grpc` or
  /// `grpc/SERVICE` makes gRPC's health call. Each form takes another port, as in `:8008/health` or `tcp:5433`.
  std::string check_path = {};
  std::chrono::milliseconds check_interval{5'000};
  /// Gets each new state, on the library's thread. An operator's `sluice service drain` arrives in this way.
  Callback<void(InstanceState)> on_state = {};
  /// Is called if somebody else has ended the registration: `in_use` if a newer one has the same host and id, or
  /// `not_found` if an operator has removed it. Without this function the reason is logged.
  Callback<void(const Error&)> on_end = {};
};

/// This program as an instance of a service. It registers again by itself after a lost connection. Copies are handles
/// of one registration. The last one deregisters, and so does Client::close().
class Registration {
 public:
  /// An empty handle. Client::register_service() makes usable ones.
  Registration() = default;

  /// The instance gets calls: it has started, or its drain is over. An operator's drain stays. These calls complete
  /// when the broker has stored the change. After `timed_out` the change is still made once the broker is back. Errors: timed_out, closed.
  Pending<void> up(std::chrono::milliseconds timeout = {}) const;
  /// The instance gets no new calls, and stays in the list.
  Pending<void> drain(std::chrono::milliseconds timeout = {}) const;
  /// Changes one entry of the instance's metadata in the background. An empty value removes it.
  /// Errors: invalid_argument (each text is UTF-8 of at most 1 KiB, without control characters).
  Result<void> set_meta(std::string name, std::string value) const;
  /// Removes the instance. If the broker can't be reached, the client does that when the broker is back.
  Pending<void> close(std::chrono::milliseconds timeout = {}) const;
  /// The id of the instance.
  std::string id() const;
  /// The key of the instance, as in Instance. It is empty until the broker has stored the instance.
  std::string key() const;
  /// The last state that the broker has told. It is `down` after the end of the registration.
  InstanceState state() const;

  struct Impl;
  explicit Registration(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// The wishes of one call.
struct PickOptions {
  std::string endpoint = {};  ///< empty = each instance's first one
  std::string key = {};       ///< calls with one key get the same part of the service's split; empty = a random part
  std::string versions = {};  ///< a range, as in RoutePart; empty = all
  std::vector<Endpoint> except = {};  ///< the call must not go to these; only host and port count
  /// The choice follows the service's policy, and the caller obeys Choice::server_name. With TLS, `mesh` stands for the
  /// instance's first endpoint and for `http`, and no other endpoint is chosen.
  bool mesh = false;
  /// Calls with one `key` also get the same instance, in every process. A key moves only if its instance fails or goes,
  /// or if a new instance takes its share of the keys.
  bool affinity = false;
};

/// The instance for one call. The call counts as under way until done(), or until the last copy is destroyed.
class Choice {
 public:
  std::string host = {};
  int port = 0;
  std::string id = {}, version = {};
  /// Only with PickOptions::mesh: the call needs the mesh's TLS, and the server must have this name. Empty = plaintext.
  std::string server_name = {};
  ServicePolicy policy = {};  ///< of the service, at the time of the choice

  /// Reports the outcome of the call, and its duration. Five failures in a row keep the instance from this Service's
  /// choices for 10 seconds, and then for longer. That never affects more than a third of the instances, so none of
  /// two. Only the first report counts.
  void done(bool succeeded) const;

  struct Impl;

 private:
  friend class Service;
  std::shared_ptr<Impl> impl_;
};

/// The instances of one service. The library follows their changes, and keeps the last list while the broker is away.
/// Any thread may call any function. Copies are handles of one object; the last one ends the following.
class Service {
 public:
  /// An empty handle. Client::service() makes usable ones.
  Service() = default;

  /// Completes when the first list is there, from the broker or from the cache. Errors: invalid_argument,
  /// not_connected, timed_out, unsupported (by a node of an earlier release), closed.
  Pending<void> ready(std::chrono::milliseconds timeout = {}) const;
  /// Chooses an instance that is up, by the service's split and by load. Before the first list is there, it waits as
  /// ready() does. Errors: not_found (no instance fits), invalid_argument, closed, and those of ready().
  Result<Choice> pick(const PickOptions& options = {}) const;
  /// Returns the instances in all states. It never waits.
  std::vector<Instance> instances() const;
  /// Calls `changed` on the library's thread for each instance that is there, and then for each change. Changes in
  /// quick succession may be reported as one.
  void watch(Callback<void(const InstanceChange&)> changed) const;
  /// Returns the instances, the split and the policy of one revision. It never waits.
  ServiceSnapshot snapshot() const;
  /// Returns only the policy. It never waits. Its `mesh` is `on` until the first list is there.
  ServicePolicy policy() const;
  /// Calls `changed` on the library's thread as soon as there is a list or a failure(). It calls it again whenever
  /// snapshot() or failure() may have changed.
  void on_change(Callback<void()> changed) const;
  /// Whether changes may be missing, because the broker is away or the following has ended.
  bool stale() const;
  /// The error that has ended the following, such as `unauthorized`. Nothing while it goes on, or after close().
  std::optional<Error> failure() const;
  /// The number of choices whose part of the split had no instance.
  std::uint64_t fallbacks() const;
  /// Ends the following. No callback comes after the call has completed.
  Pending<void> close() const;

  struct Impl;
  explicit Service(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_discovery
