// A long upload or download: it shows the progress, and Ctrl-C ends its waits.
// A terminal gets one line that is overwritten. A log gets a line now and then. Owner: the thread of one verb.
#pragma once

#include <memory>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// `41 %  4.1 GiB of 10.0 GiB  210.0 MiB/s  28s left`. A `total` of 0 is unknown. Pure.
std::string transfer_text(std::uint64_t bytes, std::uint64_t total, std::chrono::milliseconds elapsed);

class Transfer {
 public:
  Transfer(const Session& session, std::string name, bool quiet);
  ~Transfer() { end_line(); }

  void expect(std::uint64_t total) { total_ = total; }
  void add(std::uint64_t bytes) { bytes_ += bytes; }
  /// Call this before other output.
  void end_line();

  /// After Ctrl-C, these calls return `cancelled`.
  template <class Value>
  Result<Value> wait(const Pending<Value>& pending) {
    if (!pending.ready()) pending.when_ready(arm());
    if (!wait_for_outcome()) pending.cancel();
    return pending.get();
  }
  /// Returns fewer bytes only at the end of the input.
  Result<std::string> read(int fd, std::size_t bytes);
  /// Errors: `closed` if the reader has gone.
  Result<void> write(int fd, std::string_view bytes);

 private:
  struct Outcome;
  using Clock = std::chrono::steady_clock;

  Callback<void()> arm();
  bool wait_for_outcome();
  Result<void> wait_for_file(int fd, short events);
  /// Shows the progress if that is due. Returns false after Ctrl-C.
  bool goes_on();

  const Session& session_;
  const std::string name_;
  const bool quiet_, overwrites_;
  const Interrupt interrupt_;
  const Clock::time_point start_ = Clock::now();
  Clock::time_point next_line_;
  std::shared_ptr<Outcome> awaited_;
  std::uint64_t bytes_ = 0, total_ = 0;
  bool on_screen_ = false;
};

}  // namespace sluice::cli
