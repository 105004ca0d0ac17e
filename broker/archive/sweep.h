// Deletes the objects of a series that no kept manifest needs, and finds needed ones that are lost.
//
// Rounds go on meanwhile. That is safe, because their parts name only new objects and those of the last manifest.
// Invariants: it deletes nothing before it has read all kept parts, and nothing at all if it can't. Manifests go first, so
// a listed point is whole. Thread safety: one thread at a time. The steps block.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "broker/archive/part.h"
#include "broker/archive/retention.h"

namespace sluice::broker::archive {

struct SweepReport {
  std::map<std::uint64_t, std::string> broken_points;  ///< their ids, by their rounds
  std::set<RaftGroupId> damaged_groups;                ///< their last parts lack objects
  std::string damage;                                  ///< an example
  bool may_delete = true;
  bool has_more = false;  ///< to delete than one sweep remembers
};

class Sweep {
 public:
  /// `last` is the manifest that the cluster has just named in its row.
  Sweep(ManifestName last, ArchiveOptions options) : last_(std::move(last)), options_(std::move(options)) {}

  /// Returns whether more steps follow. The first must come before the next round. Errors: those of the store.
  Result<bool> step(Site& site);
  const SweepReport& report() const { return report_; }

 private:
  /// For each part, the places in `retention_.kept` of the points that restore it.
  using Parts = std::map<ObjectRef, std::vector<std::size_t>>;

  Result<void> begin(Site& site);
  Result<void> read_next_manifest(Site& site);
  Result<void> read_next_part(Site& site);
  Result<void> check_object(Site& site, const GroupFolder& folder, const ObjectRef& object);
  void end_group(const GroupFolder& folder);
  void note_loss(const Error& why, const std::vector<std::size_t>& points);

  const ManifestName last_;
  const ArchiveOptions options_;
  bool begun_ = false;
  Retention retention_;
  std::size_t manifests_read_ = 0;
  std::map<RaftGroupId, Parts> unread_;
  std::set<ObjectRef> last_parts_;
  // These three are of the first group in `unread_`.
  std::optional<std::vector<storage::ListedObject>> listing_;
  std::set<ObjectRef> needed_;
  std::map<ObjectRef, Error> lost_;
  std::deque<std::string> doomed_;
  SweepReport report_;
};

}  // namespace sluice::broker::archive
