#include "client/images/collector.h"

#include <algorithm>
#include <deque>

#include "client/images/garbage.h"

namespace sluice::images {

namespace {

/// Each look needs the broker. So an outage, which also stops the pushes, counts as one look at most.
constexpr int kLooksOfAWatch = 6;
/// Clients leave uploads open, for instance after a refused mount. A writer renews its row long before this time.
constexpr std::chrono::milliseconds kLongestSilence = std::chrono::hours(1);
constexpr std::size_t kChangesOfAWrite = 200, kBytesOfAWrite = 512U << 10;

}  // namespace

/// Each step catches up, plans one stage from the rows, and writes its changes.
class Collector::Run : public std::enable_shared_from_this<Run> {
 public:
  Run(Bucket bucket, CollectorOptions options) : bucket_(std::move(bucket)), options_(options) {
    if (!options_.now) return;
    options_.waits = {.mark = {}, .unlink = {}, .object = {}};
    options_.bucket.trash_wait = {};
  }

  void step(std::int64_t now_ms, Done<CollectedImages> done) {
    now_ms_ = now_ms;
    done_ = std::move(done);
    report_.pause = {};
    if (stage_ == Stage::bucket) return collect_bucket();
    catch_up(bucket_, [self = shared_from_this()](Result<ViewedIndex> index) {
      if (!index) return self->answer(index.error());
      self->stage_ == Stage::objects ? self->plan_objects(*index) : self->plan_links(*index);
      self->write_changes(*index, {});
    });
  }

 private:
  enum class Stage { mark, unlink, objects, bucket };
  struct Change {
    Writes writes = {};
    std::size_t* count = nullptr;  ///< in report_, if it counts
  };

  bool is_due(const KeyValueEntry& row, std::chrono::milliseconds wait) const {
    return wait.count() == 0 || row.timestamp_ms <= now_ms_ - wait.count();
  }

  /// Takes the links of repositories with pushes out of the list.
  void spare_pushes(const Index& index, std::vector<KeyValueEntry>& links) {
    const std::int64_t idle_ms = std::min(options_.bucket.upload_idle, kLongestSilence).count();
    pushes_.look(index, idle_ms == 0 ? INT64_MAX : now_ms_ - idle_ms);
    auto& spared = report_.spared;
    spared.clear();
    for (KeyValueEntry& link : std::exchange(links, {})) {
      const std::string repository(split_key(link.key).repository);
      if (const auto uploads = pushes_.pushes_to(repository)) {
        if (spared.empty() || spared.back().repository != repository) spared.push_back({repository, 0, *uploads});
        ++spared.back().links;
      } else {
        links.push_back(std::move(link));
      }
    }
  }

  void plan_links(const Index& index) {
    auto links = unreferenced_links(index);
    if (options_.now) spare_pushes(index, links);
    if (options_.now && !links.empty() && options_.watch.count() > 0 && looks_++ < kLooksOfAWatch) {
      report_.pause = options_.watch / kLooksOfAWatch;
      return;
    }
    for (const KeyValueEntry& link : links) {
      const bool is_marked = link.value == kMarkedLink;
      if (stage_ == Stage::mark && !is_marked && is_due(link, options_.waits.mark))
        changes_.push_back({{{link.key, std::string(kMarkedLink), link.revision}}, &report_.marked_links});
      if (stage_ == Stage::unlink && is_marked && is_due(link, options_.waits.unlink))
        changes_.push_back({{{.key = link.key, .revision = link.revision}}, &report_.removed_links});
    }
    report_.waiting_links = links.size() - changes_.size();
    stage_ = stage_ == Stage::mark && !links.empty() ? Stage::unlink : Stage::objects;
    looks_ = 0;
  }

  void plan_objects(const Index& index) {
    for (const KeyValueEntry& object : unreferenced_objects(index))
      if (is_due(object, options_.waits.object))
        changes_.push_back({bucket_.trash_writes(object), &report_.trashed_objects});
    for (const KeyValueEntry& row : empty_repositories(index))
      changes_.push_back({.writes = {{.key = row.key, .revision = row.revision}}});
    stage_ = Stage::bucket;
  }

  /// Drops the changes whose rows somebody else has written. They never get a newer revision, which would break rule 2.
  std::vector<Change> take_changes(const Index& index) {
    const auto is_current = [&](const KeyValueWrite& write) {
      const auto row = index.get(write.key);
      return !write.revision || *write.revision == (row ? row->revision : KeyValue::kAbsent);
    };
    std::vector<Change> taken;
    for (std::size_t bytes = 0; !changes_.empty() && taken.size() < kChangesOfAWrite && bytes < kBytesOfAWrite;
         changes_.pop_front()) {
      if (!std::ranges::all_of(changes_.front().writes, is_current)) continue;
      taken.push_back(std::move(changes_.front()));
      for (const KeyValueWrite& write : taken.back().writes) bytes += write.value ? write.value->size() : 0;
    }
    return taken;
  }

  void write_changes(const ViewedIndex& index, Attempts attempts) {
    const std::vector<Change> taken = take_changes(index);
    if (taken.empty()) return answer(report_);
    Writes writes;
    for (const Change& change : taken) writes.insert(writes.end(), change.writes.begin(), change.writes.end());
    bucket_.write_rows(std::move(writes)).then([=, self = shared_from_this()](Result<std::int64_t> written) mutable {
      if (!written && !may_try_again(written.error(), attempts)) return self->answer(written.error());
      for (const Change& change : taken) {
        if (!written) self->changes_.push_front(change);
        if (written && change.count != nullptr) ++*change.count;
      }
      self->write_changes(index, written ? Attempts() : attempts);
    });
  }

  void collect_bucket() {
    bucket_.collect(options_.bucket).then([self = shared_from_this()](Result<CollectReport> collected) {
      if (!collected && collected.error().code != ErrorCode::unknown_topic) return self->answer(collected.error());
      self->report_.bucket = collected.value_or(CollectReport());
      self->report_.finished = true;
      self->answer(self->report_);
    });
  }

  void answer(Result<CollectedImages> outcome) { std::exchange(done_, nullptr)(std::move(outcome)); }

  const Bucket bucket_;
  CollectorOptions options_;
  Stage stage_ = Stage::mark;
  int looks_ = 0;  ///< of this stage
  PushWatch pushes_;
  std::deque<Change> changes_;
  CollectedImages report_;
  std::int64_t now_ms_ = 0;
  Done<CollectedImages> done_;
};

Collector::Collector(Bucket bucket, CollectorOptions options)
    : run_(std::make_shared<Run>(std::move(bucket), options)) {}

void Collector::step(std::int64_t now_ms, Done<CollectedImages> done) const { run_->step(now_ms, std::move(done)); }

}  // namespace sluice::images
