// The leader's index of the runs with keys, which are the parts of the keys' lines that lie in the spool. Pure.
//
// The runs of a key and its open jobs may overlap, because only their numbers order a line. Owner: JobBoard.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "broker/core/queues/run_set.h"

namespace sluice::broker {

struct SpooledLines {
  struct Part {
    std::uint64_t key = 0;
    std::uint64_t line = 0;  ///< no job of the run has a lower number
    Offset run = {};
    friend auto operator<=>(const Part&, const Part&) = default;
  };
  static Part part_of(const SpoolRun& run) { return {run.key, static_cast<std::uint64_t>(run.next_due_ms), run.last}; }

  std::optional<Part> first(std::uint64_t key) const { return after({key, 0, Offset(-1)}); }
  /// The next run of the same key.
  std::optional<Part> after(const Part& part) const {
    const auto next = parts.upper_bound(part);
    return next != parts.end() && next->key == part.key ? std::optional(*next) : std::nullopt;
  }
  /// The first run after `behind` that holds the key.
  std::optional<Offset> holder(std::uint64_t key, Offset behind = Offset(-1)) const {
    const auto next = holders.upper_bound({key, behind});
    return next != holders.end() && next->first == key ? std::optional(next->second) : std::nullopt;
  }

  /// The run has a key.
  void add(const SpoolRun& run) {
    run.holds_key() ? void(holders.emplace(run.key, run.last)) : void(parts.insert(part_of(run)));
  }
  void remove(const SpoolRun& run) {
    run.holds_key() ? void(holders.erase(std::pair(run.key, run.last))) : void(parts.erase(part_of(run)));
  }

  std::set<Part> parts;                                ///< the blocked runs
  std::set<std::pair<std::uint64_t, Offset>> holders;  ///< the runs that hold their keys
  std::set<std::uint64_t> due_keys;                    ///< their next jobs may run, but are in runs
};

}  // namespace sluice::broker
