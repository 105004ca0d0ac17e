// Turns the problems of each round into open alerts.
//
//   unknown -> seen -> open: two answers in a row have it <-> fading -> unknown: four rounds have passed without it
//
// Invariants: missing figures end no alert. An effect (causes.h) does not open while its cause is known, and does not end
// while its cause lasts. Pure. Owner: Alerter.
#pragma once

#include <sluice/error.h>
#include <sluice/inspection_types.h>

#include <list>
#include <set>

#include "client/gateway/alerts/alert.h"
#include "client/gateway/definitions/figures.h"

namespace sluice::gateway::alerts {

using BrokerAnswer = Result<sluice_inspection::ProblemReport>;

class Tracker {
 public:
  /// Beyond this number only errors are added, up to twice as many.
  static constexpr std::size_t kMostAlerts = 2'000;

  Tracker(Millis round, std::set<std::string> muted_codes, SteadyTime now)
      : round_(round), muted_codes_(std::move(muted_codes)), answered_(now) {}

  /// Takes the outcome of one round. `own` has the gateway's problems.
  void take(const BrokerAnswer& answer, const std::list<Problem>& own, SteadyTime now, WallTime wall);
  void set_cluster_id(std::string id) { cluster_id_ = std::move(id); }
  bool has_cluster_id() const { return !cluster_id_.empty(); }
  OpenAlerts open() const;

 private:
  struct Entry {
    Alert alert;
    bool is_of_broker = false;
    std::int32_t node = 0;  ///< only this node can tell that it has ended; 0: any
    bool is_seen = false;   ///< in this round
    bool is_open = false;
    int sightings = 0, absences = 0;
  };

  void see(Alert alert, bool is_of_broker, std::int32_t node = 0, bool is_planned = false);
  void age(const BrokerAnswer& answer);
  bool has_cause(const Alert& effect, bool counts_fading) const;

  const Millis round_;
  const std::set<std::string> muted_codes_;
  std::string cluster_id_;
  SteadyTime answered_;
  SteadyTime led_or_down_{answered_};  ///< the last answer in which all groups had leaders, or a node was down
  std::map<std::pair<std::string, std::string>, Entry> entries_;  ///< by code and subject
};

}  // namespace sluice::gateway::alerts
