// Writes notes to standard error on a thread of its own, so that a reader that hangs stops nobody.
//
// Invariant: at most 1,000 notes wait, and a line counts the dropped ones. Thread safety: any thread.
// Owner: its thread, which lasts as long as the process, because nothing can end a blocked write.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <string>

namespace sluice::agent {

class NoteQueue {
 public:
  static std::shared_ptr<NoteQueue> start();
  void add(std::string line);
  /// Waits until all notes are written, for a few seconds at most.
  void flush();

 private:
  void run();

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::string> lines_;  ///< the first one is being written
  std::uint64_t dropped_ = 0;
};

}  // namespace sluice::agent
