// The changes of instances, as listeners ask for them. TableApi and TableViews read them.
// Thread safety: every thread has a RegistryApi. Its calls and callbacks are on that thread, and no callback comes
// inside a call.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "broker/api/caller.h"
#include "broker/core/registry/instance.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// Gets the key of the instance when the change is durable, and this node's answers contain it. Besides their own
/// errors, all changes have those of TableApi::write_rows(), and busy.
using InstanceDone = UniqueFunction<void(Result<std::string>)>;

/// The key may also be that of a node. Its row is made when it is needed. Its removal removes its instances, too.
struct InstanceChange {
  enum class What : std::uint8_t {
    drain,
    undrain,
    up,         ///< ends `starting`, and the instance's own drain; only its connection can say this
    leave,      ///< the instance removes itself
    remove,     ///< somebody else removes it
    add_parts,  ///< adds or replaces the checks of `parts`. With an endpoint, a node also takes its addresses and meta
    remove_check,
  };
  std::string key;
  What what = What::drain;
  std::string reason = {};
  std::uint64_t token = 0;  ///< for a Registrar: as in HeldInstance
  InstancePtr parts = {};
  std::string check = {};  ///< the id for remove_check
};

/// A heartbeat of a TTL check.
struct CheckReport {
  std::string key, check;
  CheckStatus status = CheckStatus::passing;
  std::string output = {};
};

/// A registration whose lease is its connection.
struct HeldInstance {
  Instance instance;        ///< its first check is a connection_check()
  std::uint64_t token = 0;  ///< the same for all connections of one registration
  bool resumes = false;     ///< it was registered on an earlier connection, and takes nothing from a newer registration
  bool keeps_checks = false;  ///< as in RegistryApi::register_instance()
};

/// Tells a connection what has happened to one of its instances.
struct InstanceNews {
  enum class What : std::uint8_t {
    changed,
    taken_over,  ///< a newer registration has the key
    removed,
    expired,  ///< the client has to register again
  };
  std::string key;
  What what = What::changed;
  InstanceState state = InstanceState::down;
  std::string version = {};
};

/// The instances of one connection. Its destruction tells the node that the connection has ended. No news and no
/// callback comes after that.
class Registrar {
 public:
  virtual ~Registrar() = default;
  /// The first news of the instance comes before `done`. Errors: as RegistryApi::register_instance(), and in_use.
  virtual void register_instance(HeldInstance held, InstanceDone done) = 0;
  /// Errors: not_found, unless this registration of this connection has the instance.
  virtual void change_instance(InstanceChange change, InstanceDone done) = 0;
  /// The client has sent a frame.
  virtual void heard() = 0;
};

class RegistryApi {
 public:
  /// The instance replaces one of the caller's node with the same id. Checks keep their statuses. With
  /// `keeps_checks`, an instance without checks keeps those that it had. Errors: invalid_argument, too_large,
  /// limit_reached.
  virtual void register_instance(const CallerPtr& caller, Instance instance, bool keeps_checks, InstanceDone done) = 0;
  /// Errors: not_found, invalid_argument, too_large.
  virtual void change_instance(const CallerPtr& caller, InstanceChange change, InstanceDone done) = 0;
  /// It writes nothing unless the status changes. Errors: not_found, invalid_argument (the check has no TTL).
  virtual void report_check(const CallerPtr& caller, CheckReport report, InstanceDone done) = 0;
  /// Stores an event (broker/core/registry/events.h). For the rights, its name counts as that of a service.
  virtual void fire_event(const CallerPtr& caller, const std::string& name, std::string json, InstanceDone done) = 0;
  virtual std::unique_ptr<Registrar> connect_registrar(const CallerPtr& caller,
                                                       UniqueFunction<void(const InstanceNews&)> news) = 0;

 protected:
  ~RegistryApi() = default;
};

struct ProbeResult {
  std::optional<CheckStatus> status;  ///< suspect: no response came in time; nullopt: the node could not run the probe
  std::string output = {};
};
/// Runs the HTTP, TCP and gRPC checks. Thread safety: the platform's thread.
class Prober {
 public:
  /// `done` is not called inside this call, nor after the Prober's end.
  virtual void probe(const InstanceCheck& check, UniqueFunction<void(ProbeResult)> done) = 0;

 protected:
  ~Prober() = default;
};

}  // namespace sluice::broker
