// One lock of a program: it waits for the key, renews the hold, and releases it.
//
//   waiting --> held --> lost --> released        (waiting and held also lead to released)
//
// Invariant: the program counts the TTL from the moment at which it sent its last confirmed renewal. The broker counts
// from a later moment, and adds the delay. So the program knows of a loss before another one can get the lock.
// Owner: Core, until the release has its answer. Thread safety: the loop's thread, unless a comment says otherwise.
#pragma once

#include <sluice/lock.h>

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "client/core/core.h"
#include "protocol/native/locks.pb.h"

namespace sluice_lock {

struct Lock::Impl : std::enable_shared_from_this<Impl> {
  using Done = sluice::Callback<void(sluice::Result<void>)>;
  using Taken = sluice::sluice_detail::Finisher<Lock>;

  Impl(std::shared_ptr<sluice::Core> on, std::string of_key, LockOptions options)
      : core(std::move(on)), key(std::move(of_key)), options_(std::move(options)) {}

  void start(std::chrono::milliseconds timeout, Taken taken);
  void await_end(Done done);
  // Any thread may call these four.
  bool held();
  std::chrono::milliseconds time_left();
  sluice::Pending<void> release(std::chrono::milliseconds timeout);
  void let_go() { release({}).forget(); }

  const std::shared_ptr<sluice::Core> core;
  const std::string key;
  // These two are set before there is a handle.
  std::uint64_t fence = 0;
  std::string session;

 private:
  using Answered = void (Impl::*)(const sluice::Result<sluice::native::pb::Locked>&, sluice::SteadyTime sent);
  void ask(sluice::Nanos limit, Answered answered);
  void set_timer(sluice::Clock::TimerId& timer, sluice::Nanos after, void (Impl::*then)());
  void try_to_take();
  void tried(const sluice::Result<sluice::native::pb::Locked>& answer, sluice::SteadyTime sent);
  void time_out();
  void give_up(const sluice::Error& why);
  void renew();
  void renewed(const sluice::Result<sluice::native::pb::Locked>& answer, sluice::SteadyTime sent);
  void watch_lease();
  void lose(const sluice::Error& why);
  void end(const sluice::Result<void>& how);
  void unlock(std::chrono::milliseconds timeout, Done done);

  LockOptions options_;
  sluice::native::pb::Lock frame_;
  std::optional<Taken> taken_;  ///< while it waits
  std::string obstacle_ = "the broker has not answered";
  std::atomic<std::int64_t> held_until_{0};  ///< a time of any_steady(); 0: it is not held
  std::atomic<bool> releases_{false};
  std::optional<sluice::Result<void>> ended_;
  std::vector<Done> awaiting_end_;
  bool unlocked_ = false;
  sluice::Clock::TimerId next_question_ = 0, deadline_ = 0;
};

}  // namespace sluice_lock

namespace sluice {

Pending<Lock> start_lock(const std::shared_ptr<Core>& core, std::string name, LockOptions options,
                         std::chrono::milliseconds timeout);
/// Releases all locks of a client that closes, and ends the waits for locks. Any thread may call this.
void release_locks(Core& core, std::chrono::milliseconds timeout, bool waits);

}  // namespace sluice
