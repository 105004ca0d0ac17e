#include "client/cli/objects/transfer.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "client/cli/base/status_line.h"
#include "client/cli/base/topic_facts.h"

namespace sluice::cli {
namespace {

constexpr std::chrono::milliseconds kTransferTurn{100}, kFirstRedraw{500}, kNextRedraw{200};
constexpr std::chrono::seconds kLeastLogPause{5}, kMostLogPause{60};

}  // namespace

std::string transfer_text(std::uint64_t bytes, std::uint64_t total, std::chrono::milliseconds elapsed) {
  const std::uint64_t rate = bytes * 1000 / static_cast<std::uint64_t>(std::max<std::int64_t>(elapsed.count(), 1));
  if (total == 0 || bytes > total) return fmt::format("{}  {}/s", size_text(bytes), size_text(rate));
  const auto left_s = static_cast<std::int64_t>(rate == 0 ? 0 : (total - bytes) / rate);
  return fmt::format("{} %  {} of {}  {}/s{}", bytes * 100 / total, size_text(bytes), size_text(total), size_text(rate),
                     left_s == 0 ? "" : "  " + age_text(left_s * 1000) + " left");
}

struct Transfer::Outcome {
  std::mutex mutex;
  std::condition_variable changed;
  bool has_come = false;

  bool comes_soon() {
    std::unique_lock lock(mutex);
    return changed.wait_for(lock, kTransferTurn, [this] { return has_come; });
  }
};

Transfer::Transfer(const Session& session, std::string name, bool quiet)
    : session_(session),
      name_(std::move(name)),
      quiet_(quiet),
      overwrites_(session.terminal.err && !terminal_is_dumb()),
      next_line_(overwrites_ ? start_ + kFirstRedraw : start_ + kLeastLogPause) {}

void Transfer::end_line() {
  if (std::exchange(on_screen_, false)) overwrite_line("");
}

bool Transfer::goes_on() {
  const auto now = Clock::now();
  if (quiet_ || now < next_line_) return !interrupt_.raised();
  const auto elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(now - start_);
  const std::string text = transfer_text(bytes_, total_, elapsed);
  if (overwrites_) {
    overwrite_line(text);
    on_screen_ = true;
    next_line_ = now + kNextRedraw;
  } else {
    session_.note(fmt::format("{}: {}", name_, text));
    next_line_ = now + std::clamp<std::chrono::milliseconds>(elapsed / 2, kLeastLogPause, kMostLogPause);
  }
  return !interrupt_.raised();
}

Callback<void()> Transfer::arm() {
  awaited_ = std::make_shared<Outcome>();
  return [outcome = awaited_] {
    const std::lock_guard lock(outcome->mutex);
    outcome->has_come = true;
    outcome->changed.notify_one();
  };
}

bool Transfer::wait_for_outcome() {
  const auto outcome = std::exchange(awaited_, nullptr);
  while (goes_on())
    if (!outcome || outcome->comes_soon()) return true;
  return false;
}

Result<void> Transfer::wait_for_file(int fd, short events) {
  pollfd file{fd, events, 0};
  // Ctrl-C also ends the writer of a pipe. So the signal is checked last, or half an input would count as whole.
  for (bool is_ready = false; goes_on(); is_ready = ::poll(&file, 1, kTransferTurn.count()) > 0)
    if (is_ready) return {};
  return Error{ErrorCode::cancelled, "the command was interrupted"};
}

Result<std::string> Transfer::read(int fd, std::size_t bytes) {
  std::string piece(bytes, '\0');
  std::size_t filled = 0;
  while (filled < bytes) {
    if (const auto ready = wait_for_file(fd, POLLIN); !ready) return ready.error();
    const ssize_t got = ::read(fd, piece.data() + filled, bytes - filled);
    if (got == 0) break;
    if (got > 0)
      filled += static_cast<std::size_t>(got);
    else if (errno != EINTR && errno != EAGAIN)
      return Error{ErrorCode::io_error, std::strerror(errno)};
  }
  piece.resize(filled);
  return piece;
}

Result<void> Transfer::write(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    if (auto ready = wait_for_file(fd, POLLOUT); !ready) return ready;
    const ssize_t written = ::write(fd, bytes.data(), bytes.size());
    if (written >= 0)
      bytes.remove_prefix(static_cast<std::size_t>(written));
    else if (errno != EINTR && errno != EAGAIN)
      return Error{errno == EPIPE ? ErrorCode::closed : ErrorCode::io_error, std::strerror(errno)};
  }
  return {};
}

}  // namespace sluice::cli
