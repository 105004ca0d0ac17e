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

  /// Takes the outcome of one round. `of_gateways` has the problems of the whole set.
  void take(const BrokerAnswer& answer, const std::list<Problem>& of_gateways, SteadyTime now, WallTime wall);
  /// Opens an alert that was posted before this gateway began.
  void restore(const Alert& alert);
  void set_cluster_id(std::string id) { cluster_id_ = std::move(id); }
  bool has_cluster_id() const { return !cluster_id_.empty(); }
  OpenAlerts open() const;

 private:
  using Key = std::pair<std::string, std::string>;  ///< code and subject
  struct Entry {
    Alert alert;
    bool is_seen = false;  ///< in this round
    bool is_open = false;
    bool stands_alone = false;  ///< a partial outage must not hide a later whole one
    int sightings = 0, absences = 0;
    int held_rounds = 0;                        ///< since only a failing route or webhook keeps it open
    Nanos unknown_for{0};                       ///< after restore(), its absence means nothing for so long
    std::optional<std::string> explained_text;  ///< see kLingering
  };

  void see_broker(const BrokerAnswer& answer, SteadyTime now);
  void see_gateways(const std::list<Problem>& problems);
  void see(Alert alert, bool is_planned = false);
  void age(const BrokerAnswer& answer);
  bool has_settled_alone(const Entry& entry, WallTime wall) const;
  bool may_open(const Entry& entry, SteadyTime now) const;
  std::vector<const Entry*> entries_about(const std::string& culprit) const;
  /// The other outages of its culprit.
  std::vector<const Entry*> kin_of(const Entry& entry) const;
  bool has_cause(const Alert& effect, bool counts_fading) const;

  const Millis round_;
  const std::set<std::string> muted_codes_;
  std::string cluster_id_;
  SteadyTime answered_;
  SteadyTime led_or_down_{answered_};  ///< the last answer in which all groups had leaders, or a node was down
  bool is_out_ = false;                ///< the cluster, in the last round
  int regrouping_rounds_ = 0;
  std::map<Key, Entry> entries_;
  std::map<std::string, std::vector<Key>> by_culprit_;  ///< at the start of this round
};

}  // namespace sluice::gateway::alerts
