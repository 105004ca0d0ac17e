// Programs that contend for one lock in a Fleet, through any node. Most hold it as the library does, and the others
// as clients of Consul. They release it or vanish, and an operator deletes the key and ends sessions.
//
// These must hold: a fencing number has one holder. The numbers grow. Nobody gets the lock while a program of the
// library relies on its last renewal, or in the delay behind that.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "broker/api/lock_api.h"
#include "tests/sim/nodes/fleet.h"

namespace sluice::broker::sim {

class LockUsers {
 public:
  explicit LockUsers(Fleet& world) : world_(world) {}
  void begin();
  void wind_down() { winding_down_ = true; }
  /// Takes the lock once more, so no vanished holder may keep it.
  void take_once_more();
  bool waits() const { return takes_once_more_; }

 private:
  struct Holder {
    std::string session;
    SteadyTime safe_until{0};  ///< nobody else may get the lock before
  };
  using Then = std::function<void(const Result<LockOutcome>&)>;
  /// `then` is called once, after a pause. Even a late answer is judged.
  void ask(const lock_pb::LockStep& step, const Then& then);
  void judge(const lock_pb::LockStep& step, std::uint64_t fence, SteadyTime sent, std::uint64_t highest_before);
  void contend();
  void hold(const std::string& session, std::uint64_t fence);
  void hold_as_in_consul();
  void disturb();
  std::uint64_t highest() const { return holders_.empty() ? 0 : holders_.rbegin()->first; }

  Fleet& world_;
  std::map<std::uint64_t, Holder> holders_;  ///< by fencing number
  std::set<std::string> released_;
  std::uint64_t sessions_ = 0;
  bool winding_down_ = false, takes_once_more_ = false;
};

}  // namespace sluice::broker::sim
