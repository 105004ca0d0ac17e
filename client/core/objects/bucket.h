// The state that all calls of one Bucket share, and the calls that need only its index (docs/internals/objects.md).
//
// Thread safety: the loop's thread, except for the constants. Owner: the handles, uploads, readers and collections share
// it. Its end closes the view and the producers.
#pragma once

#include <limits>

#include "client/core/objects/bucket_data.h"
#include "client/core/objects/bucket_space.h"
#include "client/core/objects/bucket_topics.h"
#include "client/core/objects/chunk_window.h"
#include "client/core/objects/content_hash.h"

namespace sluice::objects {

struct StoredObject {
  std::string name;
  std::int64_t revision = 0;
  ObjectRow row;

  ObjectInfo info() const { return {name, row.size(), row.digest, revision, row.time_ms, row.expires_ms}; }
};

/// The hash of a paused upload. An upload only grows, so its size identifies its content.
struct PausedHash {
  std::uint64_t size = 0;
  ContentHash hash;
};

/// The progress of the bounded collections.
struct CollectionPlace {
  std::map<std::string_view, std::string> after;  ///< the last visited key, by the kind of row
  /// The rows of each kind that the next piece may visit. The first piece visits all, because a program may make only
  /// one call. That costs less than the load of the index.
  std::uint64_t visits = std::numeric_limits<std::uint32_t>::max();
  bool is_running = false;
};

/// Earlier sweeps have left no stray chunks below these offsets.
struct SweptOffsets {
  std::string topic_id;
  std::map<std::int32_t, std::int64_t> by_partition = {};
};

Result<void> check_object_name(std::string_view name);

}  // namespace sluice::objects

struct sluice_objects::Bucket::Impl : std::enable_shared_from_this<Impl> {
  Impl(sluice::objects::CorePtr on, std::string bucket, const BucketOptions& chosen);
  void let_go() {}

  std::int64_t now_ms() const { return core->cluster.wall_ms(); }
  sluice::Error error(sluice::ErrorCode code, std::string_view predicate) const {
    return sluice::objects::bucket_error(code, name, predicate);
  }

  // These use the loaded index. An expired object counts as absent.
  sluice::Result<sluice::objects::StoredObject> find(const std::string& object) const;
  /// Errors: conflict.
  sluice::Result<void> check_revision(const std::string& object, std::optional<std::int64_t> expected) const;
  std::vector<ObjectInfo> list(const ObjectQuery& query) const;
  BucketUsage usage(const BucketInfo& info) const { return sluice::objects::count_usage(index, info, now_ms()); }
  /// A partition without a leader tells no size, so its rows stand in.
  void add_unserved_bytes(sluice::objects::BucketState& state);
  void remove(const std::string& object, std::optional<std::int64_t> revision, sluice::SteadyTime deadline,
              const sluice::objects::Done<void>& done);
  void keep_hash(const std::string& upload, sluice::objects::PausedHash hash);

  /// Describes the topics, and then catches up with the index.
  void survey(bool create, const sluice::objects::Done<sluice::objects::BucketState>& done);
  /// Gives the error for bytes that don't fit. It first collects, and asks for a compaction if that would free space.
  void refuse_as_full(const sluice::objects::BucketState& state, std::uint64_t bytes,
                      const sluice::objects::Done<void>& done);

  const sluice::objects::CorePtr core;
  const std::string name;
  const BucketOptions options;
  const sluice::objects::BucketTopics topics;
  sluice::objects::BucketIndex index;
  sluice::objects::BucketData data;
  sluice::objects::ChunkWindow window;
  sluice::objects::CollectionPlace collection;
  sluice::objects::SweptOffsets swept;
  std::set<std::int32_t> stopped;                             ///< the partitions that served nothing at the last survey
  std::map<std::string, sluice::objects::PausedHash> paused;  ///< by upload; at most `max_uploads`
  std::map<std::string, std::int32_t> beginning;  ///< the partitions of the uploads whose first row is under way

 private:
  BucketUsage usage_when_full_;
  std::map<std::int32_t, std::uint64_t> listed_bytes_;
  sluice::SteadyTime next_usage_{0}, next_listing_{0}, next_compaction_{0};
};
