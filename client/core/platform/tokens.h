// The tokens of a client's user, by audience. A token is used until 80 % of its lifetime are over.
// Invariant: callers that ask for one audience at the same time share one TOKEN.
// Thread safety: the loop's thread. Owner: Core.
#pragma once

#include "client/core/cluster.h"

namespace sluice {

class Tokens {
 public:
  using Done = Callback<void(Result<std::string>)>;

  Tokens(Runtime& runtime, Cluster& cluster) : runtime_(runtime), cluster_(cluster) {}

  /// The deadline of a call that joins an earlier one is that of the earlier one.
  void get(const std::string& audience, SteadyTime deadline, Done done);

 private:
  struct Kept {
    std::string token;
    std::uint64_t connects = 0;  ///< the next connection may be of another user, or of another cluster
    SteadyTime until{0};
    std::int64_t until_wall_ms = 0;  ///< the steady clock stands still while the machine sleeps
  };
  void issued(const std::string& audience, SteadyTime asked, const Result<native::Frame>& answer);

  Runtime& runtime_;
  Cluster& cluster_;
  std::map<std::string, Kept> kept_;
  std::map<std::string, std::vector<Done>> waiting_;
};

}  // namespace sluice
