// The options and results of the calls in objects_types.h.
#pragma once

#include <sluice/key_value_types.h>

namespace sluice_objects {

/// The limits of a bucket. A missing one has its default in a new bucket, and stays as it is in Buckets::set().
struct BucketLimits {
  std::optional<std::uint64_t> max_bytes = {};        ///< of the data with its garbage; 10 GiB by default
  std::optional<std::chrono::milliseconds> ttl = {};  ///< the lifetime of objects stored from now on; 0 = for ever
};

/// A bucket to create.
struct BucketSpec {
  std::string name = {};  ///< up to 200 letters, digits, `-` and `_`
  BucketLimits limits = {};
  std::uint32_t replication = 0;  ///< 0 = the node's default
  bool validate_only = false;
};

/// A bucket in a list.
struct BucketInfo {
  std::string name = {};
  std::uint64_t max_bytes = 0;
  std::chrono::milliseconds ttl{0};  ///< 0 = for ever
  std::uint64_t used_bytes = 0;      ///< of one replica, with the garbage
  bool complete = true;              ///< false: a partition is not served, so `used_bytes` may be too low
};

/// The content of a bucket.
struct BucketUsage {
  BucketInfo bucket = {};
  std::uint64_t objects = 0, object_bytes = 0;
  std::uint64_t uploads = 0, upload_bytes = 0;  ///< unfinished ones
  std::uint64_t garbage_bytes = 0;              ///< the used bytes that belong to neither
  std::uint64_t trash_bytes = 0;  ///< the garbage that waits for collection; the rest waits for compaction
  std::uint64_t index_bytes = 0;  ///< the memory of the index in each client
};

/// The options of Bucket::collect().
struct CollectOptions {
  /// An unfinished upload goes to the trash after this time without a write.
  std::chrono::milliseconds upload_idle = std::chrono::hours(24);
  /// The chunks of a removed object stay for this time, so that downloads can end.
  std::chrono::milliseconds trash_wait = std::chrono::hours(1);
  /// Collects everything that is due, and searches the data for chunks without a row. false: only a bounded piece.
  bool all = true;
};

/// The work of one collection.
struct CollectReport {
  std::uint64_t abandoned_uploads = 0, expired_objects = 0;  ///< moved to the trash
  std::uint64_t removed = 0;                                 ///< objects and uploads that left the trash
  std::uint64_t stray_chunks = 0;                            ///< removed chunks that no row listed
  std::uint64_t freed_bytes = 0;                             ///< of both; the next compaction frees their disk space
  std::uint64_t waiting = 0, waiting_bytes = 0;              ///< trash that is not due yet
  std::uint64_t open_uploads = 0;                            ///< uploads that were spared
  std::uint64_t unreadable_rows = 0;                         ///< they stay, and prevent the search for stray chunks
};

/// The options of Client::objects().
struct BucketOptions {
  bool create = true;                    ///< put() and upload() create a missing bucket
  BucketLimits limits = {};              ///< of that bucket
  std::chrono::milliseconds timeout{0};  ///< of each step of a call, such as one chunk; 0 = that of the client
  /// The collection that follows each put and removal. None: only collect() collects.
  std::optional<CollectOptions> collection = CollectOptions{.all = false};
  // Programs can only lower the following limits.
  std::uint32_t chunk_bytes = 512U << 10;
  std::uint32_t chunks_in_flight = 8;  ///< of one upload or reader
  std::uint32_t reserved_chunks = 64;  ///< by one write of an upload's row
  std::uint32_t max_extents = 4096;    ///< of one object; each reservation and each pause begins one
  std::uint32_t max_uploads = 1000;    ///< unfinished ones in the bucket
  std::uint64_t max_object_bytes = std::uint64_t{64} << 30;
  std::uint64_t max_index_bytes = std::uint64_t{64} << 20;
};

/// A stored object.
struct ObjectInfo {
  std::string name = {};
  std::uint64_t size = 0;       ///< in bytes
  std::string digest = {};      ///< `sha256:` and 64 hexadecimal digits
  std::int64_t revision = 0;    ///< grows with each write of the name
  std::int64_t stored_ms = 0;   ///< since 1970 UTC, by the writer's clock
  std::int64_t expires_ms = 0;  ///< likewise; 0 = never
};

/// The options of Bucket::upload().
struct UploadOptions {
  std::string note = {};            ///< up to 1,024 bytes of printable text, for the program that resumes the upload
  std::uint64_t expected_size = 0;  ///< refuses at once an object that would not fit
};

/// The options of Bucket::put() and Upload::finish().
struct PutOptions {
  std::optional<std::int64_t> revision = {};  ///< the name must have it; it may be Bucket::kAbsent. None: any
  std::string digest = {};                    ///< the content must have it. Empty: any
  bool expires = true;                        ///< false exempts the object from the bucket's `ttl`
  /// The program's own rows of the index. They are written with the object, either all or none.
  std::vector<sluice_key_value::KeyValueWrite> rows = {};
};

/// The part of an object to read.
struct ObjectRange {
  std::uint64_t from = 0;                     ///< the first byte; at most the object's size
  std::optional<std::uint64_t> length = {};   ///< the most bytes. None: up to the end
  std::optional<std::int64_t> revision = {};  ///< the object must have it. None: any
  bool catch_up = true;                       ///< false trusts this client's copy of the index, if that has the name
  bool check_digest = true;                   ///< false saves CPU, if the receiver of the bytes checks the digest
};

/// A page of names, in the order of their bytes.
struct ObjectQuery {
  std::string prefix = {};
  std::string after = {};  ///< the last name of the previous page
  std::size_t limit = 0;   ///< 0 = all
};

/// Some bytes of an object.
struct ObjectPiece {
  std::string_view bytes = {};             ///< empty only behind the end
  bool last = false;                       ///< no more bytes follow
  std::shared_ptr<const void> owner = {};  ///< keeps `bytes` valid; any thread may release it
};

}  // namespace sluice_objects
