// A service's place in the mesh. All copies of its program share one identity, and each has its own Agent.
// Owner: the verb, on the main thread.
#pragma once

#include <deque>

#include "client/agent/mesh/agent.h"

namespace sluice::agent {

class Membership {
 public:
  Membership(const Notes& notes, const RunOptions& given, MeshPlan plan)
      : notes_(notes), given_(given), plan_(std::move(plan)) {}
  ~Membership();
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;

  /// These two return kDone, or report a problem and return an exit status. The first needs no broker.
  int prepare(int copies);
  int identify(const Client& client);
  /// The program's configuration. It is empty for a sidecar, and for a caller that may not serve.
  Result<Config> config(const Client& client);

  bool only_calls() const { return plan_.port == 0; }
  /// False: the program only calls, and its user is known to lack the right for an instance.
  bool may_serve() const { return may_serve_; }
  Ingress& ingress_of(int number) { return agents_[number]; }

 private:
  void ask_for_right_to_serve(const Client& client);
  void take_right_to_serve(bool may_serve);

  const Notes& notes_;
  const RunOptions& given_;
  const MeshPlan plan_;
  Identity identity_;
  std::deque<Agent> agents_;  ///< by the number of the copy
  bool may_serve_ = true;
};

}  // namespace sluice::agent
