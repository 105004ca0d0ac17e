// Decides which manifests of a series stay. It counts hours and days that have a point, because a clock can be wrong.
// A later decision never wants a manifest back, so a deposed controller's late deletions do no harm. Pure.
#pragma once

#include <span>
#include <vector>

#include "broker/archive/names.h"
#include "broker/core/archive/archive_options.h"

namespace sluice::broker::archive {

struct Retention {
  std::vector<ManifestName> kept, dropped;
  std::uint64_t old_round = 0;  ///< objects up to this round may go. Younger ones may belong to a clone's round
};

/// `all` are ordered by their rounds, and end with the one that the cluster continues.
Retention decide_retention(std::span<const ManifestName> all, const ArchiveOptions& options);

}  // namespace sluice::broker::archive
