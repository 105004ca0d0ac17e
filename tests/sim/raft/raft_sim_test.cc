// Runs the simulation of the Raft core on many seeds (tests/sim/seeds/seeds.h).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/sim/raft/sim_cluster.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::broker::sim {
namespace {

struct RaftSimulation : sluice::sim::SeededSimulation {};

SimCluster cluster_of(std::uint64_t seed) { return SimCluster(seed, Sabotage::none); }

TEST_F(RaftSimulation, KeepsItsPromisesUnderEverySeed) {
  std::size_t acknowledged = 0, terms = 0;
  const std::uint64_t count = run_every_seed(cluster_of, [&](SimCluster& cluster) {
    acknowledged += cluster.checker().acknowledgements();
    terms += cluster.checker().terms();
  });
  if (count < 10) return;
  // A simulation without any events proves nothing.
  EXPECT_GT(acknowledged, count * 200);
  EXPECT_GT(terms, count * 5);
}

TEST_F(RaftSimulation, IsTheSameForTheSameSeed) { run_twice(cluster_of); }

/// Checks that the checkers find violations: a simulation that can't fail proves nothing.
class SabotagedSimulation : public ::testing::TestWithParam<std::pair<const char*, Sabotage>> {};

TEST_P(SabotagedSimulation, IsNoticed) {
  constexpr std::uint64_t kSeeds = 1000;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SimCluster cluster(seed, GetParam().second);
    const std::string violation = cluster.run();
    if (violation.empty()) continue;
    fmt::print("{}: seed {}: {}\n", GetParam().first, seed, violation);
    return;
  }
  ADD_FAILURE() << "not noticed in " << kSeeds << " seeds";
}

INSTANTIATE_TEST_SUITE_P(Raft, SabotagedSimulation,
                         ::testing::Values(std::pair("report_entries_early", Sabotage::report_entries_early),
                                           std::pair("report_hard_state_early", Sabotage::report_hard_state_early),
                                           std::pair("forget_vote", Sabotage::forget_vote),
                                           std::pair("keep_cut_entries", Sabotage::keep_cut_entries),
                                           std::pair("reopen_early", Sabotage::reopen_early),
                                           std::pair("checkpoint_ahead", Sabotage::checkpoint_ahead)),
                         [](const auto& info) { return std::string(info.param.first); });

}  // namespace
}  // namespace sluice::broker::sim
