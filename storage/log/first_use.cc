#include "storage/log/first_use.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::storage {
namespace {
using BaseAndGeneration = std::pair<Offset, std::uint32_t>;
}  // namespace

class FirstUse::Preparation : public std::enable_shared_from_this<Preparation> {
 public:
  explicit Preparation(FirstUse& use) : busy_(use.directory_), use_(use) {}
  void add_waiter(IoDone then) { waiters_.push_back(std::move(then)); }

  void begin() {
    auto leftovers = use_.check_files();
    if (!leftovers) return end(fail(std::move(leftovers.error())));
    leftovers_ = std::move(*leftovers);
    cut_active();
  }

 private:
  void cut_active() {
    if (use_.segments_.empty() || use_.segments_.must_roll()) return remove_leftovers();
    // Runs that the journal knows of follow the spilled bytes. Keep them.
    const std::uint64_t size =
        std::max(use_.segments_.active().size_bytes, use_.runs_.end_in(use_.segments_.active().base));
    use_.directory_.acquire(use_.directory_.path_of(use_.segments_.active()), false,
                            [this, self = shared_from_this(), size](Result<FilePool::Lease> file) {
                              if (!file) return end(fail(std::move(file.error())));
                              const auto now = file->file().size();
                              Result<void> cut;
                              if (now && *now > size) cut = file->file().truncate(size);
                              file->release();
                              if (!now) return end(fail(now.error()));
                              if (!cut) return end(std::move(cut));
                              remove_leftovers();
                            });
  }

  void remove_leftovers() {
    use_.directory_.remove_files(leftovers_,
                                 [this, self = shared_from_this()](Result<void> result) { end(std::move(result)); });
  }

  void end(Result<void> result) {
    use_.preparing_.reset();
    use_.prepared_ = result.has_value();
    for (IoDone& waiter : std::exchange(waiters_, {})) {
      if (!use_.directory_.alive()) return;
      if (result && use_.directory_.abandoned()) {
        waiter(fail(partition_deleted()));
      } else {
        waiter(result);
      }
    }
  }

  const LogDirectory::Busy busy_;
  FirstUse& use_;
  std::vector<IoDone> waiters_;
  std::vector<std::string> leftovers_;
};

void FirstUse::prepare(IoDone then) {
  if (directory_.abandoned()) return then(fail(partition_deleted()));
  if (prepared_) return then({});
  if (const auto begun = preparing_.lock()) return begun->add_waiter(std::move(then));
  const auto preparation = std::make_shared<Preparation>(*this);
  preparation->add_waiter(std::move(then));
  preparing_ = preparation;
  preparation->begin();
}

/// Compares the files with the checkpoint. Returns the paths of those that a crash left.
Result<std::vector<std::string>> FirstUse::check_files() {
  for (std::size_t i = 0; i < segments_.size(); ++i) {
    if (segments_[i].base < Offset(0) || segments_[i].base >= segments_.view(i).next || segments_[i].size_bytes == 0) {
      return fail(Errc::corrupt, fmt::format("segment {} is out of order in its checkpoint", segments_.view(i).path));
    }
  }
  auto entries = directory_.disk().list(directory_.path());
  if (!entries) {
    if (entries.error().code != Errc::not_found) return fail(std::move(entries.error()));
    if (segments_.empty()) return std::vector<std::string>{};
    for (Segment& segment : segments_.live()) segment.suspect = true;
    return segments_
        .lose_segment(fmt::format("log directory {} is missing; its checkpoint names {} segments", directory_.path(),
                                  segments_.size()),
                      options_)
        .map([] { return std::vector<std::string>{}; });
  }
  directory_.note_found();
  std::map<BaseAndGeneration, std::uint64_t> sizes;
  for (const DirEntry& entry : *entries) {
    const LogFileName name = parse_log_file_name(entry.name);
    if (name.kind == LogFileKind::segment) sizes[{name.base, name.generation}] = entry.size_bytes;
  }
  for (Segment& segment : segments_.live()) {
    const auto found = sizes.find({segment.base, segment.generation});
    if (found != sizes.end() && found->second >= segment.size_bytes) continue;
    segment.suspect = true;
    const std::string path = directory_.path_of(segment);
    const auto goes_on = segments_.lose_segment(
        found == sizes.end()
            ? fmt::format("segment {} is missing; its checkpoint says {} bytes", path, segment.size_bytes)
            : fmt::format("segment {} has {} bytes; its checkpoint says {}", path, found->second, segment.size_bytes),
        options_);
    if (!goes_on) return fail(goes_on.error());
  }
  return leftovers_among(*entries);
}

std::vector<std::string> FirstUse::leftovers_among(const std::vector<DirEntry>& entries) const {
  // Keep the segments that became garbage meanwhile: remove_garbage() removes them.
  std::set<BaseAndGeneration> known;
  for (const Segment& segment : segments_.garbage()) known.emplace(segment.base, segment.generation);
  for (const Segment& segment : segments_.live()) known.emplace(segment.base, segment.generation);
  std::vector<std::string> leftovers;
  for (const DirEntry& entry : entries) {
    const LogFileName name = parse_log_file_name(entry.name);
    if (name.kind == LogFileKind::other || known.contains({name.base, name.generation})) continue;
    if (name.generation == 0 && runs_.end_in(name.base) > 0) continue;
    std::string path = directory_.path() + "/" + entry.name;
    const bool compacted = name.generation > 0 || segments_.has_generations();
    if (compacted || known.empty() || name.base < known.begin()->first || name.base > known.rbegin()->first) {
      leftovers.push_back(std::move(path));
    } else {
      log_warn("file {} belongs to no segment that the checkpoint names; it is kept and not used", path);
    }
  }
  return leftovers;
}

}  // namespace sluice::storage
