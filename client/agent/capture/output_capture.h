// `service run --logs`: reads the two streams of a program through pipes, passes them on, and publishes their lines.
//
//   program --- pipes ---> the capture's thread --+--> our own streams
//                                                 +--> EntryCutter --> LogPublisher
//
// Invariants: the program waits for a slow reader of our streams, as it would without the pipes. It never waits for the
// broker. Nothing waits for the end of a pipe, which any descendant may hold open. Owner: the main thread of the verb.
#pragma once

#include <array>
#include <atomic>
#include <mutex>
#include <thread>

#include "client/agent/capture/log_publisher.h"
#include "client/agent/process/descriptor.h"

namespace sluice::agent {

class OutputCapture {
 public:
  OutputCapture(Client client, const otlp::Origin& origin);
  /// Passes the remaining output on, unless its reader hangs. The client must be closed before.
  ~OutputCapture();
  OutputCapture(const OutputCapture&) = delete;
  OutputCapture& operator=(const OutputCapture&) = delete;

  /// Errors: those of cannot_run().
  Result<void> start();
  /// Runs in the program's process, and makes the pipes its streams.
  void redirect() const;
  /// Reads the pipes empty, and adds a line of our own behind the program's.
  void add_last_line(const std::string& text, bool is_error);
  void flush(std::chrono::milliseconds limit) { publisher_.finish(limit); }
  std::string refusal() { return publisher_.refusal(); }

 private:
  struct Stream {
    int own_fd;
    EntryCutter cutter;
    Pipe pipe = Pipe();
    std::string unsent = {};  ///< the pipe is not read while it has bytes
  };

  void run();
  int wait_ms();
  static bool read_pipe(Stream& stream);
  void pass_on(Stream& stream, int patience_ms);

  LogPublisher publisher_;
  std::mutex mutex_;  ///< for the streams' cutters and bytes
  std::array<Stream, 2> streams_;
  Descriptor wake_;
  std::atomic<bool> stops_ = false;
  std::thread thread_;
};

}  // namespace sluice::agent
