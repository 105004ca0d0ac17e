// Figures for the tests of the console.
#pragma once

#include "broker/core/console/figures.h"

namespace sluice::broker {

inline constexpr std::int64_t kOneMinuteMs = 60'000, kSampleNowMs = 30'000'000 * kOneMinuteMs;

/// Its member is 4,120 records behind, and has just committed.
inline GroupFigures billing() {
  return {"billing",
          "Stable",
          {{"id", "", "billing-7f", "10.0.0.9"}},
          {{"payments", 3, 118'204, 0, 122'324, kSampleNowMs, kSampleNowMs, kSampleNowMs, 0}}};
}

inline Figures figures_with(GroupFigures group) {
  Figures figures;
  figures.time_ms = kSampleNowMs;
  figures.groups.push_back(std::move(group));
  return figures;
}

}  // namespace sluice::broker
