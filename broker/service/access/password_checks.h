// The cost of logins with PLAIN and a password. The node has only SCRAM's verifiers, so it must stretch the password.
//
// Invariants: a right password is stretched once, and then remembered by a keyed hash. Wrong passwords use up three
// budgets: that of their user name at their host, that of their host, and that of the node. So one client with an old
// password holds up nobody else. Thread safety: any thread. Owner: NodeAccess.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "protocol/base/clock.h"

namespace sluice::broker {

class PasswordChecks {
 public:
  /// `mark` is the keyed hash of a verifier and a password.
  bool is_proven(const std::string& mark) const;
  void note_proven(std::string mark);

  bool may_stretch(std::string_view host, std::string_view user, SteadyTime now) const;
  void note_wrong(std::string_view host, std::string_view user, std::uint32_t iterations, SteadyTime now);

 private:
  mutable std::mutex mutex_;
  std::set<std::string> proven_;
  /// The times at which budgets are full again. Hosts and names are hashed into a fixed number of slots.
  std::array<std::map<std::size_t, SteadyTime>, 3> full_at_;
};

}  // namespace sluice::broker
