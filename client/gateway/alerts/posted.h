// Keeps the alerts that receivers have got on the Board. So a new gateway posts their ends, and does not repeat them.
// Thread safety: the loop's thread. Owner: Alerter.
#pragma once

#include "client/gateway/alerts/alert.h"
#include "client/gateway/base/board.h"

namespace sluice::gateway::alerts {

class Posted {
 public:
  explicit Posted(const Context& context) : board_(context, context.clients.control, "alert/") {}

  bool is_loaded() const { return board_.is_loaded(); }
  /// The receiver has taken these alerts and ends.
  void note(Mark receiver, const std::vector<Alert>& alerts);
  std::vector<Alert> open_at(Mark receiver) const;

 private:
  Board board_;
};

}  // namespace sluice::gateway::alerts
