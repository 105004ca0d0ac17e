// The inside of an EventLoop. Only the .cc files of this folder include it, because it includes Asio.
#pragma once

#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/posix/stream_descriptor.hpp>
#include <atomic>
#include <deque>
#include <memory>
#include <mutex>
#include <unordered_map>
#include <vector>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/spin_guess.h"
#include "protocol/transport/net/timer_heap.h"

namespace sluice::broker {

struct EventLoop::Impl {
  ~Impl();
  explicit Impl(EventLoopOptions chosen) : options(chosen), guard(context.get_executor()) {
    // Asio opens its own descriptors with the first object that needs them.
    // That happens here, where a lack of descriptors can be reported.
    const asio::posix::stream_descriptor first(context);
  }

  /// One watched descriptor. Handlers of Asio hold it, so it may outlive its place in `watches`.
  struct Watch {
    Watch(asio::io_context& context, int fd) : descriptor(context, fd) {}
    ~Watch() { descriptor.release(); }  // the descriptor belongs to the caller of watch_fd()
    asio::posix::stream_descriptor descriptor;
    UniqueFunction<void()> readable;
    bool armed = false;  ///< Asio waits for it
    bool forgotten = false;
  };

  void take_time();
  bool turn();
  std::size_t run_handlers();
  std::size_t run_posted();
  std::size_t run_bulk();
  std::size_t run_deferred();
  void sleep();
  void arm_watches();
  bool set_alarm(SteadyTime due);
  bool spins() const { return options.spin > Nanos(0) && guess.spins(); }

  const EventLoopOptions options;
  asio::io_context context{1};
  asio::executor_work_guard<asio::io_context::executor_type> guard;  // without it, poll() would stop the idle context
  TimerHeap timers;
  UniqueFunction<bool()> hook;
  std::vector<UniqueFunction<void()>> deferred;
  std::deque<UniqueFunction<std::size_t()>> bulk;  ///< each receives a slice, and returns its size
  std::unordered_map<int, std::shared_ptr<Watch>> watches;
  LoopStats stats;
  int alarm = -1;                 // a timerfd, made when it is first needed, and watched
  SteadyTime alarm_at{0};         // the time that it is set to
  std::size_t handlers_left = 0;  // handlers that this turn may still run
  bool nothing_ready = false;     // the last look at sockets found nothing more
  bool worked = false;            // the last turn had work
  SpinGuess guess;
  SteadyTime awake_until{0};  ///< see stay_awake_until()
  bool running = false;       // inside run() or poll(): the cached time is valid
  SteadyTime now{0};
  WallTime wall_now{0};

  // Shared with other threads.
  std::atomic<bool> sleeping{false};
  std::atomic<bool> woken{false};  // posts wait, or another turn was asked for
  std::atomic<bool> stopping{false};
  std::mutex posted_mutex;
  std::vector<UniqueFunction<void()>> posted;  // guarded by posted_mutex
  bool closed = false;                         // also guarded by it
};

}  // namespace sluice::broker
