// The instances of one native connection. REGISTER, UPDATE_INSTANCE and DEREGISTER become calls of the registry, and
// its news becomes INSTANCE_EVENTs. The connection's requests follow the states of its instances.
//
// Invariant: a connection that has lost its last instance of a service gets no requests for that service, until it
// registers again. Owner: NativeSession.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "broker/api/registry_api.h"
#include "broker/api/request_api.h"
#include "broker/native/call.h"
#include "protocol/native/instances.pb.h"

namespace sluice::broker {

class NativeSession;

void fill_instance(const Instance& instance, native::pb::Instance& into);

class NativeInstances {
 public:
  explicit NativeInstances(NativeSession& session) : session_(session) {}

  void add(NativeCallPtr call);
  void update(NativeCallPtr call);
  void remove(NativeCallPtr call);
  /// Takes the standing of an instance that the client has registered on another connection.
  void stand(const NativeCallPtr& call);
  /// Every frame renews the leases.
  void heard() {
    silent_ticks_ = 0;
    if (registrar_) registrar_->heard();
  }
  void end() { registrar_.reset(); }
  /// As ResponderSink::standing().
  const ServerStanding* standing(const std::string& service) const;

 private:
  struct Held {
    std::uint32_t id = 0;  ///< of its REGISTER; 0 until that is answered
    InstanceState state = InstanceState::starting;
    std::string version = {};
  };
  void added(NativeCall& call, const std::string& key);
  void change(NativeCallPtr call, bool own, InstanceChange change);
  void take(const InstanceNews& news);
  void tell(std::uint32_t id, InstanceNews::What what, InstanceState state);
  void update_standing(std::string_view service);
  void count_silence();
  bool holds(const std::string& service) const;

  NativeSession& session_;
  std::unique_ptr<Registrar> registrar_;
  std::map<std::string, Held> held_;  ///< by key
  std::map<std::string, ServerStanding> standings_;
  std::set<std::string> unrenewed_;  ///< of standings_; silence does not end them
  std::size_t adding_ = 0;
  bool counts_silence_ = false;
  std::uint32_t silent_ticks_ = 0;  ///< since the last frame; a pause of the node counts as one
};

}  // namespace sluice::broker
