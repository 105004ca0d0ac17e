// An upload: it cuts and hashes the bytes, lets a ChunkWriter store them, and turns its row into an object.
//
// Invariant: one write replaces `upload/ID` by `object/NAME`, and moves the name's earlier row to the trash. It comes after
// the outcomes of all chunks.
// Thread safety: the call that has set `busy` owns `content`, first on the caller's thread. All else belongs to the loop's
// thread. Owner: the handles and the call under way share it.
#pragma once

#include "client/core/objects/chunk_writer.h"

namespace sluice::objects {

using UploadPtr = std::shared_ptr<Upload::Impl>;

struct UploadContent {
  std::deque<std::string> chunks;                   ///< unsent ones; all but the last are full
  std::optional<ContentHash> hash = ContentHash();  ///< of all bytes. None: another Bucket wrote the first ones

  void add(std::string_view bytes, std::size_t chunk_bytes);
};

Result<void> check_put(std::string_view name, const PutOptions& options);
Result<void> check_object_size(const Bucket::Impl& bucket, std::uint64_t size);

// upload_start.cc has these calls of Bucket.
void begin_upload(const BucketPtr& bucket, const UploadOptions& options, const Done<UploadPtr>& done);
void resume_upload(const BucketPtr& bucket, const std::string& id, const Done<UploadPtr>& done);
struct WholeObject {
  std::string name;
  PutOptions options;
  std::uint64_t size = 0;
  UploadContent content = {};
};
void put_object(const BucketPtr& bucket, const std::shared_ptr<WholeObject>& object, const Done<ObjectInfo>& done);

}  // namespace sluice::objects

/// Each `done` must keep the upload alive.
struct sluice_objects::Upload::Impl : std::enable_shared_from_this<Impl> {
  template <class T>
  using Done = sluice::objects::Done<T>;

  Impl(sluice::objects::BucketPtr in, const sluice::ObjectRow& row, std::int64_t revision);
  void let_go() {}

  void pause(const Done<void>& done);
  void digest(const Done<std::string>& done);
  void read(const Done<std::shared_ptr<ObjectReader::Impl>>& done);
  void finish(std::string name, PutOptions options, const Done<ObjectInfo>& done);
  void abort(const Done<void>& done);

  const sluice::objects::BucketPtr bucket;
  const std::string id, note;
  const std::uint32_t chunk_bytes;
  std::atomic<std::uint64_t> size;
  std::atomic<bool> busy = false;
  sluice::objects::UploadContent content;
  sluice::objects::ChunkWriter writer;

 private:
  /// The call of finish() that is under way.
  struct Finish {
    std::string name;
    PutOptions options;
    sluice::Millis ttl{0};
    sluice::SteadyTime deadline{0};
  };
  void prepare_commit(const Done<ObjectInfo>& done);
  void commit(const Done<ObjectInfo>& done);
  void lost_row(const sluice::Error& why, const Done<ObjectInfo>& done);
  void finished(const ObjectInfo& info, const Done<ObjectInfo>& done);

  Finish finish_;
  bool may_be_finished_ = false;  ///< an earlier commit has no known outcome
};
