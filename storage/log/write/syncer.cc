#include "storage/log/write/syncer.h"

#include <string>
#include <utility>

namespace sluice::storage {

class Syncer::Sync : public std::enable_shared_from_this<Sync> {
 public:
  Sync(Syncer& syncer, LogState state, Synced done)
      : syncer_(syncer), state_(std::move(state)), done_(std::move(done)) {}

  void begin(bool marked) {
    std::vector<std::pair<std::uint64_t, std::string>> unsynced;
    const auto collect = [&](std::span<Segment> segments) {
      for (Segment& segment : segments) {
        if (std::exchange(segment.unsynced, false)) unsynced.emplace_back(segment.id, log_.directory.path_of(segment));
      }
    };
    if (marked) collect(log_.segments.garbage());  // segments that were cut since the mark are still part of it
    collect(log_.segments.live());
    left_ += unsynced.size();
    for (auto& [id, path] : unsynced) sync_segment(id, std::move(path));
    if (--left_ == 0) sync_directory();
  }

 private:
  void sync_segment(std::uint64_t id, std::string path) {
    UniqueFunction<void(Result<void>)> one_less = [this, self = shared_from_this(), id](Result<void> result) {
      Segment* segment = log_.segments.find(id);
      if (!result && segment != nullptr) {  // a segment whose file is gone is not part of any later state
        segment->unsynced = true;
        if (result_) result_ = std::move(result);
      }
      if (--left_ == 0) sync_directory();
    };
    log_.directory.acquire(std::move(path), false,
                           [one_less = std::move(one_less)](Result<FilePool::Lease> file) mutable {
                             if (!file) return one_less(fail(std::move(file.error())));
                             std::move(*file).sync(std::move(one_less));
                           });
  }

  void sync_directory() {
    if (!result_) return end();
    log_.directory.sync_new_names([this, self = shared_from_this()](Result<void> result) {
      result_ = std::move(result);
      end();
    });
  }

  void end() {
    syncer_.syncing_ = false;
    if (!log_.directory.alive()) return;
    auto waiting = std::exchange(syncer_.waiting_, {});
    if (result_) {
      done_(std::move(state_));
    } else {
      done_(fail(result_.error()));
    }
    for (Synced& next : waiting) {
      if (log_.directory.alive()) syncer_.sync(std::move(next));
    }
  }

  Syncer& syncer_;
  LogParts& log_ = syncer_.log_;
  const LogDirectory::Busy busy_{log_.directory};
  LogState state_;
  Synced done_;
  std::size_t left_ = 1;  // one for begin() itself
  Result<void> result_;
};

void Syncer::sync(Synced done) {
  if (log_.directory.abandoned()) return done(fail(partition_deleted()));
  if (syncing_) return waiting_.push_back(std::move(done));
  if (!log_.segments.mark_waits()) return begin(std::move(done));
  spiller_.spill(Spiller::Kind::all, [this, done = std::move(done)](Result<void> spilled) mutable {
    if (!spilled) {
      log_.segments.drop_mark();  // gives up the checkpoint
      return done(fail(std::move(spilled.error())));
    }
    sync(std::move(done));
  });
}

void Syncer::begin(Synced done) {
  std::optional<LogState> mark = log_.segments.take_mark();
  const bool marked = mark.has_value();
  LogState state = marked ? std::move(*mark) : log_.segments.state();
  if (!needs_sync()) return done(std::move(state));
  syncing_ = true;
  std::make_shared<Sync>(*this, std::move(state), std::move(done))->begin(marked);
}

}  // namespace sluice::storage
