// The rules for users that come close to their limits. find_problems() applies them.
// Invariant: there is at most one problem for each kind of limit, and it names the fullest user. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/console/problem.h"

namespace sluice::broker {

struct UserAmount {
  std::string user;
  std::uint64_t used = 0;
  std::int64_t limit = 0;  ///< 0: the user has none
};

struct UserAmounts {
  std::vector<UserAmount> connections;  ///< to this node
  std::vector<UserAmount> partitions, stored_bytes;
};

std::vector<Problem> problems_of_users(const UserAmounts& users);
/// Adds the user with the most connections to a problem of the node's connections.
void name_most_connected(const UserAmounts& users, Problem& problem);

}  // namespace sluice::broker
