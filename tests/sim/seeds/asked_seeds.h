// The seeds that SLUICE_SIM_SEEDS and SLUICE_SIM_FIRST_SEED ask for. A test that uses them needs a line in scripts/sim,
// or else CI gives it only the five seeds of the first tier. Owner: tests/sim.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <numeric>
#include <vector>

namespace sluice::sim {

inline std::uint64_t number_from(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

inline std::vector<std::uint64_t> asked_seeds(std::uint64_t usual_count) {
  std::vector<std::uint64_t> seeds(number_from("SLUICE_SIM_SEEDS", usual_count));
  std::iota(seeds.begin(), seeds.end(), number_from("SLUICE_SIM_FIRST_SEED", 1));
  return seeds;
}

}  // namespace sluice::sim
