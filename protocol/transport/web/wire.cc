#include "protocol/transport/web/wire.h"

#include <fmt/format.h>

#include <charconv>
#include <cstring>

namespace sluice::web {
namespace {

constexpr std::size_t kQuietBytes = 2U << 10;
constexpr int kChecksOfAStall = 6;

}  // namespace

Wire::Wire(Clock& clock, StreamPtr stream, Events& events, std::size_t most_read_bytes)
    : events_(events),
      most_read_bytes_(most_read_bytes),
      next_buffer_bytes_(kQuietBytes),
      progress_check_(clock, [this] { check_progress(); }),
      stream_(std::move(stream)) {}

void Wire::receive() {
  if (!may_receive_ || !input_.empty()) return;
  if (std::exchange(buffer_bytes_, next_buffer_bytes_) != next_buffer_bytes_)
    buffer_ = std::make_unique_for_overwrite<char[]>(buffer_bytes_);
  receive_more();
}

void Wire::receive_more() {
  if (!std::exchange(may_receive_, false)) return;
  if (!input_.empty()) std::memmove(buffer_.get(), input_.data(), input_.size());
  stream_->read_some(std::as_writable_bytes(std::span(buffer_.get(), buffer_bytes_)).subspan(input_.size()),
                     [this](const Result<std::size_t>& size) { on_read(size); });
}

void Wire::read_up_to(std::size_t bytes) {
  most_read_bytes_ = bytes;
  next_buffer_bytes_ = std::min(next_buffer_bytes_, bytes);
}

void Wire::on_read(const Result<std::size_t>& size) {
  if (!size) return events_.on_input_end(fail(size.error()));
  if (*size == 0) return events_.on_input_end({});
  may_receive_ = true;
  input_ = {buffer_.get(), input_.size() + *size};
  if (*size == buffer_bytes_) next_buffer_bytes_ = std::min(8 * buffer_bytes_, most_read_bytes_);
  if (*size < kQuietBytes / 2) next_buffer_bytes_ = kQuietBytes;
  events_.on_input();
}

void Wire::frame_body(Length length) {
  if (length)
    output_.append("Content-Length: ").append(fmt::format_int(*length).c_str()).append("\r\n");
  else
    output_ += "Transfer-Encoding: chunked\r\n";
}

void Wire::append_chunk(std::string_view piece, bool last) {
  if (!piece.empty()) {
    char size[16];
    output_.append(size, std::to_chars(size, std::end(size), piece.size(), 16).ptr)
        .append("\r\n")
        .append(piece)
        .append("\r\n");
  }
  if (last) output_ += "0\r\n\r\n";
}

void Wire::flush(SharedBytes tail) {
  if (!may_send_) return output_.clear();
  if (is_sending_) output_ += as_text(tail);
  if (is_sending_ || (output_.empty() && tail.empty())) return;
  is_sending_ = true;
  sending_bytes_ = output_.size() + tail.size();
  sending_->swap(output_);
  checks_without_progress_ = 0;
  progress_check_.set(kLongestStall / kChecksOfAStall);
  std::vector<SharedBytes> pieces;
  if (!sending_->empty()) pieces.emplace_back(sending_, as_bytes(*sending_), sending_->size());
  if (!tail.empty()) pieces.push_back(std::move(tail));
  stream_->write(std::move(pieces), [this](const Result<void>& outcome) { on_written(outcome); });
}

void Wire::on_written(const Result<void>& outcome) {
  progress_check_.clear();
  if (!outcome) {
    may_send_ = false;
    return events_.on_output_end(outcome.error());
  }
  is_sending_ = false;
  sending_->clear();
  if (sending_->capacity() > kQuietBytes) sending_->shrink_to_fit();
  if (!output_.empty()) return flush();
  sending_->swap(output_);  // one buffer is enough for a peer that keeps up
  events_.on_drained();
}

/// The system takes more bytes only when it has much room. So a slow peer shows its progress only in the system's queue.
void Wire::check_progress() {
  const std::size_t untaken = stream_->untaken_bytes();
  if (std::exchange(untaken_bytes_, untaken) != untaken) checks_without_progress_ = 0;
  if (++checks_without_progress_ < kChecksOfAStall) return progress_check_.set(kLongestStall / kChecksOfAStall);
  close();
  events_.on_output_end({Errc::timed_out, "the peer takes no more bytes"});
}

void Wire::close() {
  may_receive_ = may_send_ = false;
  progress_check_.clear();
  stream_->close();
}

}  // namespace sluice::web
