// A download: it follows the extents of one row, and skips the records of other keys.
//
// Invariants:
// - A chunk counts only with its key and its size, and within the offsets of its extent. A missing one is an error.
// - A whole read returns its last piece only if the digest is right.
// Thread safety: the loop's thread, except for the constants. Owner: the handles and the call under way share it.
#pragma once

#include "client/core/objects/data_cursor.h"

namespace sluice::objects {

using ReaderPtr = std::shared_ptr<ObjectReader::Impl>;

void open_reader(const BucketPtr& bucket, const std::string& name, const ObjectRange& range,
                 const Done<ReaderPtr>& done);

}  // namespace sluice::objects

struct sluice_objects::ObjectReader::Impl : std::enable_shared_from_this<Impl> {
  using Done = sluice::objects::Done<ObjectPiece>;

  /// `key` is that of the row. The range begins within the object, or at its end.
  Impl(sluice::objects::BucketPtr in, std::string key, sluice::objects::StoredObject stored, const ObjectRange& range);
  void let_go() {}

  void next(const Done& done);
  void read_all(const sluice::Callback<void(std::string_view)>& take, const sluice::objects::Done<void>& done);
  std::uint64_t bytes_left() const { return end_ - at_; }

  const sluice::objects::BucketPtr bucket;
  const sluice::objects::StoredObject object;
  std::atomic<bool> has_lost_piece = false;  ///< the program has cancelled or dropped a call; every thread

 private:
  void find_chunk(const Done& done);
  sluice::Result<ObjectPiece> piece_of(std::string_view bytes);
  void report_missing(std::uint32_t number, const Done& done, bool is_second_look = false);

  const std::string key_;
  std::uint64_t at_;  ///< the next byte
  const std::uint64_t end_;
  std::size_t extent_ = 0;
  std::uint64_t extent_start_ = 0;  ///< the first byte of that extent
  sluice::objects::DataCursor cursor_;
  std::optional<sluice::objects::ContentHash> hash_;
  std::optional<sluice::Error> failure_;
  bool busy_ = false;
};
