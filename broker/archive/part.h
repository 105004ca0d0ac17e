// A part is one Raft group in the archive: a checkpoint, and a list of each partition's batches.
//
// A chunk has the batches of one partition, as a segment does. A pack has those of many slow partitions, to save requests.
// Invariants: the extents of a list follow each other without a gap, and the packed ones come last. A part names only
// objects of its own round, and of the part before it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/archive/archive.pb.h"
#include "broker/archive/site.h"

namespace sluice::broker::archive {

/// The batches of the offsets [base, next), which lie together in one object.
struct Extent {
  ObjectRef object = {};
  std::uint64_t position = 0, size_bytes = 0;
  Offset base = {}, next = {};
  std::int64_t max_timestamp_ms = -1;  ///< these two are as in storage::SegmentState
  std::optional<Offset> first_aborted = {};
  LeaderEpoch last_epoch = {};  ///< of its last offset

  bool is_packed() const { return object.kind == ObjectKind::pack; }
};

struct BatchList {
  std::vector<Extent> extents = {};
  Offset purged_at_start{0};                 ///< the source's `purged_below` when the list began
  std::int64_t began_ms = 0, packed_ms = 0;  ///< the times of its first extent, and of its first packed one

  bool empty() const { return extents.empty(); }
  std::uint64_t size_bytes() const;
  std::size_t chunks() const;
};

struct ArchivedPartition {
  BatchList list = {};
  BatchList renewal = {};  ///< a smaller list, which replaces the other when it has reached the end
};

struct Part {
  std::vector<ObjectRef> checkpoint;  ///< the pieces of its file
  std::map<PartitionId, ArchivedPartition> partitions;

  std::set<ObjectRef> objects() const;
  /// The room that a restore needs.
  std::uint64_t disk_bytes() const;
};

pb::ArchivedObject message_of(const ObjectRef& object);
ObjectRef object_of(const pb::ArchivedObject& message);

std::string encode_part(const Part& part);
/// nullopt: the bytes break the format or an invariant.
std::optional<Part> decode_part(std::string_view bytes);
/// Blocking. Errors: as SealedObjects::get().
Result<Part> read_part(Site& site, const GroupFolder& folder, const ObjectRef& object);

/// Whether an object is in a listing of its folder, with its full size.
bool is_listed(const std::vector<storage::ListedObject>& listing, const GroupFolder& folder, const ObjectRef& object);

}  // namespace sluice::broker::archive
