#include "protocol/transport/process/log_writer.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "protocol/base/start_thread.h"

namespace sluice::broker {
namespace {

constexpr int kLookMs = 100;
constexpr unsigned kMostRefusals = 10;
constexpr int kFinishMs = 10'000;
constexpr std::array<std::string_view, 5> kLevelNames{"trace", "debug", "info", "warning", "error"};
constexpr std::array<std::string_view, 5> kPriorities{"<7>", "<7>", "<6>", "<4>", "<3>"};  // syslog's priorities

/// JOURNAL_STREAM identifies the file that is systemd's journal. The output may have been redirected since it was set.
bool is_journal(int fd) {
  const char* const told = std::getenv("JOURNAL_STREAM");
  struct stat file{};
  return told != nullptr && ::fstat(fd, &file) == 0 && fmt::format("{}:{}", file.st_dev, file.st_ino) == told;
}

std::size_t place(LogLevel level) { return std::min(static_cast<std::size_t>(level), kLevelNames.size() - 1); }

/// "2026-01-31T23:59:59.999Z info sluiced has ended\n"
std::string with_time(LogLevel level, std::string_view line) {
  timespec now{};
  std::tm date{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  ::gmtime_r(&now.tv_sec, &date);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z {} {}\n", date.tm_year + 1900, date.tm_mon + 1,
                     date.tm_mday, date.tm_hour, date.tm_min, date.tm_sec, now.tv_nsec / 1'000'000,
                     kLevelNames[place(level)], line);
}

std::atomic<LogWriter*> log_of_process{nullptr};

}  // namespace

LogWriter::LogWriter(int fd, std::size_t room_bytes) : fd_(fd), to_journal_(is_journal(fd)), room_(room_bytes) {
  waiting_.reserve(room_);
}

LogWriter::~LogWriter() {
  finish();
  give_up_ = true;
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

Result<void> LogWriter::start() {
  auto started = start_thread([this] { run(); });
  if (!started) return fail(started.error());
  thread_ = std::move(*started);
  return {};
}

std::string LogWriter::complete(LogLevel level, std::string_view line) const {
  return std::string(to_journal_ ? kPriorities[place(level)] : "") + with_time(level, line);
}

void LogWriter::write(LogLevel level, std::string_view line) {
  const std::string text = complete(level, line);
  {
    const std::lock_guard lock(mutex_);
    ++told_;
    // After a dropped line, all lines are dropped until there is room again, so that the gap is in one place.
    if (missing_ > 0 || waiting_.size() + text.size() > room_) {
      ++missing_;
      count_dropped(1);
    } else {
      waiting_ += text;
    }
  }
  changed_.notify_one();
}

void LogWriter::finish() const noexcept {
  const std::uint64_t all = told_;
  for (int ms = 0; done_ < all && refusals_ < kMostRefusals && ms < kFinishMs; ++ms) {
    const timespec pause{0, 1'000'000};
    ::nanosleep(&pause, nullptr);
  }
}

void LogWriter::count_dropped(std::uint64_t lines) {
  if (lines == 0) return;
  dropped_at_ = std::chrono::steady_clock::now().time_since_epoch().count();
  dropped_ += lines;
}

std::optional<Nanos> LogWriter::dropped_ago() const {
  if (dropped_ == 0) return std::nullopt;
  return std::chrono::steady_clock::now().time_since_epoch() - std::chrono::steady_clock::duration(dropped_at_);
}

void LogWriter::run() {
  std::string writing;
  writing.reserve(room_);
  std::uint64_t missing = 0;
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [&] { return over_ || done_ < told_; });
    if (done_ == told_) return;
    const std::uint64_t told = told_;
    writing.swap(waiting_);
    missing += std::exchange(missing_, 0);
    lock.unlock();
    const std::uint64_t lost = write_lines(writing);
    count_dropped(lost);
    missing += lost;
    writing.clear();
    if (missing > 0 && write_lines(complete(LogLevel::warn, fmt::format("{} lines of the log are missing before this "
                                                                        "one: nobody took them in time",
                                                                        missing))) == 0)
      missing = 0;
    done_ = told;
    lock.lock();
  }
}

/// Writes whole lines. One write has at most as many bytes as a pipe takes without
/// mixing them with other writers' bytes. Returns the number of lost lines.
std::uint64_t LogWriter::write_lines(std::string_view lines) {
  std::uint64_t lost = 0;
  while (!lines.empty()) {
    std::size_t end = lines.size();
    if (end > PIPE_BUF) end = lines.rfind('\n', PIPE_BUF - 1) + 1;
    if (end == 0) end = lines.find('\n') + 1;
    const std::string_view some = lines.substr(0, end);
    if (!write_all(some)) lost += static_cast<std::uint64_t>(std::ranges::count(some, '\n'));
    lines.remove_prefix(end);
  }
  return lost;
}

/// Polls for room before each write, because a blocked write could not be given up.
bool LogWriter::write_all(std::string_view text) {
  while (!text.empty()) {
    pollfd ready{.fd = fd_, .events = POLLOUT, .revents = 0};
    if (::poll(&ready, 1, kLookMs) == 0) {
      ++refusals_;
      if (give_up_) return false;
      continue;
    }
    const ssize_t written = ::write(fd_, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
    if (written < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (written <= 0) return false;  // the reader is gone, or the disk is full
    refusals_ = 0;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

Result<void> start_log(LogLevel least) {
  auto* const log = new LogWriter(STDERR_FILENO);  // never deleted: threads log until the process has ended
  if (auto started = log->start(); !started) {
    delete log;
    return started;
  }
  log_of_process = log;
  set_log_sink([](LogLevel level, std::string_view line) { log_of_process.load()->write(level, line); }, least);
  return {};
}

void finish_log() noexcept {
  if (const LogWriter* const log = log_of_process) log->finish();
}

std::uint64_t dropped_log_lines() {
  const LogWriter* const log = log_of_process;
  return log == nullptr ? 0 : log->dropped_lines();
}

std::optional<Nanos> log_dropped_ago() {
  const LogWriter* const log = log_of_process;
  return log == nullptr ? std::nullopt : log->dropped_ago();
}

}  // namespace sluice::broker
