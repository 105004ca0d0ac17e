#include "client/agent/process/error_stream.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <chrono>
#include <climits>
#include <mutex>

#include "client/agent/process/streams.h"

namespace sluice::agent {
namespace {

constexpr int kErrorRoomTurnMs = 50;

/// A pipe with room takes PIPE_BUF bytes without blocking.
bool has_error_room(int wait_ms) {
  pollfd stream{STDERR_FILENO, POLLOUT, 0};
  return poll(&stream, 1, wait_ms) > 0;
}

}  // namespace

void write_errors(std::string_view bytes, const std::function<bool()>& gives_up) {
  static std::mutex one_writer;  // another thread must not take the room
  while (!bytes.empty()) {
    if (!has_error_room(kErrorRoomTurnMs)) {
      if (gives_up()) return;
      continue;
    }
    const std::lock_guard lock(one_writer);
    if (!has_error_room(0)) continue;
    std::string_view piece = bytes.substr(0, PIPE_BUF);
    if (const std::size_t end = piece.rfind('\n'); end != std::string_view::npos) piece = piece.substr(0, end + 1);
    if (write_whole(STDERR_FILENO, piece) != 0) return;
    bytes.remove_prefix(piece.size());
  }
}

void note_briefly(std::string_view text) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  write_errors(fmt::format("sluice: {}\n", text), [end] { return std::chrono::steady_clock::now() >= end; });
}

}  // namespace sluice::agent
