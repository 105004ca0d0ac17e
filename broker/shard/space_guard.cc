#include "broker/shard/space_guard.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kZerosBytes = 1U << 20;
/// Segments, their indexes, directories and checkpoints are files.
constexpr std::uint64_t kLeastFreeFiles = 32;
/// Beyond what is wanted, up to a sixteenth of the disk: below it space is scarce.
constexpr std::uint64_t kMostMargin = 256U << 20;
}  // namespace

SpaceGuard::SpaceGuard(storage::Disk& disk, const Clock& clock, std::string directory, SpaceLimits limits,
                       std::shared_ptr<UnspilledTotal> unspilled)
    : disk_(disk),
      clock_(clock),
      directory_(std::move(directory)),
      limits_(limits),
      unspilled_(unspilled ? std::move(unspilled) : std::make_shared<UnspilledTotal>()) {}

SpaceGuard::~SpaceGuard() { unspilled_->replace(counted_bytes_, 0); }

Result<void> SpaceGuard::start() {
  auto there = disk_.exists(path());
  if (!there) return fail(there.error());
  have_reserve_ = *there;
  check(0, 0);
  if (have_reserve_ || full_) return {};
  auto file = disk_.open(path(), {.create = true, .exclusive = false, .writable = true, .direct = false});
  if (!file && file.error().code != Errc::no_space) return fail(file.error());
  if (!file) {
    write_refused(file.error().message);
    return {};
  }
  const std::vector<std::byte> zeros(std::min<std::uint64_t>(kZerosBytes, limits_.reserve_bytes));
  for (std::uint64_t at = 0; at < limits_.reserve_bytes; at += zeros.size()) {
    auto written = storage::write_blocking(disk_, **file, at, zeros, storage::WriteSync::none);
    if (!written && written.error().code != Errc::no_space) return written;
    if (!written) {
      write_refused(written.error().message);
      have_reserve_ = true;  // what there is of it is given up by the next check
      return {};
    }
  }
  have_reserve_ = true;
  return storage::sync_blocking(disk_, **file);
}

void SpaceGuard::check(std::uint64_t unspilled_bytes, std::uint64_t checkpoint_bytes) {
  const std::uint64_t to_write = unspilled_bytes + 2 * checkpoint_bytes;
  unspilled_->replace(std::exchange(counted_bytes_, to_write), to_write);
  auto space = disk_.space(directory_);
  if (!space) {
    log_warn("free space of {} can't be told: {}", directory_, space.error().message);
    return;
  }
  const std::uint64_t wanted = limits_.min_free_bytes + unspilled_->bytes();
  // A little more than it takes to be full, so that the state does not flap.
  const std::uint64_t enough = full_ ? wanted + wanted / 8 + (have_reserve_ ? 0 : limits_.reserve_bytes) : wanted;
  const std::uint64_t enough_files = full_ ? 2 * kLeastFreeFiles : kLeastFreeFiles;
  if (space->free_files < enough_files)
    set_full(true, fmt::format("{} inodes are free and {} are needed", space->free_files, kLeastFreeFiles));
  else if (space->free_bytes < enough)
    set_full(true,
             fmt::format("{} MiB of space are free and {} MiB are needed", space->free_bytes >> 20, wanted >> 20));
  else if (clock_.steady() >= refused_until_)
    set_full(false, {});
  // Nor does this one: journals that give back all that they have do not end it.
  const std::uint64_t plenty = 2 * wanted + std::min(space->total_bytes / 16, kMostMargin);
  scarce_ = space->free_bytes < plenty + (scarce_ ? limits_.journal_bytes : 0);
  const bool refused = clock_.steady() < refused_until_;
  if (full_ && (refused || space->free_bytes < limits_.reserve_bytes || space->free_files < kLeastFreeFiles))
    give_up_reserve();
  if (!full_) restore_reserve();
}

bool SpaceGuard::has_room_to_compact(std::uint64_t file_bytes) const {
  const auto space = disk_.space(directory_);
  const std::uint64_t quarter = limits_.min_free_bytes / 4;
  return space && space->free_bytes >= unspilled_->bytes() + (file_bytes <= quarter ? 2 : 5) * quarter;
}

void SpaceGuard::write_refused(const std::string& why) {
  refused_until_ = clock_.steady() + 2 * kRetryAfter;
  if (full_) return;
  const auto space = disk_.space(directory_);
  const bool no_files = space && space->free_files == 0;
  set_full(true, fmt::format("a write was refused for want of {} ({})", no_files ? "inodes" : "space", why));
}

void SpaceGuard::set_full(bool full, const std::string& why) {
  if (std::exchange(full_, full) == full) return;
  if (full)
    log_error("the disk of {} is full: {}; producing is refused until there is room", directory_, why);
  else
    log_info("the disk of {} has room again: producing goes on", directory_);
}

void SpaceGuard::give_up_reserve() {
  if (!have_reserve_ || busy_) return;
  have_reserve_ = false;
  busy_ = true;
  disk_.remove(path(), [this, alive = std::weak_ptr(alive_)](const Result<void>& removed) {
    if (alive.expired()) return;
    busy_ = false;
    if (!removed) log_warn("the reserve file {} can't be given up: {}", path(), removed.error().message);
  });
}

void SpaceGuard::restore_reserve() {
  if (have_reserve_ || busy_ || limits_.reserve_bytes == 0) return;
  auto file = disk_.open(path(), {.create = true, .exclusive = false, .writable = true, .direct = false});
  if (!file) return write_refused(file.error().message);
  busy_ = true;
  file_ = std::move(*file);
  zeros_.assign(std::min<std::uint64_t>(kZerosBytes, limits_.reserve_bytes), std::byte{});
  write_reserve(0);
}

void SpaceGuard::write_reserve(std::uint64_t at) {
  if (at >= limits_.reserve_bytes) {
    file_.reset();
    zeros_ = {};
    busy_ = false;
    have_reserve_ = true;
    return;
  }
  file_->write(at, zeros_, storage::WriteSync::none,
               [this, alive = std::weak_ptr(alive_), at](const Result<void>& done) {
                 if (alive.expired()) return;
                 if (done) return write_reserve(at + zeros_.size());
                 file_.reset();
                 zeros_ = {};
                 busy_ = false;
                 have_reserve_ = true;  // what there is of it is given up by the next check
                 write_refused(done.error().message);
               });
}

}  // namespace sluice::broker
