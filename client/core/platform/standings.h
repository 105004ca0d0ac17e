// A client registers an instance at one node, and serves at all. This class sends STANDING to the other nodes, so that they
// know the instance's version, and whether it takes requests.
//
// Invariants: a connection gets the standings before its first SERVE. A service whose last instance has ended takes no
// requests. Thread safety: the loop's thread. Owner: Core.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/core/cluster.h"

namespace sluice {

class Standings : public std::enable_shared_from_this<Standings> {
 public:
  struct Standing {
    bool available = false;
    std::string version = {};
    bool operator==(const Standing&) const = default;
  };

  explicit Standings(Runtime& runtime) : runtime_(runtime) {}

  /// Call this before each SERVE.
  void serves_on(const ConnectionPtr& connection);
  /// `token` is that of the registration. `home` has its REGISTER, and may be null.
  void set(const std::string& service, std::uint64_t token, Standing standing, const Connection* home);
  /// A registration that no node has accepted leaves no trace.
  void remove(const std::string& service, std::uint64_t token, bool was_accepted);
  /// Shows the other nodes that the program still runs. Each registration calls it when it renews its lease.
  void renew();
  /// Calls `done` when the nodes have confirmed all changes so far, or have had their time. That may be inside this call.
  void when_told(UniqueFunction<void()> done);

 private:
  struct Registered {
    Standing standing;
    const Connection* home = nullptr;
  };
  struct Served {
    std::weak_ptr<Connection> connection;
    std::map<std::string, Standing> told = {};
  };
  std::optional<Standing> standing_of(const std::string& service) const;
  void tell(Served& node, const std::string& service);
  void confirmed(std::uint64_t number);

  Runtime& runtime_;
  std::map<std::string, std::map<std::uint64_t, Registered>> services_;  ///< by the name in lower case, and the token
  std::deque<std::string> ended_;  ///< the latest services that have lost an instance
  std::vector<Served> served_;
  SteadyTime renew_again_{0};
  std::uint64_t sent_ = 0;
  std::set<std::uint64_t> unconfirmed_;
  std::multimap<std::uint64_t, UniqueFunction<void()>> waiters_;  ///< by the last frame that they wait for
};

}  // namespace sluice
