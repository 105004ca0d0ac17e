// LogWriter writes the log from a thread of its own, so no caller ever waits for the log's reader. Lines wait in a
// buffer of fixed size. Lines that don't fit are dropped and counted, and the log says how many are missing. Thread
// safety: write() and finish() from every thread. Owner: the process; tests make their own.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/log.h"

namespace sluice::broker {

class LogWriter {
 public:
  /// Writes to `fd` and never closes it. If `fd` is systemd's journal, each line begins with its priority.
  explicit LogWriter(int fd, std::size_t room_bytes = 1U << 20);
  /// Calls finish() first.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  /// Begins to write; lines wait until then. Called once. Errors: limit_reached.
  Result<void> start();
  /// Takes a line and stamps it with the time of this call. Never waits for the log's reader.
  void write(LogLevel level, std::string_view line);
  /// Returns when all lines are written, when nobody has read any for a second, or after ten seconds. Safe in a signal
  /// handler.
  void finish() const noexcept;
  std::uint64_t dropped_lines() const { return dropped_; }
  /// The time since the last dropped line; nullopt: no line was dropped.
  std::optional<Nanos> dropped_ago() const;

 private:
  void run();
  void count_dropped(std::uint64_t lines);
  std::string complete(LogLevel level, std::string_view line) const;
  std::uint64_t write_lines(std::string_view lines);
  bool write_all(std::string_view text);

  const int fd_;
  const bool to_journal_;
  const std::size_t room_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string waiting_;        ///< mutex_ guards these three
  std::uint64_t missing_ = 0;  ///< lines that `waiting_` had no room for
  bool over_ = false;
  std::atomic<std::uint64_t> told_{0}, done_{0};  ///< lines taken and finished, including dropped ones
  std::atomic<std::uint64_t> dropped_{0};
  std::atomic<std::chrono::steady_clock::rep> dropped_at_{0};
  std::atomic<unsigned> refusals_{0};  ///< polls in a row that found no reader
  std::atomic<bool> give_up_{false};
  std::thread thread_;
};

/// Sends the log of this process to standard error until the process ends. Errors: limit_reached.
Result<void> start_log(LogLevel least);
/// Called before the process ends for any reason; see LogWriter::finish(). Does nothing if the log was not started.
void finish_log() noexcept;
/// The number of log lines that this process has lost.
std::uint64_t dropped_log_lines();
std::optional<Nanos> log_dropped_ago();

}  // namespace sluice::broker
