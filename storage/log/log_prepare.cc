// The first use of a log's files after open(). A crash may have left more than the checkpoint states,
// which is cut or removed. Less than that is corruption. This file also removes files and directories.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "protocol/base/log.h"
#include "storage/log/log_impl.h"

namespace sluice::storage {
namespace {
using BaseAndGeneration = std::pair<Offset, std::uint32_t>;
constexpr std::string_view kFromOneBackup =
    ". Restore the data directory and its journals from one backup, into empty directories";
}  // namespace

struct PartitionLog::Impl::Prepare {
  explicit Prepare(std::shared_ptr<Impl> log) : busy(std::move(log)) {}
  Busy busy;
  std::vector<Done> waiters;
  std::vector<std::string> leftovers;
};

void PartitionLog::Impl::prepare(Done then) {
  if (removing_) return then(fail(gone()));
  if (prepared_) return then({});
  if (const auto op = preparing_.lock()) return op->waiters.push_back(std::move(then));
  const auto op = std::make_shared<Prepare>(shared_from_this());
  op->waiters.push_back(std::move(then));
  preparing_ = op;
  auto leftovers = check_files();
  if (!leftovers) return prepared(op, fail(std::move(leftovers.error())));
  op->leftovers = std::move(*leftovers);
  cut_active(op);
}

/// Returns an error unless the log may go on without the segment.
Result<void> PartitionLog::Impl::lose_segment(std::string what) {
  const Error loss{Errc::corrupt, std::move(what)};
  must_roll_ = alive_ && options_.outlives_loss && options_.outlives_loss(loss);
  if (must_roll_) return {};
  return fail(Errc::corrupt, loss.message + std::string(kFromOneBackup));
}

/// Compares the files with the checkpoint. Returns the paths of those that a crash left.
Result<std::vector<std::string>> PartitionLog::Impl::check_files() {
  for (std::size_t i = 0; i < segments_.size(); ++i) {
    if (segments_[i].base < Offset(0) || segments_[i].base >= view(i).next || segments_[i].size_bytes == 0) {
      return fail(Errc::corrupt, fmt::format("segment {} is out of order in its checkpoint", view(i).path));
    }
  }
  auto entries = disk().list(directory_);
  if (!entries) {
    if (entries.error().code != Errc::not_found) return fail(std::move(entries.error()));
    if (segments_.empty()) return std::vector<std::string>{};
    for (Segment& segment : segments_) segment.suspect = true;
    return lose_segment(fmt::format("log directory {} is missing; its checkpoint names {} segments", directory_,
                                    segments_.size()))
        .map([] { return std::vector<std::string>{}; });
  }
  directory_made_ = true;
  std::map<BaseAndGeneration, std::uint64_t> sizes;
  for (const DirEntry& entry : *entries) {
    const LogFileName name = parse_log_file_name(entry.name);
    if (name.kind == LogFileKind::segment) sizes[{name.base, name.generation}] = entry.size_bytes;
  }
  for (Segment& segment : segments_) {
    const auto found = sizes.find({segment.base, segment.generation});
    if (found != sizes.end() && found->second >= segment.size_bytes) continue;
    segment.suspect = true;
    const std::string path = path_of(segment);
    const auto goes_on = lose_segment(
        found == sizes.end()
            ? fmt::format("segment {} is missing; its checkpoint says {} bytes", path, segment.size_bytes)
            : fmt::format("segment {} has {} bytes; its checkpoint says {}", path, found->second, segment.size_bytes));
    if (!goes_on) return fail(goes_on.error());
  }
  return leftovers_among(*entries);
}

std::vector<std::string> PartitionLog::Impl::leftovers_among(const std::vector<DirEntry>& entries) const {
  // Keep the segments that became garbage meanwhile: remove_garbage() removes them.
  std::set<BaseAndGeneration> known;
  for (const Segment& segment : garbage_) known.emplace(segment.base, segment.generation);
  for (const Segment& segment : segments_) known.emplace(segment.base, segment.generation);
  std::vector<std::string> leftovers;
  for (const DirEntry& entry : entries) {
    const LogFileName name = parse_log_file_name(entry.name);
    if (name.kind == LogFileKind::other || known.contains({name.base, name.generation})) continue;
    if (name.generation == 0 && runs_end_in(name.base) > 0) continue;
    std::string path = directory_ + "/" + entry.name;
    const bool compacted = name.generation > 0 || last_generation_ > 0;
    if (compacted || known.empty() || name.base < known.begin()->first || name.base > known.rbegin()->first) {
      leftovers.push_back(std::move(path));
    } else {
      log_warn("file {} belongs to no segment that the checkpoint names; it is kept and not used", path);
    }
  }
  return leftovers;
}

void PartitionLog::Impl::cut_active(const std::shared_ptr<Prepare>& op) {
  if (segments_.empty() || must_roll_) return remove_leftovers(op);
  // Runs that the journal knows of follow the spilled bytes. Keep them.
  const std::uint64_t size = std::max(segments_.back().size_bytes, runs_end_in(segments_.back().base));
  files_->acquire(path_of(segments_.back()), false, alive(),
                  [self = shared_from_this(), op, size](Result<FilePool::Lease> file) {
                    if (!file) return self->prepared(op, fail(std::move(file.error())));
                    const auto now = file->file().size();
                    Result<void> cut;
                    if (now && *now > size) cut = file->file().truncate(size);
                    file->release();
                    if (!now) return self->prepared(op, fail(now.error()));
                    if (!cut) return self->prepared(op, std::move(cut));
                    self->remove_leftovers(op);
                  });
}

void PartitionLog::Impl::remove_leftovers(const std::shared_ptr<Prepare>& op) {
  remove_files(op->leftovers,
               [self = shared_from_this(), op](Result<void> result) { self->prepared(op, std::move(result)); });
}

void PartitionLog::Impl::prepared(const std::shared_ptr<Prepare>& op, Result<void> result) {
  preparing_.reset();
  prepared_ = result.has_value();
  for (Done& waiter : std::exchange(op->waiters, {})) {
    if (!alive_) return;
    if (result && removing_) {
      waiter(fail(gone()));
    } else {
      waiter(result);
    }
  }
}

void PartitionLog::Impl::remove_files(const std::vector<std::string>& paths, Done done) {
  struct Removal {
    std::size_t left = 1;  // one for this function itself
    Result<void> result;
    Done done;
  };
  const auto removal = std::make_shared<Removal>();
  removal->done = std::move(done);
  const auto one_less = [self = shared_from_this(), removal](Result<void> result) {
    if (!result && removal->result) removal->result = std::move(result);
    if (--removal->left == 0 && self->alive_) removal->done(std::move(removal->result));
  };
  for (const std::string& path : paths) {
    ++removal->left;
    files_->forget(path);
    disk().remove(path, one_less);
  }
  one_less({});
}

void PartitionLog::Impl::abandon() {
  removing_ = true;
  if (runs_) runs_->announced.clear();
  let_all_go();
}

/// Does nothing during a spill, which needs the tail.
void PartitionLog::Impl::let_all_go() {
  if (!removing_ || spilling_) return;
  tail_ = {};
  last_block_ = {};
  note_tail();
}

void PartitionLog::Impl::remove_all(Done done) {
  abandon();
  removed_ = std::move(done);
  const Busy idle_at_once(shared_from_this());  // calls became_idle() if no other operation is in flight
}

void PartitionLog::Impl::became_idle() {
  if (alive_ && removed_) remove_directory(std::move(removed_));
}

void PartitionLog::Impl::remove_directory(Done done) {
  files_->forget_directory(directory_);
  const auto entries = disk().list(directory_);
  if (!entries) {
    if (entries.error().code == Errc::not_found) return done({});
    return done(fail(entries.error()));
  }
  std::vector<std::string> paths;
  for (const DirEntry& entry : *entries) paths.push_back(directory_ + "/" + entry.name);
  remove_files(paths, [self = shared_from_this(), done = std::move(done)](Result<void> result) mutable {
    if (!result) return done(std::move(result));
    self->disk().remove(self->directory_, [self, done = std::move(done)](Result<void> removed) mutable {
      if (self->alive_) done(std::move(removed));
    });
  });
}

}  // namespace sluice::storage
