// A thread beside a loop that computes the steps of its TLS handshakes. A step takes 0.3 to 4 ms, and anybody can
// ask for one. On the loop, each step would delay all other clients by that long.
//
// Invariants: the thread starts with the first job, and has one job at a time. It keeps the loop's priority, because a
// lower one yields to all other programs, too, and then nobody can connect to a busy machine.
// Thread safety: the loop's thread. Owner: a TlsServer. Only the .cc files of this folder include this.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

class HandshakeThread {
 public:
  /// Runs on the thread, and returns the work that is left for the loop.
  using Job = UniqueFunction<UniqueFunction<void()>()>;

  explicit HandshakeThread(EventLoop& loop) : loop_(loop) {}
  /// Waits for a job that has begun.
  ~HandshakeThread();
  HandshakeThread(const HandshakeThread&) = delete;
  HandshakeThread& operator=(const HandshakeThread&) = delete;

  /// Runs `job`, destroys it, and posts its result to the loop. The result of the last job must have run.
  /// If the system refuses a thread, the job runs inside this call.
  void run(Job job);

 private:
  void serve();
  void finish(Job job);

  EventLoop& loop_;
  std::mutex mutex_;
  std::condition_variable changed_;
  Job next_;             // guarded by mutex_
  bool ending_ = false;  // guarded by mutex_
  std::thread thread_;
};

}  // namespace sluice::broker
