// The terminal: the standard streams that are one, questions, signals, and the progress line.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "client/agent/process/streams.h"
#include "protocol/base/plain_text.h"
#include "protocol/base/size_text.h"

namespace sluice::cli {

struct Terminal {
  bool in = false, out = false, err = false;    ///< whether the standard stream is a terminal
  bool piped_out = false;                       ///< standard output goes to another program
  bool colour_out = false, colour_err = false;  ///< a terminal, and neither NO_COLOR nor TERM=dumb forbids colours
  std::size_t columns_out = 80;                 ///< of standard output; 80 if that is not a terminal

  static Terminal look();
};

using agent::say;

/// Asks a question on stderr. Returns true only for y or yes.
bool confirm(std::string_view question);

/// Reads all input, or one line of a terminal without showing it. Returns nothing after Ctrl-C.
std::optional<std::string> read_secret_input(const Terminal& terminal, std::string_view what);

/// Catches SIGINT and SIGTERM, so that the verb can end its work in order. A second signal ends the process at once
/// with status 130, unless it comes together with the first. Verbs that have work to end make one of these objects.
class Interrupt {
 public:
  Interrupt();
  ~Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;

  bool raised() const;
  /// Readable after a signal has come.
  int fd() const;
  /// Sleeps until the time is over or a signal comes. Returns false for a signal.
  bool sleep(std::chrono::milliseconds time) const;
};

/// The line `12,345 records 3.4 MiB 1.2 MiB/s` on stderr. It is overwritten a few times a second, and cut
/// to the terminal's width. Nothing is written if `shown` is false, or if the terminal can't overwrite.
class Progress {
 public:
  Progress(bool shown, std::string what, std::string thing = "record");
  ~Progress() { clear(); }
  void update(std::uint64_t records, std::uint64_t bytes);
  /// Removes the line. Call this before other output.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;
  const bool shown_;
  const std::string what_, thing_;
  const Clock::time_point start_ = Clock::now();
  Clock::time_point last_{};
  std::uint64_t last_records_ = 0, last_bytes_ = 0;
  double bytes_a_second_ = 0;
  bool on_screen_ = false;
};

}  // namespace sluice::cli
