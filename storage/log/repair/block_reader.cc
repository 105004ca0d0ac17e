#include "storage/log/repair/block_reader.h"

#include <algorithm>
#include <utility>

namespace sluice::storage {

struct BlockReader::Window {
  std::unique_ptr<File> file;
  AlignedBuffer blocks;
  std::uint64_t start = 0;
  std::size_t size = 0, filled = 0;
  bool reads = false, by_block = false;
};

Result<BlockReader> BlockReader::open(Disk& disk, const std::string& path, std::function<void()> wake) {
  BlockReader reader;
  auto file = disk.open(path, {.direct = true});
  if (!file && file.error().code == Errc::not_found) return reader;
  const auto size = file ? (*file)->size() : fail(file.error());
  if (!size) return fail(size.error());
  reader.size_ = *size;
  reader.window_ = std::make_shared<Window>();
  reader.window_->file = std::move(*file);
  reader.wake_ = std::make_shared<std::function<void()>>(std::move(wake));
  return reader;
}

bool BlockReader::load(std::uint64_t position, std::size_t count) {
  if (position >= size_) return true;
  Window& window = *window_;
  if (window.reads) return false;
  const std::uint64_t end = std::min(position + count, size_);
  if (position < window.start || end > window.start + window.size) {
    window.start = position - position % kDiskBlock;
    const std::uint64_t bytes = std::clamp(window.start + kWindowBytes, end, size_) - window.start;
    window.size = (bytes + kDiskBlock - 1) / kDiskBlock * kDiskBlock;
    window.filled = 0;
    window.by_block = false;
    if (window.blocks.size() < window.size) window.blocks = AlignedBuffer(window.size);
  }
  if (end <= window.start + window.filled) return true;
  read_more();
  return false;
}

void BlockReader::read_more() {
  const auto into = window_->blocks.span().subspan(window_->filled, window_->by_block ? kDiskBlock : window_->size);
  window_->reads = true;
  read_bytes_ += into.size();
  window_->file->read(window_->start + window_->filled, into,
                      [window = window_, into, weak = std::weak_ptr(wake_)](const Result<std::size_t>& count) {
                        window->reads = false;
                        if (count || std::exchange(window->by_block, true)) {
                          std::ranges::fill(into.subspan(count.value_or(0)), std::byte{0});
                          window->filled += into.size();
                        }
                        if (const auto wake = weak.lock()) (*wake)();
                      });
}

ByteSpan BlockReader::from(std::uint64_t position) const {
  if (position >= size_) return {};
  const std::uint64_t end = std::min(window_->start + window_->filled, size_);
  return window_->blocks.span().subspan(position - window_->start, end - position);
}

}  // namespace sluice::storage
