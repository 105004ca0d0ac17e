#include "client/core/objects/collection.h"

#include "client/core/objects/bucket.h"
#include "client/core/objects/sweep.h"

namespace sluice::objects {

namespace {

// The limits of one round. A bounded piece has one round for each kind of row.
constexpr std::size_t kRoundWrites = 512, kRoundRowBytes = 512U << 10, kRoundTombstones = 8192;
constexpr std::uint64_t kRoundVisits = 4096;  ///< of a full collection, so that the loop is not held up
constexpr std::uint64_t kVisitsPerCall = 16;
constexpr int kMostConflicts = 8;  ///< in a row; the rows are then left to the other collector

struct Round {
  CollectReport report;  ///< of the whole collection, if the round succeeds
  std::string after;     ///< the last key that needs no more work
  std::vector<Tombstone> tombstones = {};
  std::vector<KeyValueWrite> writes = {};
  std::set<std::string> uploads = {};
  std::size_t row_bytes = 0;
  bool is_last = true;

  bool is_full() const {
    return writes.size() >= kRoundWrites || row_bytes >= kRoundRowBytes || tombstones.size() >= kRoundTombstones;
  }
};

/// Each `done` keeps it alive.
class Collection {
 public:
  Collection(BucketPtr bucket, const CollectOptions& options, std::uint64_t visits)
      : bucket_(std::move(bucket)), options_(options), visits_(options.all ? kRoundVisits : visits) {}

  void run(const Done<void>& done) {
    const Done<void> moved =
        or_fail(done, [this, done] { options_.all ? sweep_and_empty(done) : visit(kTrashRows, done); });
    visit(kUploadRows, or_fail(done, [this, moved] { visit(kObjectRows, moved); }));
  }
  const CollectReport& report() const { return report_; }

 private:
  /// The sweep comes first, because it need not read the chunks of rows. Its failure does not keep the trash.
  void sweep_and_empty(const Done<void>& done) {
    sweep_chunks(bucket_, [this, done](const Result<Swept>& swept) {
      if (swept) {
        report_.stray_chunks = swept->chunks;
        report_.freed_bytes += swept->bytes;
        dirty_ = swept->dirty;
      }
      const Done<void> requested = or_fail(done, [swept, done] { swept ? done({}) : done(swept.error()); });
      visit(kTrashRows, or_fail(done, [this, requested] { bucket_->data.request_compaction(dirty_, requested); }));
    });
  }

  void visit(std::string_view kind, const Done<void>& done) {
    const auto round = std::make_shared<Round>(plan(kind));
    const Done<std::int64_t> written = [this, kind, round, done](const Result<std::int64_t>& stored) {
      if (!stored && stored.error().code != ErrorCode::conflict) return done(stored.error());
      if (!stored && options_.all && ++conflicts_ < kMostConflicts) return visit(kind, done);
      if (stored) report_ = round->report;
      conflicts_ = 0;
      after(kind) = round->is_last ? "" : round->after;
      round->is_last || !options_.all ? done({}) : visit(kind, done);
    };
    if (round->writes.empty()) return options_.all ? on_loop(bucket_->core, written)(0) : written(0);
    for (const Tombstone& tombstone : round->tombstones) dirty_.insert(tombstone.partition);
    bucket_->data.erase(round->tombstones, or_fail(done, [this, round, written] {
                          bucket_->index.write(std::move(round->writes), written);
                        }));
  }

  Round plan(std::string_view kind) {
    Round round{report_, after(kind)};
    std::uint64_t visited = 0;
    bucket_->index.scan(kind, round.after, [&](const KeyValueEntry& entry) {
      round.is_last = visited++ < visits_ && !round.is_full() && plan_row(kind, entry, round);
      if (round.is_last) round.after = entry.key;
      return round.is_last;
    });
    return round;
  }

