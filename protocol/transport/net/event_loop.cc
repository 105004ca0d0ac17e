#include "protocol/transport/net/event_loop.h"

#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <asio/post.hpp>
#include <utility>

#include "protocol/transport/net/event_loop_impl.h"

namespace sluice::broker {

namespace {

SteadyTime real_steady() { return std::chrono::steady_clock::now().time_since_epoch(); }
/// The time that the machine has slept since it booted.
Nanos real_sleep() {
  const auto read = [](clockid_t clock) {
    timespec time{};
    clock_gettime(clock, &time);
    return std::chrono::seconds(time.tv_sec) + Nanos(time.tv_nsec);
  };
  return read(CLOCK_BOOTTIME) - read(CLOCK_MONOTONIC);
}
WallTime real_wall() {
  return std::chrono::duration_cast<WallTime>(std::chrono::system_clock::now().time_since_epoch());
}

/// Marks the cached time as valid for a scope.
class Running {
 public:
  explicit Running(bool& flag) : flag_(flag), before_(std::exchange(flag, true)) {}
  ~Running() { flag_ = before_; }

 private:
  bool& flag_;
  bool before_;
};

}  // namespace

EventLoop::EventLoop(EventLoopOptions options) : impl_(std::make_unique<Impl>(options)) { impl_->take_time(); }

EventLoop::~EventLoop() {
  while (!impl_->watches.empty()) unwatch_fd(impl_->watches.begin()->first);
}

SteadyTime EventLoop::steady() const { return impl_->running ? impl_->now : real_steady(); }
SteadyTime EventLoop::since_boot() const { return steady() + real_sleep(); }
WallTime EventLoop::wall() const { return impl_->running ? impl_->wall_now : real_wall(); }

Clock::TimerId EventLoop::call_at(SteadyTime when, UniqueFunction<void()> callback) {
  return impl_->timers.add(when, std::move(callback));
}
void EventLoop::cancel(TimerId id) { impl_->timers.cancel(id); }

void EventLoop::post(UniqueFunction<void()> work) {
  {
    const std::lock_guard lock(impl_->posted_mutex);
    if (impl_->closed) return;
    impl_->posted.push_back(std::move(work));
  }
  wake();
}

void EventLoop::close() {
  std::vector<UniqueFunction<void()>> posted;
  {
    const std::lock_guard lock(impl_->posted_mutex);
    impl_->closed = true;
    posted.swap(impl_->posted);
  }
  posted.clear();
  // Destroyed work may defer more work.
  while (!impl_->deferred.empty() || impl_->timers.living() != 0) {
    const auto deferred = std::exchange(impl_->deferred, {});
    const auto timers = std::exchange(impl_->timers, {});
  }
}

void EventLoop::wake() {
  impl_->woken.store(true);
  // Both are sequentially consistent: either the loop sees `woken` before it sleeps, or this sees it `sleeping`.
  if (impl_->sleeping.exchange(false)) asio::post(impl_->context, [] {});
}

void EventLoop::defer(UniqueFunction<void()> work) { impl_->deferred.push_back(std::move(work)); }

void EventLoop::watch_fd(int fd, UniqueFunction<void()> readable) {
  unwatch_fd(fd);
  auto watch = std::make_shared<Impl::Watch>(impl_->context, fd);
  watch->readable = std::move(readable);
  impl_->watches[fd] = std::move(watch);
}

void EventLoop::unwatch_fd(int fd) {
  const auto found = impl_->watches.find(fd);
  if (found == impl_->watches.end()) return;
  const std::shared_ptr<Impl::Watch> watch = std::move(found->second);
  impl_->watches.erase(found);
  watch->forgotten = true;
  watch->descriptor.release();  // ends the wait, so that its handler releases the watch
}

void EventLoop::set_turn_hook(UniqueFunction<bool()> hook) { impl_->hook = std::move(hook); }

void EventLoop::stay_awake_until(SteadyTime time) { impl_->awake_until = time; }

void EventLoop::run() {
  run_while([this] { return !impl_->stopping.load(std::memory_order_relaxed); });
  impl_->stopping.store(false);
}

void EventLoop::run_while(UniqueFunction<bool()> going) {
  constexpr std::uint32_t kBusyTurns = 64;  // between checks of watched descriptors
  const Running running(impl_->running);
  impl_->take_time();
  impl_->nothing_ready = true;  // if the loop does not spin, its first sleep looks at the sockets
  bool idle = false;
  SteadyTime idle_since{0};
  std::uint32_t turns = 0;
  while (going()) {
    if (++turns % kBusyTurns == 0) impl_->arm_watches();
    if (impl_->turn()) {
      if (std::exchange(idle, false)) impl_->guess.waited(impl_->now - idle_since <= impl_->options.spin);
      continue;
    }
    if (!std::exchange(idle, true)) idle_since = impl_->now;
    if (impl_->now < std::exchange(impl_->awake_until, SteadyTime(0))) continue;
    if (!impl_->spins() || impl_->now - idle_since >= impl_->options.spin) impl_->sleep();
  }
}

void EventLoop::run_posted() {
  constexpr int kMostRounds = 8;  // deferred work may defer more
  const Running running(impl_->running);
  impl_->take_time();
  impl_->run_posted();
  for (int round = 0; round < kMostRounds && !impl_->deferred.empty(); ++round) impl_->run_deferred();
}

bool EventLoop::at_rest() const { return !impl_->woken.load() && impl_->deferred.empty() && impl_->bulk.empty(); }
std::optional<SteadyTime> EventLoop::next_due() const { return impl_->timers.next_due(); }

void EventLoop::stop() {
  impl_->stopping.store(true);
  wake();
}

bool EventLoop::poll() {
  const Running running(impl_->running);
  impl_->arm_watches();
  return impl_->turn();
}

void EventLoop::Impl::take_time() {
  now = std::max(now, real_steady());
  wall_now = real_wall();
}

const LoopStats& EventLoop::stats() const { return impl_->stats; }

bool EventLoop::Impl::turn() {
  const SteadyTime before = now;
  take_time();
  if (std::exchange(worked, false)) stats.turn_ns.record(static_cast<std::uint64_t>((now - before).count()));
  handlers_left = options.handlers_per_turn;
  std::size_t work = timers.fire(now);
  work += run_posted();
  work += run_handlers();
  work += run_bulk();
  work += run_deferred();
  if (hook && hook()) ++work;
  worked = work > 0;
  return worked;
}

/// If the loop will not spin, its sleep looks at sockets, too. So a
/// look at sockets is left out after one that found nothing more.
std::size_t EventLoop::Impl::run_handlers() {
  if (std::exchange(nothing_ready, false) && !spins()) return 0;
  std::size_t ran = 0;
  while (handlers_left > 0 && !nothing_ready) {
    nothing_ready = context.poll_one() == 0;
    if (nothing_ready) break;
    --handlers_left;
    ++ran;
  }
  return ran;
}

std::size_t EventLoop::Impl::run_posted() {
  if (!woken.load(std::memory_order_relaxed) || !woken.exchange(false)) return 0;
  std::vector<UniqueFunction<void()>> ready;
  {
    const std::lock_guard lock(posted_mutex);
    ready.swap(posted);
  }
  for (auto& work : ready) work();
  return ready.size() + 1;  // a wake-up alone counts as work: the loop stays awake for the answer
}

/// Streams have their slices in the order in which they asked. A stream that goes on asks
/// again, and so comes after the others. A slice takes as long as some tens of small
/// requests. So the loop looks for these after each slice, and they wait for at most one.
std::size_t EventLoop::Impl::run_bulk() {
  std::size_t ran = 0, received = 0;
  while (!bulk.empty() && received < options.bulk_bytes_per_turn) {
    auto next = std::move(bulk.front());
    bulk.pop_front();
    const std::size_t slice = next();
    received += slice;
    ++ran;
    if (slice == 0) continue;
    nothing_ready = false;
    ran += run_handlers();
  }
  return ran;
}

std::size_t EventLoop::Impl::run_deferred() {
  if (deferred.empty()) return 0;
  std::vector<UniqueFunction<void()>> ready;
  ready.swap(deferred);  // work that these defer waits for the next turn, so that this turn ends
  for (auto& work : ready) work();
  const std::size_t ran = ready.size();
  ready.clear();
  if (deferred.empty()) deferred.swap(ready);  // keep the memory
  return ran;
}

void EventLoop::Impl::sleep() {
  arm_watches();
  sleeping.store(true);
  if (!woken.load() && deferred.empty()) {
    const auto due = timers.next_due();
    const bool alarmed = !due || (*due > now && set_alarm(*due));
    ++stats.sleeps;
    running = false;  // a handler that runs here must not see the time before the sleep
    if (alarmed)
      context.run_one();
    else
      context.run_one_until(std::chrono::steady_clock::time_point(*due));
    running = true;
    nothing_ready = false;
  }
  sleeping.store(false);
  take_time();
}

EventLoop::Impl::~Impl() {
  if (alarm >= 0) ::close(alarm);
}

/// Makes a timerfd wake the loop at `due`. The loop may wake earlier if an alarm is still set for a
/// timer that was cancelled since. Returns false if this is impossible. A timerfd is set once for many
/// sleeps, and to the nanosecond. epoll's own limit would be set for each sleep, in milliseconds.
bool EventLoop::Impl::set_alarm(SteadyTime due) {
  if (alarm_at > now && alarm_at <= due) return true;
  if (alarm < 0) {
    alarm = ::timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    if (alarm < 0) return false;  // out of descriptors
    auto watch = std::make_shared<Watch>(context, alarm);
    watch->readable = [this] {
      std::uint64_t times = 0;
      (void)!::read(alarm, &times, sizeof times);
      alarm_at = SteadyTime(0);  // no alarm is set any more
    };
    watches[alarm] = std::move(watch);
    arm_watches();
  }
  const Nanos left = std::max(due - real_steady(), Nanos(1));  // 0 would set no alarm
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(left);
  itimerspec when{};
  when.it_value = {seconds.count(), (left - seconds).count()};
  if (::timerfd_settime(alarm, 0, &when, nullptr) != 0) return false;
  alarm_at = due;
  return true;
}

void EventLoop::Impl::arm_watches() {
  for (auto& [fd, watch] : watches) {
    if (std::exchange(watch->armed, true)) continue;
    watch->descriptor.async_wait(asio::posix::stream_descriptor::wait_read, [this, watch](std::error_code error) {
      watch->armed = false;
      sleeping.store(false);  // so that wake() makes no system call
      if (!watch->forgotten && !error) watch->readable();
    });
  }
}

}  // namespace sluice::broker
