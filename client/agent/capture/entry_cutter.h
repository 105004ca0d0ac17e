// Cuts one stream of a program into entries of its log. An entry is a line, or a stack trace. Pure.
//
// Invariant: it holds at most one entry and one unfinished line, of 64 KiB each. Owner: OutputCapture.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace sluice::agent {

struct LogEntry {
  std::string text;          ///< any bytes, without the last end of a line
  std::int64_t time_ns = 0;  ///< since 1970
  std::string_view stream;   ///< `stdout` or `stderr`; empty for the words of `sluice` itself
  int severity = 0;          ///< 0: the text tells
};

class EntryCutter {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr std::size_t kMostBytes = 64U << 10;
  static constexpr std::chrono::milliseconds kJoinWithin{100}, kLongestJoin{1000};

  EntryCutter(std::string_view stream, std::function<void(const LogEntry&)> take) : take_(std::move(take)) {
    held_.stream = stream;
  }

  void add(std::string_view bytes, Time now, std::int64_t wall_ns);
  /// The time at which the held entry is complete, unless a line joins it before.
  std::optional<Time> due() const { return due_; }
  void release();
  /// The program has ended, so an unfinished line is complete too.
  void finish();

 private:
  void end_line();
  bool continues_entry() const;

  std::function<void(const LogEntry&)> take_;
  std::string line_;
  std::uint64_t cut_bytes_ = 0;  ///< of `line_`
  Time now_, began_;
  std::int64_t wall_ns_ = 0;
  LogEntry held_;
  std::optional<Time> due_;    ///< none: `held_` is no entry
  bool in_traceback_ = false;  ///< Python's ends with a line that is not indented
  bool in_panic_ = false;      ///< of Go
};

}  // namespace sluice::agent