  /// Returns false if the row needs another round.
  bool plan_row(std::string_view kind, const KeyValueEntry& entry, Round& round) const {
    const std::optional<ObjectRow> row = row_of(entry);
    const TopicLayout* const data = bucket_->core->cluster.known_topic(bucket_data_topic(bucket_->name));
    if (!row || (data != nullptr && row->partition >= std::ssize(data->partitions))) {
      ++round.report.unreadable_rows;
    } else if (kind == kTrashRows) {
      if (has_waited(*row, options_.trash_wait) && !bucket_->stopped.contains(row->partition))
        return plan_tombstones(entry, *row, round);
      ++round.report.waiting;
      round.report.waiting_bytes += row->size();
    } else if (kind == kUploadRows ? has_waited(*row, options_.upload_idle) : row->is_expired(bucket_->now_ms())) {
      if (!round.uploads.insert(row->upload).second) return false;  // a write can't have a key twice
      ++(kind == kUploadRows ? round.report.abandoned_uploads : round.report.expired_objects);
      std::ranges::move(moves_to_trash(entry, bucket_->now_ms()), std::back_inserter(round.writes));
      round.row_bytes += entry.value.size();
    } else if (kind == kUploadRows) {
      ++round.report.open_uploads;
    }
    return true;
  }

  /// A large row shrinks from its end, round by round.
  static bool plan_tombstones(const KeyValueEntry& entry, ObjectRow row, Round& round) {
    while (row.reserved > 0 && round.tombstones.size() < kRoundTombstones)
      round.tombstones.push_back({row.partition, chunk_key({row.upload, --row.reserved})});
    const std::uint64_t size = row.size();
    std::erase_if(row.extents,
                  [&](const ObjectExtent& one) { return one.first_chunk + row.chunks_of(one) > row.reserved; });
    round.report.freed_bytes += size - row.size();
    round.writes.push_back({.key = entry.key, .revision = entry.revision});
    if (row.reserved > 0)
      round.writes.back().value = encode_object_row(row);
    else
      ++round.report.removed;
    return row.reserved == 0;
  }

  /// Without a wait, a row from a clock that runs ahead is due, too.
  bool has_waited(const ObjectRow& row, Millis wait) const {
    return wait.count() <= 0 || bucket_->now_ms() - row.time_ms >= wait.count();
  }
  std::string& after(std::string_view kind) { return options_.all ? after_ : bucket_->collection.after[kind]; }

  const BucketPtr bucket_;
  const CollectOptions options_;
  const std::uint64_t visits_;
  CollectReport report_;
  std::string after_;
  std::set<std::int32_t> dirty_;  ///< a compaction would free space in these partitions
  int conflicts_ = 0;
};

void run_collection(const BucketPtr& bucket, const CollectOptions& options, std::uint64_t visits,
                    const Done<CollectReport>& done) {
  const auto collection = std::make_shared<Collection>(bucket, options, visits);
  collection->run(or_fail(done, [collection, done] { done(collection->report()); }));
}

}  // namespace

void collect_garbage(const BucketPtr& bucket, const CollectOptions& options, const Done<CollectReport>& done) {
  bucket->survey(false, or_fail(done, [bucket, options, done](const BucketState&) {
                   run_collection(bucket, options, kRoundVisits, done);
                 }));
}

void collect_piece(const BucketPtr& bucket, const Callback<void()>& done) {
  CollectionPlace& place = bucket->collection;
  place.visits += kVisitsPerCall;
  if (!bucket->options.collection || std::exchange(place.is_running, true)) return done();
  run_collection(bucket, *bucket->options.collection, std::exchange(place.visits, 0),
                 [bucket, done](const auto& report) {
                   bucket->collection.is_running = false;
                   if (!report)
                     bucket->core->log(LogLevel::info, fmt::format("a collection in the bucket '{}' has failed: {}",
                                                                   bucket->name, report.error().message));
                   done();
                 });
}

}  // namespace sluice::objects
