#include "broker/shard/reserve.h"

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// Earlier releases have the whole reserve in a file of this name.
constexpr const char* kWholeReserve = "reserve";

std::string reserve_piece_name(std::size_t nth) { return "reserve-" + std::to_string(nth); }

}  // namespace

Reserve::Reserve(storage::Disk& disk, std::string directory, std::uint64_t bytes)
    : disk_(disk),
      directory_(std::move(directory)),
      piece_bytes_(std::max<std::uint64_t>(bytes / kMostPieces / storage::kDiskBlock, 1) * storage::kDiskBlock),
      pieces_(std::min<std::uint64_t>(bytes / piece_bytes_, kMostPieces)) {}

Result<void> Reserve::find() {
  const auto entries = disk_.list(directory_);
  if (!entries) return entries.error().code == Errc::not_found ? Result<void>() : fail(entries.error());
  if (std::ranges::count(*entries, kWholeReserve, &storage::DirEntry::name) > 0) remove(kWholeReserve);
  for (std::size_t nth = 0; nth < kMostPieces; ++nth) {
    const auto piece = std::ranges::find(*entries, reserve_piece_name(nth), &storage::DirEntry::name);
    if (piece == entries->end()) continue;
    held_[nth] = nth < pieces_ && piece->size_bytes == piece_bytes_;
    if (!held_[nth]) remove(piece->name);
  }
  held_bytes_ = piece_bytes_ * static_cast<std::uint64_t>(std::ranges::count(held_, true));
  return {};
}

Result<void> Reserve::fill() {
  for (std::size_t nth = 0; nth < pieces_ && *removals_ == 0; ++nth) {
    if (held_[nth]) continue;
    const auto file = disk_.open(directory_ + "/" + reserve_piece_name(nth), {.create = true, .writable = true});
    if (!file) return fail(file.error());
    if (auto allocated = (*file)->allocate(piece_bytes_); !allocated) return allocated;
    held_[nth] = true;
    held_bytes_ += piece_bytes_;
  }
  return {};
}

void Reserve::release(std::uint64_t bytes) {
  std::uint64_t released = 0;
  for (std::size_t nth = pieces_; nth-- > 0 && released < bytes;) {
    if (!std::exchange(held_[nth], false)) continue;
    remove(reserve_piece_name(nth));
    held_bytes_ -= piece_bytes_;
    released += piece_bytes_;
  }
}

/// Cutting the file frees its space at once. If that fails, the removal frees it a moment later.
void Reserve::remove(const std::string& name) {
  const std::string path = directory_ + "/" + name;
  if (const auto file = disk_.open(path, {.writable = true})) static_cast<void>((*file)->truncate(0));
  ++*removals_;
  disk_.remove(path, [removals = removals_](const Result<void>& removed) {
    --*removals;
    if (!removed) log_warn("a file of the reserve can't be removed: {}", removed.error().message);
  });
}

}  // namespace sluice::broker
