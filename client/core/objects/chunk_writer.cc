#include "client/core/objects/chunk_writer.h"

#include "client/core/key_value/view_call.h"

namespace sluice::objects {

namespace {
/// A slow writer renews its row after this time, so that collectors don't take it for idle.
constexpr Nanos kRenewRowAfter = std::chrono::minutes(10);
constexpr std::int64_t kCallEveryMs = 1000;
constexpr int kAbortAttempts = 16;
constexpr std::uint32_t kClusterChunksInOne = 4;
/// Between two checks, a writer takes one of so many shares of the free space.
constexpr std::uint64_t kSharesOfRoom = 64, kLargestShareBytes = 32U << 20, kTightShareBytes = 4U << 20;
/// The latest chunks of a rival count twice until its next write, so a writer waits a little before it gives up.
constexpr int kClaimAttempts = 20;
constexpr Nanos kClaimPause = std::chrono::milliseconds(100);

bool is_in_cluster(const Bucket::Impl& bucket) { return bucket.core->cluster.nodes().size() > 1; }
}  // namespace

std::uint32_t chunk_bytes_of_new_upload(const Bucket::Impl& bucket) {
  const std::uint32_t most = bucket.options.chunk_bytes;
  return is_in_cluster(bucket) && most == BucketOptions().chunk_bytes ? most / kClusterChunksInOne : most;
}

Error no_upload(const Bucket::Impl& bucket, std::string_view id) {
  return bucket.error(ErrorCode::not_found,
                      fmt::format("has no upload {}; it may be finished, aborted or collected", quoted_key(id)));
}

ChunkWriter::ChunkWriter(BucketPtr bucket, ObjectRow row, std::int64_t revision)
    : bucket_(std::move(bucket)),
      row_(std::move(row)),
      revision_(revision),
      next_number_(row_.reserved),
      saved_at_(now()) {
  row_.claimed = 0;
}

Error ChunkWriter::fail(const Error& why) {
  if (!failure_) failure_ = why.code == ErrorCode::unknown_topic ? no_bucket(bucket_->name) : why;
  called_ms_ = 0;
  return *failure_;
}

bool ChunkWriter::wants_call() const { return std::abs(bucket_->now_ms() - called_ms_) >= kCallEveryMs; }

// ---- Chunks ----

void ChunkWriter::send(std::deque<std::string>& chunks, bool all, const Done<void>& done) {
  if (failure_) {
    chunks.clear();
    return done(*failure_);
  }
  called_ms_ = bucket_->now_ms();
  const Done<void> again = [this, &chunks, all, done](const Result<void>& step) {
    step ? send(chunks, all, done) : done(fail(step.error()));
  };
  while (!chunks.empty() && (all || chunks.front().size() >= row_.chunk_bytes)) {
    const std::string_view chunk = std::string_view(chunks.front()).substr(0, row_.chunk_bytes);
    const auto bytes = static_cast<std::uint32_t>(chunk.size());
    if (in_flight_.size() >= most_in_flight()) return await_oldest(again);
    if (next_number_ == row_.reserved || bytes > room_bytes_ || now() - claimed_at_ > kClaimLife / 2)
      return find_room(bytes, again);
    in_flight_.push_back(
        {next_number_, bytes, now(), bucket_->data.publish(row_.partition, {row_.upload, next_number_}, chunk)});
    ++next_number_;
    room_bytes_ -= bytes;
    // put() cuts its content before it knows the size of the chunks.
    if (chunks.front().erase(0, bytes).empty()) chunks.pop_front();
  }
  // The writer of a near cluster may share its cores. It waits here, and so hashes nothing while the nodes work.
  if (!in_flight_.empty() && (all || most_in_flight() == 1 || in_flight_.front().outcome.ready()))
    return await_oldest(again);
  if (!all && now() - saved_at_ > kRenewRowAfter) return save(again);
  done({});
}

std::uint32_t ChunkWriter::in_own_chunks(std::uint32_t chunks) const {
  return chunks * std::clamp(bucket_->options.chunk_bytes / row_.chunk_bytes, 1U, kClusterChunksInOne);
}

std::uint32_t ChunkWriter::most_in_flight() const {
  const std::uint32_t most = in_own_chunks(bucket_->options.chunks_in_flight);
  if (!is_in_cluster(*bucket_)) return most;
  // A reservation measures the round trip, so it must not queue behind chunks.
  return next_number_ == row_.reserved ? 1 : bucket_->window.chunks(most);
}

void ChunkWriter::await_oldest(const Done<void>& done) {
  const Flight oldest = std::move(in_flight_.front());
  in_flight_.pop_front();
  ++unsettled_;
  const bool is_timed = oldest.bytes == row_.chunk_bytes && !oldest.outcome.ready();
  await(bucket_->core, oldest.outcome,
        [this, number = oldest.number, bytes = oldest.bytes, sent_at = oldest.sent_at, is_timed,
         done](const Result<Published>& stored) {
          if (stored && is_timed) bucket_->window.note_chunk(now() - sent_at);
          if (stored || stored.error().code != ErrorCode::outcome_unknown) --unsettled_;
          done(stored ? add_to_extents(number, bytes, stored->offset) : stored.error());
        });
}

Result<void> ChunkWriter::add_to_extents(std::uint32_t number, std::uint32_t bytes, std::int64_t offset) {
  ObjectExtent* const last = row_.extents.empty() ? nullptr : &row_.extents.back();
  if (offset <= (last != nullptr ? last->last_offset : -1))
    return bucket_->error(ErrorCode::corrupt, "has lost chunks of this upload; begin it again");
  has_news_ = true;
  if (last != nullptr && last->bytes == std::uint64_t{number - last->first_chunk} * row_.chunk_bytes &&
      row_.chunks_of(*last) < in_own_chunks(bucket_->options.reserved_chunks)) {
    last->last_offset = offset;
    last->bytes += bytes;
    return {};
  }
  if (row_.extents.size() >= bucket_->options.max_extents)
    return bucket_->error(ErrorCode::too_large,
                          fmt::format("takes objects of up to {} extents; send more bytes between "
                                      "two pauses of an upload",
                                      bucket_->options.max_extents));
  row_.extents.push_back({number, offset, offset, bytes});
  return {};
}

// ---- Space ----

void ChunkWriter::begin(const BucketState& state, std::uint64_t expected_size, const Done<void>& done) {
  claim_room(state, expected_size, done);
}

std::uint64_t ChunkWriter::sent_bytes() const {
  std::uint64_t bytes = row_.size();
  for (const Flight& flight : in_flight_) bytes += flight.bytes;
  return bytes;
}

/// The heads of its first chunks don't count, so that a small bucket takes an object of its own size.
std::uint64_t ChunkWriter::available_in(const BucketState& state, std::uint64_t of_others) const {
  const std::uint64_t heads = std::min(row_.size(), kLargestShareBytes) / row_.chunk_bytes * kChunkOverheadBytes;
  const std::uint64_t most = state.info.max_bytes + heads;
  return most - std::min(most, state.info.used_bytes + (sent_bytes() - row_.size()) + of_others);
}

void ChunkWriter::find_room(std::uint64_t bytes, const Done<void>& done) {
  if (is_tight_ && !in_flight_.empty()) return await_oldest(done);
  bucket_->topics.describe(or_fail(done, [this, bytes, done](BucketState state) {
    bucket_->add_unserved_bytes(state);
    bytes <= available_in(state, 0) ? claim_room(state, bytes, done) : refuse(state, bytes, done);
  }));
}

void ChunkWriter::claim_room(const BucketState& state, std::uint64_t bytes, const Done<void>& done) {
  ttl_ = state.info.ttl;
  const bool is_held = bytes == 0 || (sent_bytes() + bytes <= row_.claimed && now() - claimed_at_ < kClaimLife);
  row_.claimed = std::max(row_.claimed, sent_bytes() + bytes);
  reserve(or_fail(done, [this, state, is_held, done] {
    const std::uint64_t available =
        available_in(state, claimed_by_others(bucket_->index, revision_, bucket_->now_ms()));
    const bool is_ample = available >= row_.claimed - sent_bytes() + kSharesOfRoom * kTightShareBytes;
    if (!is_held && !is_ample) return confirm_claim(kClaimAttempts, done);
    take_room(available);
    done({});
  }));
}

/// It reads the claims before the sizes. So the bytes of a rival that finishes meanwhile are in at least one of them.
void ChunkWriter::confirm_claim(int attempts, const Done<void>& done) {
  if (failure_) return done(*failure_);
  if (!in_flight_.empty())
    return await_oldest(or_fail(done, [this, attempts, done] { confirm_claim(attempts, done); }));
  const std::uint64_t of_others = claimed_by_others(bucket_->index, revision_, bucket_->now_ms());
  bucket_->topics.describe(or_fail(done, [this, attempts, of_others, done](BucketState state) {
    bucket_->add_unserved_bytes(state);
    const std::uint64_t needed = row_.claimed - sent_bytes(), available = available_in(state, of_others);
    if (needed <= available) {
      take_room(available);
      return done({});
    }
    if (attempts == 1 || needed > available_in(state, 0)) return refuse(state, needed, done);
    bucket_->core->runtime->clock().call_after(kClaimPause,
                                               [this, attempts, done] { confirm_claim(attempts - 1, done); });
  }));
}

void ChunkWriter::take_room(std::uint64_t available_bytes) {
  const std::uint64_t share = std::min(available_bytes / kSharesOfRoom, kLargestShareBytes);
  room_bytes_ = std::max(share, std::min<std::uint64_t>(row_.claimed - sent_bytes(), row_.chunk_bytes));
  is_tight_ = share < kTightShareBytes;
  claimed_at_ = now();
}

void ChunkWriter::refuse(const BucketState& state, std::uint64_t bytes, const Done<void>& done) {
  if (!in_flight_.empty()) return await_oldest(done);  // these may have counted twice
  // The row gets all chunks, so that they don't count as garbage, and the upload can resume behind them.
  pause(or_fail(done, [this, state, bytes, done] { bucket_->refuse_as_full(state, bytes, done); }));
}

// ---- The row ----

void ChunkWriter::reserve(const Done<void>& done) {
  if (next_number_ >= kMaxChunkNumbers)
    return done(bucket_->error(ErrorCode::too_large, "has no chunk numbers left for this upload; begin it again"));
  row_.reserved = std::min(next_number_ + in_own_chunks(bucket_->options.reserved_chunks), kMaxChunkNumbers);
  save(done);
}

void ChunkWriter::pause(const Done<void>& done) {
  const bool had_claim = std::exchange(row_.claimed, 0) > row_.size();
  if (!has_news_ && !had_claim) return done(check_row());
  row_.reserved = next_number_;
  save(done);
}

void ChunkWriter::save(const Done<void>& done) {
  if (failure_) return done(*failure_);
  row_.time_ms = bucket_->now_ms();
  sent_row_ = encode_object_row(row_);
  bucket_->index.write({{upload_key(row_.upload), sent_row_, revision_}},
                       [this, began = now(), done](const Result<std::int64_t>& stored) {
                         if (!stored) {
                           const Error& why = stored.error();
                           if (why.code == ErrorCode::conflict) sent_row_.clear();
                           return done(fail(why.code == ErrorCode::conflict ? check_row().error_or(why) : why));
                         }
                         revision_ = *stored;
                         saved_at_ = now();
                         bucket_->window.note_row(saved_at_ - began);
                         has_news_ = false;
                         owns_row_ = true;
                         done({});
                       });
}

ObjectRow ChunkWriter::written() const {
  ObjectRow row = row_;
  row.reserved = next_number_;
  row.claimed = 0;
  return row;
}

Result<void> ChunkWriter::check_row() const {
  const std::int64_t actual = bucket_->index.revision_of(upload_key(row_.upload));
  if (actual == revision_) return {};
  if (actual == Bucket::kAbsent) return no_upload(*bucket_, row_.upload);
  return bucket_->error(ErrorCode::in_use, fmt::format("has another writer for the upload {}", row_.upload));
}

// ---- Aborting ----

void ChunkWriter::abort(const Done<void>& done) {
  fail(no_upload(*bucket_, row_.upload));
  if (!in_flight_.empty()) return await_oldest([this, done](const Result<void>&) { abort(done); });
  move_to_trash(kAbortAttempts, done);
}

/// An upload has no downloads. So its trash is due at once, unless chunks may still arrive.
void ChunkWriter::move_to_trash(int attempts, const Done<void>& done) {
  std::optional<KeyValueEntry> entry = bucket_->index.get(upload_key(row_.upload));
  if (!entry) return done({});
  const bool is_current = entry->revision == revision_;
  if (!is_current && entry->value != sent_row_) return done(check_row());
  const bool is_paused =
      !row_.extents.empty() && row_.extents.back().first_chunk + row_.chunks_of(row_.extents.back()) == row_.reserved;
  if (is_current) entry->value = encode_object_row(written());
  const bool is_due = unsettled_ == 0 && is_current && (owns_row_ || is_paused);
  bucket_->index.write(moves_to_trash(*entry, is_due ? 0 : bucket_->now_ms()),
                       [this, attempts, done](const Result<std::int64_t>& stored) {
                         if (stored) return done({});
                         if (stored.error().code != ErrorCode::conflict || attempts == 1) return done(stored.error());
                         move_to_trash(attempts - 1, done);
                       });
}

}  // namespace sluice::objects
