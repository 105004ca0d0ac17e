// Clients that run both on a simulated node and in a simulated cluster. They outlive the nodes.
//
// A world calls tune() and begin(), and makes its trouble. Then it calls wind_down(), and check_everything() as often as
// it likes. After each of these two it runs until waits_for() is empty. Owner: NodeWorld or NodesWorld. One thread.
#pragma once

#include <string>

#include "tests/sim/stage/stage.h"

namespace sluice::broker::sim {

class SharedWorkload {
 public:
  virtual ~SharedWorkload() = default;

  virtual Stage& stage() = 0;
  /// Makes limits tiny and times short.
  virtual void tune(Settings& settings, Nanos clocks_agree_for) = 0;
  virtual void begin() = 0;
  virtual bool has_begun() const = 0;
  /// Runs up to a moment at which a fault is hard to bear. Returns the node to hit; nullptr: no such moment has come.
  virtual NodeLife* run_to_weak_moment() = 0;
  void wind_down() { stage().winding_down = true; }
  /// Reads all replicas, and then judges the history. The replicas must have caught up.
  virtual void check_everything() = 0;
  /// Names something that has not ended; empty: there is nothing.
  virtual std::string waits_for() const = 0;
};

}  // namespace sluice::broker::sim
