// Plans the removal of tags and manifests. Pure.
//
// Rule 2: a plan removes a manifest only if nothing refers to it, and expects the revision of its anchor.
#pragma once

#include <chrono>
#include <set>

#include "client/images/repository.h"

namespace sluice::images {

/// The versions of the registered instances of service_of(repository).
using RunningTags = std::set<std::string, std::less<>>;

struct Removal {
  struct Spared {
    std::string digest = {};
    std::string reason = {};  ///< such as "the index sha256:... lists it"
    bool is_running = false;
  };

  std::string repository = {};
  std::vector<std::string> tags = {};
  std::vector<std::string> manifests = {};     ///< digests; an index comes before its children
  std::vector<std::string> movable_tags = {};  ///< they name one of these manifests, or once did
  std::vector<Spared> spared = {};             ///< manifests that were chosen, and stay
  std::vector<Writes> writes = {};             ///< in this order; all images are whole after each
};

struct PruneRules {
  std::size_t keep = 0;                       ///< the newest images stay, and so do the newest ones with tags
  std::chrono::milliseconds older_than = {};  ///< younger images stay; 0: any age
  std::int64_t now_ms = 0;
  bool only_untagged = false;  ///< images with tags stay, and do not count
};

/// Each plan passes this guard before its writes. Present and earlier tags are enough: a manifest goes only with its
/// tags, a child only after its indexes, and a blob only after its manifests. Fault: image_running.
Result<void> check_not_running(const Removal& plan, const RunningTags& running);

/// The registry's DELETE removes a tag alone, or a manifest with its tags. Faults: manifest_unknown, manifest_in_use.
Result<Removal> plan_delete(const Repository& repository, std::string_view reference);

/// Removes a tag, or a digest with its tags. The manifest, its children and its referrers go if nothing else needs them.
/// The plan has no writes if the image is spared. Fault: manifest_unknown.
Result<Removal> plan_remove(const Repository& repository, std::string_view reference, const RunningTags& running);

/// Removes old images in the same way.
Result<Removal> plan_prune(const Repository& repository, const PruneRules& rules, const RunningTags& running);

}  // namespace sluice::images
