// Remembers which alerts one receiver has got, from this gateway or from another one. It plans each post as the
// difference to the open alerts, so nothing queues up.
//
// The oldest gateway whose posts succeed posts a new alert. The gateway that has posted an alert also repeats and ends it.
// If that gateway falls silent or its posts fail, the others inherit the alert. Pure. Owner: Alerter.
#pragma once

#include "client/gateway/alerts/note.h"

namespace sluice::gateway::alerts {

class Ledger {
 public:
  /// A younger gateway waits so many rounds for an older one to find the same problem.
  static constexpr int kRoundsOfPatience = 3;

  /// `renew_every` is for Alertmanager, which forgets alerts, and takes another severity for another alert.
  Ledger(Mark receiver, Rank rank, std::optional<Millis> renew_every)
      : receiver_(receiver), rank_(std::move(rank)), renew_every_(renew_every) {}

  /// Returns the alerts and ends for this round's post. If there are any, settle() must come before the next call.
  std::vector<Alert> plan(const OpenAlerts& open, const std::vector<Note>& peers, SteadyTime now, WallTime wall);
  void settle(const std::vector<Alert>& planned, bool has_arrived);
  /// The receiver got this alert before the gateway began. It is inherited, unless its poster is still there.
  void restore(const Alert& alert, SteadyTime now);
  Note::Posts posts() const;

 private:
  struct Told {
    Alert alert;
    Rank by;
    SteadyTime at{0};
  };
  /// Those whose posts to this receiver succeed.
  using NotesByRank = std::map<Rank, const Note*>;

  void follow(const OpenAlerts& open, const NotesByRank& peers);
  std::optional<Rank> poster_of(Mark alert, const NotesByRank& peers) const;
  bool leaves_to_older(const Alert& alert, const NotesByRank& peers);

  Mark receiver_;
  Rank rank_;
  std::optional<Millis> renew_every_;
  std::map<Mark, Told> told_;
  std::map<Mark, int> waited_rounds_;
  SteadyTime planned_at_{0};
  bool fails_ = false;
};

}  // namespace sluice::gateway::alerts
