// Some time-outs of the programs have no flag, because no user needs another value. A test on a busy machine does, so the
// variable SLUICE_TEST_PATIENCE multiplies them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdlib>

namespace sluice {

inline std::chrono::milliseconds with_patience(std::chrono::milliseconds timeout) {
  const char* const factor = std::getenv("SLUICE_TEST_PATIENCE");
  return factor == nullptr ? timeout : timeout * std::clamp(std::strtol(factor, nullptr, 10), 1L, 100L);
}

}  // namespace sluice
