// Reads forward in one partition of a bucket's data, up to a last offset. It subscribes at the first fetch, and again
// to skip a long gap.
//
// Invariant: it holds one delivery, and its subscription holds at most `chunks_in_flight` chunks.
// Thread safety: the loop's thread. Owner: a reader or a sweep, which each `done` must keep alive.
#pragma once

#include "client/core/objects/bucket.h"

namespace sluice::objects {

class DataCursor {
 public:
  DataCursor(const Bucket::Impl& bucket, std::int32_t partition, std::int64_t last_offset)
      : bucket_(bucket), partition_(partition), last_offset_(last_offset) {}
  ~DataCursor() { unsubscribe(); }
  DataCursor(const DataCursor&) = delete;
  DataCursor& operator=(const DataCursor&) = delete;

  /// All records below this offset were taken or skipped.
  std::int64_t position() const { return position_; }
  void skip_to(std::int64_t offset) { position_ = std::max(position_, offset); }
  /// Returns the next record that has arrived, or nullptr.
  const Record* take();
  /// Keeps that record valid. It holds no credit.
  const std::shared_ptr<const void>& owner() const { return owner_; }
  /// Waits for more records. Errors: timed_out, io_error, offset_out_of_range (the partition ends earlier), and those of a subscription.
  void fetch(const Done<void>& done);

 private:
  void subscribe(const Done<void>& done);
  void unsubscribe();
  void await_batch(SteadyTime deadline, const Done<void>& done);
  void explain_silence(SteadyTime deadline, const Done<void>& done);
  void accept(const Batch& batch);
  void interrupted(const Error& why, const Done<void>& done);

  const Bucket::Impl& bucket_;
  const std::int32_t partition_;
  const std::int64_t last_offset_;
  std::shared_ptr<Subscriber::Impl> subscriber_;
  std::span<const Record> records_;
  std::shared_ptr<const void> owner_;
  std::int64_t position_ = 0, fetched_ = 0;
  int interruptions_ = 0;  ///< since the last progress
  SteadyTime gives_up_at_{0};
};

}  // namespace sluice::objects
