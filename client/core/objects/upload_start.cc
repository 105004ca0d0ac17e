// The three ways to an upload: a new one, a resumed one, and that of a whole object. See upload.h.
#include "client/core/objects/collection.h"
#include "client/core/objects/upload.h"
#include "protocol/base/utf8.h"

namespace sluice::objects {

namespace {

constexpr std::size_t kMaxNoteBytes = 1024;

/// Returns the partition with the fewest open uploads, so that readers skip few foreign chunks. Errors: limit_reached.
Result<std::int32_t> choose_partition(const Bucket::Impl& bucket, const BucketState& state) {
  std::map<std::string, std::int32_t> open = bucket.beginning;
  bucket.index.scan(kUploadRows, {}, [&](const KeyValueEntry& entry) {
    if (const auto row = row_of(entry)) open[row->upload] = row->partition;
    return open.size() < bucket.options.max_uploads;
  });
  if (open.size() >= bucket.options.max_uploads)
    return bucket.error(
        ErrorCode::limit_reached,
        fmt::format("has {} unfinished uploads, which is the limit; try again later, or collect the idle "
                    "ones",
                    open.size()));
  // A partition without a leader comes last, and chance decides among equals.
  std::vector<std::tuple<bool, std::size_t, std::uint64_t>> ranks;
  for (const PartitionDescription& partition : state.partitions)
    ranks.emplace_back(partition.error.has_value(), 0, bucket.core->runtime->random().next());
  for (const auto& [id, partition] : open)
    if (partition < std::ssize(ranks)) ++std::get<1>(ranks[static_cast<std::size_t>(partition)]);
  return static_cast<std::int32_t>(std::ranges::min_element(ranks) - ranks.begin());
}

/// Clients of registries begin uploads that they never use. At the limit, some of these go after an hour.
std::vector<KeyValueWrite> evictions(const Bucket::Impl& bucket) {
  constexpr Millis kIdle = std::chrono::hours(1);
  constexpr std::size_t kMostWrites = 128;
  std::vector<KeyValueWrite> writes;
  bucket.index.scan(kUploadRows, {}, [&, now = bucket.now_ms()](const KeyValueEntry& entry) {
    if (const auto row = row_of(entry); row && row->extents.empty() && now - row->time_ms >= kIdle.count())
      for (KeyValueWrite& write : moves_to_trash(entry, now)) writes.push_back(std::move(write));
    return writes.size() < kMostWrites;
  });
  return writes;
}

void add_upload(const BucketPtr& bucket, const BucketState& state, const UploadOptions& options,
                const Done<UploadPtr>& done) {
  if (options.expected_size > state.free_bytes())
    return bucket->refuse_as_full(state, options.expected_size, [done](const auto& full) { done(full.error()); });
  // A bucket at its limit has no successful put that would collect.
  const auto refuse = [bucket, done](const Error& why) {
    why.code == ErrorCode::limit_reached ? collect_piece(bucket, [why, done] { done(why); }) : done(why);
  };
  const Result<std::int32_t> partition = choose_partition(*bucket, state);
  if (!partition) {
    std::vector<KeyValueWrite> writes = evictions(*bucket);
    if (writes.empty()) return refuse(partition.error());
    return bucket->index.write(std::move(writes), [bucket, state, options, done](const Result<std::int64_t>& stored) {
      stored || stored.error().code == ErrorCode::conflict ? add_upload(bucket, state, options, done)
                                                           : done(stored.error());
    });
  }
  const ObjectRow row{.upload = bucket->core->runtime->random().topic_id().hex(),
                      .partition = *partition,
                      .chunk_bytes = chunk_bytes_of_new_upload(*bucket),
                      .note = options.note};
  const auto upload = std::make_shared<Upload::Impl>(bucket, row, Bucket::kAbsent);
  bucket->beginning[upload->id] = *partition;
  upload->writer.begin(state, options.expected_size, [upload, refuse, done](const Result<void>& begun) {
    upload->bucket->beginning.erase(upload->id);
    if (!begun && upload->writer.revision() != Bucket::kAbsent)
      return upload->abort([upload, begun, done](const Result<void>&) { done(begun.error()); });
    begun ? done(upload) : refuse(begun.error());
  });
}

void finish_or_abort(const UploadPtr& upload, WholeObject& object, const Done<ObjectInfo>& done) {
  upload->size = object.size;
  upload->content = std::move(object.content);
  upload->finish(object.name, std::move(object.options), [upload, done](const Result<ObjectInfo>& stored) {
    if (stored) return done(stored);
    // The caller does not wait a second time for a broker that is away.
    const ErrorCode code = stored.error().code;
    const bool waits =
        code != ErrorCode::outcome_unknown && code != ErrorCode::timed_out && code != ErrorCode::not_connected;
    upload->abort([upload, stored, waits, done](const Result<void>&) {
      if (waits) done(stored);
    });
    if (!waits) done(stored);
  });
}

}  // namespace

void begin_upload(const BucketPtr& bucket, const UploadOptions& options, const Done<UploadPtr>& done) {
  if (options.note.size() > kMaxNoteBytes || !is_printable(options.note))
    return done(make_error(
        ErrorCode::invalid_argument,
        fmt::format("an upload's note has up to {} bytes of UTF-8 without control characters", kMaxNoteBytes)));
  if (const auto fits = check_object_size(*bucket, options.expected_size); !fits) return done(fits.error());
  bucket->survey(bucket->options.create, or_fail(done, [bucket, options, done](const BucketState& state) {
                   add_upload(bucket, state, options, done);
                 }));
}

void resume_upload(const BucketPtr& bucket, const std::string& id, const Done<UploadPtr>& done) {
  bucket->index.catch_up(or_fail(done, [bucket, id, done] {
    const std::optional<KeyValueEntry> entry = bucket->index.get(upload_key(id));
    const std::optional<ObjectRow> row = entry ? row_of(*entry) : std::nullopt;
    if (!row) return done(no_upload(*bucket, id));
    done(std::make_shared<Upload::Impl>(bucket, *row, entry->revision));
  }));
}

void put_object(const BucketPtr& bucket, const std::shared_ptr<WholeObject>& object, const Done<ObjectInfo>& done) {
  bucket->survey(
      bucket->options.create, or_fail(done, [bucket, object, done](const BucketState& state) {
        if (const auto same = bucket->check_revision(object->name, object->options.revision); !same)
          return done(same.error());
        add_upload(bucket, state, {.expected_size = object->size},
                   or_fail(done, [object, done](const UploadPtr& upload) { finish_or_abort(upload, *object, done); }));
      }));
}

}  // namespace sluice::objects
