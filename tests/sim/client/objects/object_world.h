// The world of one seed: writers, pushers, removers and two collectors share a bucket. Programs crash, stall and get
// wrong clocks. Nodes die, hang and are cut off. Then the faults end, and the garbage must go.
// Thread safety: one thread. Owner: the test.
#pragma once

#include "tests/sim/client/objects/actor.h"
#include "tests/sim/client/objects/auditor.h"

namespace sluice::images::sim {

class ObjectWorld {
 public:
  ObjectWorld(std::uint64_t seed, std::size_t nodes) : seed_(seed), yard_(seed, nodes) {}

  /// Returns the first broken promise, or an empty string.
  std::string run();
  std::string summary() const { return yard_.summary(seed_); }
  const std::map<std::string, std::uint64_t>& counts() const { return yard_.counts; }

 private:
  bool one_in(std::uint64_t n) { return yard_.random.one_in(n); }
  void compact_often();
  void step();
  void strike_node();
  void calm_down();
  void expect_no_garbage();
  void remove_all_images();

  const std::uint64_t seed_;
  Yard yard_;
  Auditor auditor_{yard_};
  std::vector<ActorPtr> actors_;
};

}  // namespace sluice::images::sim
