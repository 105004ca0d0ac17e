// Stores the chunks of one upload, and keeps its row `upload/ID`.
//
// Invariants:
// - A chunk is sent only after a durable row has reserved its number for this writer. So no key is written twice, and the
//   row's tombstones cover all chunks.
// - The extents list only chunks whose outcomes were checked, in order. Only a failed writer has holes.
// - Each write of the row expects this writer's last revision. The first failure ends the writer.
// - The row claims space before the writer counts the claims of others. So one of two rivals sees the other.
//
// Thread safety: the loop's thread, with one call at a time besides abort().
// Owner: Upload::Impl, which each `done` must keep alive.
#pragma once

#include <deque>

#include "client/core/objects/bucket.h"

namespace sluice::objects {

class ChunkWriter {
 public:
  /// Continues behind a stored row, or prepares a new upload with the revision kAbsent.
  ChunkWriter(BucketPtr bucket, ObjectRow row, std::int64_t revision);

  /// Writes the first row of a new upload.
  void begin(const BucketState& state, std::uint64_t expected_size, const Done<void>& done);
  /// Sends the full chunks of the queue, and removes them. With `all`, it also sends the rest, and awaits all outcomes.
  void send(std::deque<std::string>& chunks, bool all, const Done<void>& done);
  /// After send() with `all`: writes the extents into the row, and gives the unused numbers back.
  void pause(const Done<void>& done);
  void abort(const Done<void>& done);
  /// Ends the writer, and returns its first failure.
  Error fail(const Error& why);

  /// From every thread: whether a piece that completes no chunk needs send(), for a failure or the row's renewal.
  bool wants_call() const;

  /// The row with all durable chunks, and without unused numbers.
  ObjectRow written() const;
  std::int64_t revision() const { return revision_; }
  /// The bucket's ttl at the last reservation.
  std::optional<Millis> ttl() const { return ttl_; }
  /// Errors: in_use or not_found, if the view shows that somebody else has changed the row.
  Result<void> check_row() const;

 private:
  struct Flight {
    std::uint32_t number = 0, bytes = 0;
    SteadyTime sent_at;
    Pending<Published> outcome;
  };
  /// The options count chunks of the full size.
  std::uint32_t in_own_chunks(std::uint32_t chunks) const;
  std::uint32_t most_in_flight() const;
  void await_oldest(const Done<void>& done);
  Result<void> add_to_extents(std::uint32_t number, std::uint32_t bytes, std::int64_t offset);
  void find_room(std::uint64_t bytes, const Done<void>& done);
  void claim_room(const BucketState& state, std::uint64_t bytes, const Done<void>& done);
  void confirm_claim(int attempts, const Done<void>& done);
  void take_room(std::uint64_t available_bytes);
  void refuse(const BucketState& state, std::uint64_t bytes, const Done<void>& done);
  std::uint64_t sent_bytes() const;
  /// The bucket's free space, less the chunks in flight and the claims of others.
  std::uint64_t available_in(const BucketState& state, std::uint64_t of_others) const;
  void reserve(const Done<void>& done);
  void save(const Done<void>& done);
  void move_to_trash(int attempts, const Done<void>& done);
  SteadyTime now() const { return bucket_->core->runtime->clock().steady(); }

  const BucketPtr bucket_;
  ObjectRow row_;
  std::int64_t revision_;
  std::string sent_row_;  ///< tells this writer's unanswered write from that of a rival
  std::uint32_t next_number_;
  SteadyTime saved_at_, claimed_at_{0};
  std::uint64_t room_bytes_ = 0;  ///< it may send so much before the next check of the space
  bool is_tight_ = false;         ///< the bucket is nearly full, so the row must list all chunks at each check
  std::optional<Millis> ttl_;
  std::deque<Flight> in_flight_;
  int unsettled_ = 0;      ///< the chunks that have left that queue, and may still arrive
  bool has_news_ = false;  ///< the stored row lacks some extents
  bool owns_row_ = false;  ///< this writer has written it
  std::optional<Error> failure_;
  std::atomic<std::int64_t> called_ms_ = 0;  ///< the time of the last send(); 0 after a failure
};

/// Other records wait while a cluster replicates a chunk. So chunks are smaller there, unless the program chose their size.
std::uint32_t chunk_bytes_of_new_upload(const Bucket::Impl& bucket);
Error no_upload(const Bucket::Impl& bucket, std::string_view id);

}  // namespace sluice::objects
