// How the archive stands, for the status, the metrics and the console. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/archive/archive_options.h"

namespace sluice::broker {

/// archive_row.proto explains most fields.
struct ArchiveStatus {
  struct Point {
    std::string id;
    std::uint64_t round = 0;
    std::int64_t time_ms = 0, age_ms = 0;
    std::uint64_t size_bytes = 0;
  };

  std::string url = {};  ///< empty: this node has no archive
  std::string series = {};
  Millis every{0};
  std::optional<Point> exact = {}, mixed = {};
  std::optional<Millis> unprotected = {};  ///< the age of the exact point, or else of the first attempt
  std::string obstacle = {};
  bool keeps_failing = false;
  std::uint64_t wanted_round = 0;
  std::uint64_t most_chunks = 0;
  std::vector<std::string> other_series = {}, broken_points = {};
  std::uint64_t broken_count = 0;
  std::string damage = {}, sweep_obstacle = {};
  bool began_unrestored = false;
  bool is_uploading = false;
  std::uint64_t uploaded_bytes = 0, upload_bytes = 0;

  bool is_behind() const { return unprotected && *unprotected > 3 * every; }
};

ArchiveStatus archive_status_of(std::string_view row, const ArchiveOptions& options, WallTime now);

}  // namespace sluice::broker
