#include "client/gateway/nats/buffers.h"

#include <algorithm>

namespace sluice::gateway::nats {

CountedMemory::Block CountedMemory::allocate(std::size_t bytes) {
  *used_bytes_ += bytes;
  return {new char[bytes], [used = used_bytes_, bytes](const char* block) {
            *used -= bytes;
            delete[] block;
          }};
}

SharedBytes CountedMemory::copy_of(std::string_view text) {
  const Block block = allocate(text.size());
  std::ranges::copy(text, block.get());
  return {block, as_bytes(std::string_view(block.get(), text.size())), text.size()};
}

void Output::begin_block(CountedMemory& memory, std::size_t least_bytes) {
  constexpr std::size_t kMostFirstBytes = 4U << 10;  // one message may begin a block for each connection
  end_piece();
  const std::size_t guess = std::max(4 * size_bytes_, std::min(last_taken_bytes_, kMostFirstBytes));
  block_bytes_ = std::max(
      least_bytes, std::clamp(block_ ? guess : std::min(guess, kMostFirstBytes), kQuietBufferBytes, kBusyBufferBytes));
  block_ = memory.allocate(block_bytes_);
  begin_ = end_ = 0;
}

void Output::end_piece() {
  if (begin_ == end_) return;
  pieces_.emplace_back(block_, as_bytes(std::string_view(block_.get() + begin_, end_ - begin_)), end_ - begin_);
  begin_ = end_;
}

void Output::append(SharedBytes piece) {
  end_piece();
  size_bytes_ += piece.size();
  pieces_.push_back(std::move(piece));
}

std::vector<SharedBytes> Output::take(std::size_t enough_bytes) {
  end_piece();
  std::vector<SharedBytes> taken;
  for (last_taken_bytes_ = 0; !pieces_.empty() && last_taken_bytes_ < enough_bytes; pieces_.pop_front())
    last_taken_bytes_ += taken.emplace_back(std::move(pieces_.front())).size();
  size_bytes_ -= last_taken_bytes_;
  if (pieces_.empty()) {
    block_.reset();
    block_bytes_ = begin_ = end_ = 0;
  }
  return taken;
}

MutableByteSpan Input::room(std::size_t wanted_bytes, CountedMemory& memory, std::size_t most_bytes) {
  const std::size_t bytes = is_large() ? wanted_bytes : unused_.size() < usual_bytes_ ? usual_bytes_ : kBusyBufferBytes;
  const CountedMemory::Block old = block_;
  if (bytes != block_bytes_) {
    if (is_large() && memory.used_bytes() + bytes > most_bytes) return {};
    block_ = is_large() ? memory.allocate(bytes) : CountedMemory::Block(new char[bytes]);
    block_bytes_ = bytes;
  }
  if (unused_.data() != block_.get()) std::ranges::copy(unused_, block_.get());
  unused_ = {block_.get(), unused_.size()};
  return std::as_writable_bytes(std::span(block_.get(), block_bytes_)).subspan(unused_.size());
}

void Input::received(std::size_t bytes) {
  unused_ = {block_.get(), unused_.size() + bytes};
  if (unused_.size() == block_bytes_) usual_bytes_ = std::min(32 * usual_bytes_, kBusyBufferBytes);
  if (unused_.size() < kQuietBufferBytes / 8) usual_bytes_ = kQuietBufferBytes;  // such as a PONG
}

}  // namespace sluice::gateway::nats
