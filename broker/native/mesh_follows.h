// The FOLLOW_MESHes of one native connection. Each gets the bundle and the callers of its services, whole, after each
// change of these.
//
// Invariants: the first MESH_NEWS waits until the node has caught up, so no client gets an older state than another node
// gave it. A client that does not take its output later gets only the newest state. Owner: NativeSession.
#pragma once

#include <map>

#include "broker/api/mesh_api.h"
#include "broker/native/call.h"

namespace sluice::native::pb {
class MeshDescription;
}

namespace sluice::broker {

class NativeSession;

/// Fills in all but the callers.
void fill_mesh(BrokerApi& broker, native::pb::MeshDescription& into);

class NativeMeshFollows {
 public:
  explicit NativeMeshFollows(NativeSession& session) : session_(session) {}

  void follow(NativeCallPtr call);
  void unfollow(std::uint32_t id);
  void room_grew() {
    if (lacked_room_) tell_all();
  }
  void end() {
    follows_.clear();
    watch_.reset();
  }

 private:
  struct Followed {
    std::string service;
    MeshCallers::Names callers = {};  ///< null: there is a refusal, or nothing was told yet
    std::string refusal = {};
  };
  struct Follow {
    std::uint64_t number = 0;  ///< the client may use an id again
    std::vector<Followed> services = {};
    bool has_caught_up = false;
    std::optional<std::uint64_t> told_cas = {};  ///< the revision of their row
  };
  /// Returns whether anything has changed.
  bool update(Follow& follow);
  /// Returns false if the follow has ended.
  bool tell(std::uint32_t id, Follow& follow);
  void tell_all();

  NativeSession& session_;
  std::map<std::uint32_t, Follow> follows_;
  std::uint64_t last_number_ = 0;
  AccessApi::Watch watch_;
  bool lacked_room_ = false;
};

}  // namespace sluice::broker
