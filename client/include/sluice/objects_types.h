// The classes behind sluice/objects.h. They have a namespace of their own, for the same reason as those of
// config_types.h. Copies are handles of one thing. Any thread may call any function, and none blocks.
#pragma once

#include <sluice/objects_values.h>

/// The classes of buckets. sluice/objects.h makes them `sluice::Bucket` and so on.
namespace sluice_objects {

/// Reads one version of an object, with constant memory. The end of the last handle ends the download.
class ObjectReader {
 public:
  /// An object without a download. Bucket::read() makes usable ones.
  ObjectReader() = default;

  /// Describes the whole object.
  ObjectInfo info() const;
  /// Returns the next piece, of at most 512 KiB. Only one call at a time is possible. A read of the whole object checks the
  /// digest before it returns the last piece. Errors: corrupt (a chunk is missing, or the digest differs), not_found (the
  /// object was removed and collected meanwhile), io_error, unauthorized, timed_out. The last three let the reader go on.
  sluice::Pending<ObjectPiece> next() const;

  struct Impl;
  explicit ObjectReader(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// Writes an object piece by piece, with constant memory. Wait for each call before the next one; only abort() may come at
/// any time. An upload without finish() or abort() stays for a day, and Bucket::resume() continues it.
///
/// These errors end the handle: no_space (the bucket or a disk is full), too_large, in_use (another handle has continued
/// the upload), not_found (it was finished, aborted or collected). So does any other failure to store its bytes.
class Upload {
 public:
  /// An object without an upload. Bucket::upload() and Bucket::resume() make usable ones.
  Upload() = default;

  /// Returns the id for Bucket::resume(): 32 hexadecimal digits.
  std::string id() const;
  /// Returns the note of UploadOptions.
  std::string note() const;
  /// Returns the number of bytes so far. After Bucket::resume(), continue with the byte at this position.
  std::uint64_t size() const;

  /// Copies and hashes a piece of any size. The call completes when there is room for the next one.
  sluice::Pending<void> write(std::string_view piece) const;
  /// Makes all bytes durable, so that any client can resume behind them. This handle may also go on.
  sluice::Pending<void> pause() const;
  /// Returns the digest of the bytes so far. If another Bucket wrote some of them, it pauses and reads them again.
  sluice::Pending<std::string> digest() const;
  /// Pauses, and reads the bytes so far.
  sluice::Pending<ObjectReader> read() const;
  /// Stores the object under a name, in place of an earlier one. The call can be repeated after these errors: conflict,
  /// corrupt (another digest was expected), invalid_argument, limit_reached (the index is full), outcome_unknown.
  sluice::Pending<ObjectInfo> finish(std::string name, PutOptions options = {}) const;
  /// Drops the upload, also after an error. It never removes a finished object. Errors: in_use (the upload stays).
  sluice::Pending<void> abort() const;

  struct Impl;
  explicit Upload(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// A bucket. Its first call loads the index into memory, and all copies share that. An object's name has 1 to 512 bytes
/// of UTF-8 without control characters. Each call sees the writes that were complete before it.
/// Errors of all calls: unknown_topic (the bucket does not exist), invalid_argument, unauthorized, timed_out, closed.
class Bucket {
 public:
  /// The revision of a name without an object.
  static constexpr std::int64_t kAbsent = -1;

  /// An object without a bucket. Client::objects() makes usable ones.
  Bucket() = default;

  /// Copies the bytes, and stores them under a name. Errors: those of upload(), Upload and Upload::finish().
  sluice::Pending<ObjectInfo> put(std::string name, std::string_view bytes, PutOptions options = {}) const;
  /// Begins an upload. Errors: no_space, too_large, limit_reached (too many uploads, or the index is full).
  sluice::Pending<Upload> upload(UploadOptions options = {}) const;
  /// Returns an unfinished upload, and changes nothing. Of two handles, the first one to write wins. Errors: not_found.
  sluice::Pending<Upload> resume(std::string id) const;

  /// Begins a download. Errors: not_found, conflict, offset_out_of_range, corrupt (the object's row is unreadable).
  sluice::Pending<ObjectReader> read(std::string name, ObjectRange range = {}) const;
  /// Reads into memory. Errors: too_large (beyond `max_bytes`), and those of read() and ObjectReader::next().
  sluice::Pending<std::string> get(std::string name, ObjectRange range = {},
                                   std::size_t max_bytes = std::size_t{256} << 20) const;
  /// Describes an object. Errors: not_found, corrupt.
  sluice::Pending<ObjectInfo> stat(std::string name) const;
  /// Lists objects. Like stat(), it needs only Read on the index.
  sluice::Pending<std::vector<ObjectInfo>> list(ObjectQuery query = {}) const;
  /// Removes an object, also from a full bucket. Errors: not_found, conflict (another revision), outcome_unknown.
  sluice::Pending<void> remove(std::string name, std::optional<std::int64_t> revision = {}) const;

  /// Returns the limits, and the space of objects and garbage.
  sluice::Pending<BucketUsage> usage() const;
  /// Collects garbage. Any number of clients may do so while others write.
  sluice::Pending<CollectReport> collect(CollectOptions options = {}) const;

  /// Returns the view of the index, for programs with their own rows (docs/internals/objects.md). It does not catch up.
  /// Don't close it. `create` creates a missing bucket.
  sluice::Pending<sluice_key_value::KeyValue> index(bool create = false) const;
  /// Returns a page of the index from memory. It is empty until a call has loaded the index.
  std::vector<sluice_key_value::KeyValueEntry> rows(const ObjectQuery& query) const;
  /// As KeyValue::write_if(). Errors: also limit_reached (the index is full, and the write adds more rows than it removes).
  sluice::Pending<std::int64_t> write_rows(std::vector<sluice_key_value::KeyValueWrite> writes) const;
  /// Returns the conditional writes that move the row of an object or upload to the trash.
  std::vector<sluice_key_value::KeyValueWrite> trash_writes(const sluice_key_value::KeyValueEntry& row) const;

  struct Impl;
  explicit Bucket(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// Creates, changes, lists and deletes buckets. The rights are those for the topics `objects.BUCKET.>`.
class Buckets {
 public:
  /// An object without a client. Client::buckets() makes usable ones.
  Buckets() = default;

  /// Creates a bucket, or completes a half-created one. Errors: topic_exists (the bucket exists), name_taken (other
  /// topics have its names), corrupt (it has lost a topic), invalid_argument, and those of Admin::create_topic().
  sluice::Pending<BucketInfo> create(BucketSpec spec) const;
  /// Changes limits. Errors: unknown_topic, name_taken, invalid_argument.
  sluice::Pending<void> set(std::string name, BucketLimits limits, bool validate_only = false) const;
  /// Lists the buckets whose data the caller may describe, by name. It loads no index.
  sluice::Pending<std::vector<BucketInfo>> list() const;
  /// Deletes a bucket with its objects, also a half-created one. Errors: unknown_topic, name_taken.
  sluice::Pending<void> remove(std::string name) const;

  struct Impl;
  explicit Buckets(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_objects
