#include "client/core/objects/reader.h"

#include "client/core/key_value/view_call.h"
#include "client/core/platform/admin.h"

namespace sluice::objects {

namespace {

Result<ReaderPtr> make_reader(const BucketPtr& bucket, const std::string& name, const ObjectRange& range) {
  Result<StoredObject> object = bucket->find(name);
  if (!object) return object.error();
  if (const auto same = bucket->check_revision(name, range.revision); !same) return same.error();
  if (range.from > object->row.size())
    return bucket->error(ErrorCode::offset_out_of_range,
                         fmt::format("has {} bytes in {}, so a read can't begin at byte {}", object->row.size(),
                                     quoted_key(name), range.from));
  return std::make_shared<ObjectReader::Impl>(bucket, object_key(name), std::move(*object), range);
}

/// Returns the highest offset that a chunk with a byte below `end` can have.
std::int64_t last_offset_below(const ObjectRow& row, std::uint64_t end) {
  for (const ObjectExtent& extent : row.extents) {
    const auto chunks = static_cast<std::int64_t>((end + row.chunk_bytes - 1) / row.chunk_bytes);
    if (end <= extent.bytes) return extent.last_offset - (row.chunks_of(extent) - chunks);
    end -= extent.bytes;
  }
  return -1;
}

/// A deposed leader of the index shows a collected object as present. After the pause it names no end any more,
/// and a node that is cut off from the majority fails the catch-up.
void outlast_deposed_leader(const BucketPtr& bucket, const Done<void>& done) {
  bucket->core->runtime->clock().call_after(std::chrono::seconds(1), [bucket, done] {
    await(bucket->core, Admin(std::make_shared<Admin::Impl>(bucket->core)).catch_up(bucket->options.timeout), done);
  });
}

}  // namespace

void open_reader(const BucketPtr& bucket, const std::string& name, const ObjectRange& range,
                 const Done<ReaderPtr>& done) {
  if (!range.catch_up && bucket->index.is_loaded())
    if (const auto reader = make_reader(bucket, name, range)) return done(reader);
  bucket->index.catch_up(or_fail(done, [bucket, name, range, done] { done(make_reader(bucket, name, range)); }));
}

}  // namespace sluice::objects

namespace sluice_objects {

using namespace sluice;
using namespace sluice::objects;

ObjectReader::Impl::Impl(BucketPtr in, std::string key, StoredObject stored, const ObjectRange& range)
    : bucket(std::move(in)),
      object(std::move(stored)),
      key_(std::move(key)),
      at_(range.from),
      end_(at_ + std::min(object.row.size() - at_, range.length.value_or(object.row.size()))),
      cursor_(*bucket, object.row.partition, last_offset_below(object.row, end_)) {
  if (range.check_digest && bytes_left() == object.row.size()) hash_.emplace();
}

void ObjectReader::Impl::next(const Done& done) {
  if (failure_) return done(*failure_);
  if (has_lost_piece)
    return done(make_error(ErrorCode::cancelled, "a piece of this download was dropped; read again from its position"));
  if (std::exchange(busy_, true))
    return done(make_error(ErrorCode::invalid_argument, "next() of a reader is called while another one waits"));
  find_chunk([self = shared_from_this(), done](Result<ObjectPiece> piece) {
    self->busy_ = false;
    if (const ErrorCode code = piece.error_or({}).code; code == ErrorCode::corrupt || code == ErrorCode::not_found)
      self->failure_ = piece.error();
    done(std::move(piece));
  });
}

void ObjectReader::Impl::read_all(const Callback<void(std::string_view)>& take, const objects::Done<void>& done) {
  next(on_loop<ObjectPiece>(bucket->core,
                            or_fail(done, [self = shared_from_this(), take, done](const ObjectPiece& piece) {
                              take(piece.bytes);
                              piece.last ? done({}) : self->read_all(take, done);
                            })));
}

void ObjectReader::Impl::find_chunk(const Done& done) {
  if (at_ == end_) return done(piece_of({}));
  const ObjectRow& row = object.row;
  while (at_ - extent_start_ >= row.extents[extent_].bytes) extent_start_ += row.extents[extent_++].bytes;
  const ObjectExtent& extent = row.extents[extent_];
  const auto nth = static_cast<std::uint32_t>((at_ - extent_start_) / row.chunk_bytes);
  const std::uint32_t number = extent.first_chunk + nth, start = nth * row.chunk_bytes;
  const std::int64_t last_offset = extent.last_offset - (row.chunks_of(extent) - 1 - nth);
  const std::string key = chunk_key({row.upload, number});
  cursor_.skip_to(extent.offset + nth);
  for (const Record* record = cursor_.take(); record != nullptr && record->offset <= last_offset;
       record = cursor_.take())
    if (record->key == key && record->value && record->value->size() == std::min(row.chunk_bytes, extent.bytes - start))
      return done(piece_of(record->value->substr(at_ - extent_start_ - start, bytes_left())));
  if (cursor_.position() > last_offset) return report_missing(number, done);
  cursor_.fetch([this, number, done](const Result<void>& fetched) {
    if (fetched) return find_chunk(done);
    fetched.error().code == ErrorCode::offset_out_of_range ? report_missing(number, done) : done(fetched.error());
  });
}

Result<ObjectPiece> ObjectReader::Impl::piece_of(std::string_view bytes) {
  at_ += bytes.size();
  if (hash_) hash_->add(bytes);
  if (hash_ && at_ == end_ && hash_->digest() != object.row.digest)
    return bucket->error(ErrorCode::corrupt,
                         fmt::format("has damaged content for {}: its digest is {} and not {}; store it again",
                                     quoted_key(object.name), hash_->digest(), object.row.digest));
  return ObjectPiece{bytes, at_ == end_, cursor_.owner()};
}

void ObjectReader::Impl::report_missing(std::uint32_t number, const Done& done, bool is_second_look) {
  bucket->index.catch_up(or_fail(done, [this, number, is_second_look, done] {
    const std::optional<KeyValueEntry> entry = bucket->index.get(key_);
    const std::string name = quoted_key(object.name);
    if (!entry || row_of(*entry).value_or(ObjectRow()).upload != object.row.upload)
      return done(
          bucket->error(ErrorCode::not_found,
                        fmt::format("no longer has this version of {}: it was collected during the read", name)));
    if (!is_second_look && bucket->core->cluster.nodes().size() > 1)
      return outlast_deposed_leader(bucket,
                                    or_fail(done, [this, number, done] { report_missing(number, done, true); }));
    done(bucket->error(ErrorCode::corrupt, fmt::format("lacks chunk {} of {}, at byte {}; store the object again, or "
                                                       "restore a backup",
                                                       number, name, at_)));
  }));
}

}  // namespace sluice_objects
