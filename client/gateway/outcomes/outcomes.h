// Raises `route_failing` and `webhook_failing` from the results of calls and posts, whatever their cause is.
//
// While results are suspicious, the gateways of a set exchange them, so all judge the same calls. The verdict is a row of
// the Board. So all gateways have the problem, also after a restart, and a success at any of them can end it.
// The backends keep `no_instance` and `instance_refuses` on the same Board.
// Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include "client/gateway/base/board.h"
#include "client/gateway/outcomes/judge.h"

namespace sluice::gateway {

class Routes;
class Webhooks;

class Outcomes {
 public:
  Outcomes(const Context& context, const Routes& routes, const Webhooks& webhooks)
      : context_(context), routes_(routes), webhooks_(webhooks) {}

  /// Call this once a second, when the gateway has its routes.
  void review();
  /// Call this while the broker is away. No route begins to fail until the calls that wait for it have ended, because
  /// the problem of an idle route would outlast the outage.
  void note_outage() { excused_until_ = context_.clock.steady() + kBrokerPatience; }

 private:
  struct Case {
    explicit Case(Problems& problems) : problem(problems) {}
    Judge judge;
    Verdict verdict;
    ProblemSlot problem;
  };

  void share_problems_of_services();
  Evidence collect();
  void hear(std::string_view announced);
  bool is_excused(const std::string& key) const;
  /// Returns false if the results concern no case.
  bool take(const std::string& key, const Results& results);
  /// Returns false if the case is closed. Only a gateway with a new failure changes the reason of a stored verdict.
  bool decide(const std::string& key, Case& open, bool has_failed_here);
  /// Returns nullopt if the route or the webhook is gone, or its fault is known to be repaired.
  std::optional<Problem> problem_of(const std::string& key, const std::string& reason) const;

  const Context& context_;
  const Routes& routes_;
  const Webhooks& webhooks_;
  std::optional<Board> board_;                    ///< from the first route or webhook on
  std::map<std::string, WebhookFigures> posted_;  ///< at the last review
  std::map<std::string, Case> cases_;             ///< by `route/NAME` or `webhook/NAME`
  SteadyTime excused_until_ = SteadyTime::min();
};

}  // namespace sluice::gateway
