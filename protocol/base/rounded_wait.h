// Rounds a time that lies ahead. Texts round down, so a new delay of 3 days would read as 2 days. Pure.
#pragma once

#include <cstdint>
#include <initializer_list>

namespace sluice {

constexpr std::int64_t rounded_wait(std::int64_t ms) {
  for (const std::int64_t unit : {86'400'000, 3'600'000, 60'000})
    if (ms >= 2 * unit) return (ms + unit / 2) / unit * unit;
  return ms;
}

}  // namespace sluice
