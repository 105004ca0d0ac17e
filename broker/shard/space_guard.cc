#include "broker/shard/space_guard.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/shard/reserve.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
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
      unspilled_(unspilled ? std::move(unspilled) : std::make_shared<UnspilledTotal>()),
      reserve_(std::make_unique<Reserve>(disk, directory_, limits.reserve_bytes)) {}

SpaceGuard::~SpaceGuard() { unspilled_->replace(counted_bytes_, 0); }

Result<void> SpaceGuard::start() {
  if (auto found = reserve_->find(); !found) return found;
  // A start writes to the journal. A file system that copies on write needs new space for that.
  if (const std::uint64_t bytes = 2 * reserve_->piece_bytes(); !has_room_for(bytes)) release(bytes, Use::journal);
  while (disk_.in_flight() > 0) disk_.wait();
  check(0, 0);
  return {};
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
  const std::uint64_t enough = full_ ? wanted + wanted / 8 + reserve_->missing_bytes() : wanted;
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
  // The space of a deletion goes to the reserve first, before another program takes it.
  const bool has_spare_room = !free_space_misleads_ && space->free_files >= enough_files &&
                              space->free_bytes >= unspilled_->bytes() + 3 * limits_.reserve_bytes;
  if (!full_ || has_spare_room)
    if (const auto filled = reserve_->fill(); !filled && filled.error().code == Errc::no_space)
      write_refused(filled.error().message);
  exhausted_ = clock_.steady() < refused_until_ || space->free_bytes < wanted - limits_.min_free_bytes / 2;
  spent_ = full_ && space->free_bytes < reserve_->piece_bytes() && reserve_->missing_bytes() > reserve_->held_bytes();
}

bool SpaceGuard::nearly_gone() const { return spent_ && reserve_->missing_bytes() > 3 * reserve_->held_bytes(); }

bool SpaceGuard::has_room_for(std::uint64_t bytes) const {
  const auto space = disk_.space(directory_);
  return !space || (space->free_bytes >= bytes && space->free_files > 0);
}

bool SpaceGuard::release(std::uint64_t bytes, Use use) {
  const std::uint64_t kept = use == Use::journal ? 0
                                                 : limits_.reserve_bytes / (use == Use::upkeep      ? 2
                                                                            : use == Use::following ? 3
                                                                                                    : 8);
  if (reserve_->held_bytes() < kept + bytes) return false;
  free_space_misleads_ = has_room_for(limits_.reserve_bytes);
  reserve_->release(bytes);
  return true;
}

void SpaceGuard::make_room() {
  if (!has_room_for(reserve_->piece_bytes() / 4)) release(reserve_->piece_bytes(), Use::freeing);
}

bool SpaceGuard::has_room_to_compact(std::uint64_t file_bytes) const {
  const auto space = disk_.space(directory_);
  const std::uint64_t quarter = limits_.min_free_bytes / 4;
  return space && space->free_bytes >= unspilled_->bytes() + (file_bytes <= quarter ? 2 : 5) * quarter;
}

bool SpaceGuard::has_room_to_swap() const { return has_room_for(unspilled_->bytes() + limits_.min_free_bytes / 8); }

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

}  // namespace sluice::broker
