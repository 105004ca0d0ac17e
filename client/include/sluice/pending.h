// Every call that takes time returns a Pending. There are three ways to get its outcome:
//
//   auto topic = admin.create_topic({.name = "orders"}).get();                          // blocking
//   admin.create_topic({.name = "orders"}).then([](Result<TopicInfo> topic) { ... });   // callback
//   auto topic = co_await sluice::async(admin.create_topic({.name = "orders"}));        // <sluice/awaitable.h>
//
// The call starts at once, and ends at its deadline at the latest. Callbacks run on the library's
// thread, or on a thread that calls the library and meanwhile does that thread's work. They never
// run within the call that they were given to. Callbacks must not block. Do not call the library
// while you hold a lock that a callback needs. An exception that leaves a callback ends the process.
#pragma once

#include <sluice/callback.h>
#include <sluice/error.h>

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

namespace sluice {

namespace sluice_detail {
/// Whether the library makes callbacks on this thread, so that a wait on it would never end.
bool on_library_thread();
/// Whether this thread does the work of a client that makes its callbacks later.
bool queues_callbacks();
/// Adds `call` to those callbacks.
void queue_callback(Callback<void()> call);
/// The error for an outcome that will never exist.
inline Error no_call() {
  return Error{ErrorCode::invalid_argument,
               "this Pending stands for no call: take one that a call of the library gave"};
}
inline Error taken() {
  return Error{ErrorCode::invalid_argument, "this outcome is taken already: get() or then() gives it, once"};
}
/// The error for a call that would wait on the library's thread, or in the child of a fork() for a call of the parent.
inline Error would_deadlock() {
  return Error{ErrorCode::would_deadlock,
               "waiting here would never end: this is a callback of the library, or the child of a fork(). In a "
               "callback only the wait has failed: a call that has begun goes on, and then() gets its outcome"};
}

/// Does the client's work: on the client's thread, or on a thread that
/// waits for an outcome, so that no other thread has to be woken.
class Driver {
 public:
  virtual ~Driver() = default;
  /// Does the work on this thread until `over` returns true, and then returns
  /// true. Returns false if other threads do the work until answered() is called.
  virtual bool drive(const std::function<bool()>& over) = 0;
  virtual void answered() = 0;
  /// The outcome that drive() waits for may have arrived.
  virtual void wake() = 0;
  /// Whether the client makes callbacks on this thread, so that a wait would never end.
  virtual bool here() const = 0;
  /// No thread will wait, so the client's thread has to do the work.
  virtual void rouse() = 0;
  /// Takes `call` and calls it after this function has returned. Returns
  /// false if the client has ended; the caller then keeps `call`.
  virtual bool call_later(Callback<void()>& call) = 0;
};
/// Calls `call` after this function has returned: on the thread where
/// `by` makes callbacks, or on another one if that client has ended.
void call_later(const std::weak_ptr<Driver>& by, Callback<void()> call);

/// The state of a call, as far as it does not depend on the type of the outcome.
class PendingBase {
 public:
  explicit PendingBase(std::weak_ptr<Driver> driver) : driver_(std::move(driver)) {}
  PendingBase(const PendingBase&) = delete;
  PendingBase& operator=(const PendingBase&) = delete;

  /// Whether get() would return without waiting.
  bool ready() {
    const std::lock_guard lock(mutex_);
    return has_outcome_ || given_ || !under_way_;
  }
  bool cancelled() {
    const std::lock_guard lock(mutex_);
    return cancelled_;
  }
  /// Calls `call` as soon as there is an outcome, possibly at once. If none will come, because
  /// it was taken or belongs to no call, get() says so: that is an outcome, too.
  void when_ready(Callback<void()> call) {
    {
      const std::lock_guard lock(mutex_);
      if (!has_outcome_ && under_way_ && !claimed_) {
        when_ready_ = std::move(call);
        return;
      }
    }
    call();
  }
  void rouse() const {
    if (const auto by = driver_.lock()) by->rouse();
  }

  void begin() { under_way_ = true; }
  void add_finisher() { finishers_.fetch_add(1, std::memory_order_relaxed); }
  /// Returns true if that was the last finisher, and none has given an outcome.
  bool drop_finisher() { return finishers_.fetch_sub(1, std::memory_order_acq_rel) == 1 && !finished_; }
  /// Returns a function that tells whether somebody may still wait for the outcome.
  static auto wanted(const std::shared_ptr<PendingBase>& call) {
    return [waits = std::weak_ptr(call)] {
      const auto state = waits.lock();
      return state && !state->cancelled();
    };
  }

 protected:
  ~PendingBase() = default;

  /// Claims the outcome for get(), and waits for it. Returns the reason if that is not possible.
  std::optional<Error> claim_and_wait() {
    {
      const std::lock_guard lock(mutex_);
      if (!under_way_) return no_call();
      if (claimed_) return taken();
      if (!has_outcome_ && would_deadlock()) return sluice_detail::would_deadlock();
      claimed_ = true;
    }
    if (!ready()) wait();
    return std::nullopt;
  }
  /// Tells all who wait that the outcome is stored. It releases the lock.
  void announce(std::unique_lock<std::mutex>& lock) {
    const bool answers = waits_for_others_;
    auto call = std::move(when_ready_);
    changed_.notify_all();
    lock.unlock();
    if (call) return call();
    if (!answers && on_library_thread()) return;  // the thread in drive() notices it itself
    const auto by = driver_.lock();
    if (!by) return;
    if (answers)
      by->answered();
    else
      by->wake();
  }

  const std::weak_ptr<Driver> driver_;
  bool under_way_ = false;  ///< a call that gives the outcome has begun; set before that
  bool finished_ = false;   ///< set by a finisher, and read by the last of them
  std::mutex mutex_;        // guards all members below, except for the atomic one
  bool has_outcome_ = false;
  bool claimed_ = false;  ///< by get() or then()
  bool given_ = false;    ///< the outcome was passed on
  bool cancelled_ = false;

 private:
  bool would_deadlock() const {
    const auto by = driver_.lock();
    return by ? by->here() : on_library_thread();
  }
  void wait() {
    const auto by = driver_.lock();
    if (by && by->drive([this] { return ready(); })) return;
    std::unique_lock lock(mutex_);
    if (has_outcome_) {
      lock.unlock();
      if (by) by->answered();
      return;
    }
    waits_for_others_ = by != nullptr;
    changed_.wait(lock, [this] { return has_outcome_; });
  }

  bool waits_for_others_ = false;
  std::condition_variable changed_;
  Callback<void()> when_ready_;
  std::atomic<int> finishers_{0};
};

template <class T>
class PendingState final : public PendingBase {
 public:
  explicit PendingState(std::weak_ptr<Driver> driver) : PendingBase(std::move(driver)) {}
  ~PendingState() {
    if (has_outcome_) unwanted(release(), false);
  }
  static PendingState& of(const std::shared_ptr<PendingBase>& state) { return static_cast<PendingState&>(*state); }

  void finish(Result<T> result) {
    finished_ = true;
    std::unique_lock lock(mutex_);
    if (cancelled_) {
      lock.unlock();
      return unwanted(std::move(result), true);
    }
    if (!then_) return store(lock, std::move(result));
    given_ = true;
    auto call = std::move(then_);
    const auto unused = std::move(when_unwanted_);
    lock.unlock();
    call(std::move(result));
  }
  void cancel() {
    Result<T> why = Error{ErrorCode::cancelled, "the wait for the outcome was cancelled"};
    std::unique_lock lock(mutex_);
    if (cancelled_ || given_) return;
    cancelled_ = true;
    if (then_) {
      given_ = true;
      auto call = std::move(then_);
      lock.unlock();
      return call_back(std::move(call), std::move(why));
    }
    if (!has_outcome_) return store(lock, std::move(why));
    Result<T> old = release();
    put(std::move(why));
    lock.unlock();
    unwanted(std::move(old), true);
  }

  Result<T> get() {
    if (auto refused = claim_and_wait()) return std::move(*refused);
    Callback<void(Result<T>, bool)> unused;  // destroyed after the lock is released
    const std::lock_guard lock(mutex_);
    return take(unused);
  }
  void then(Callback<void(Result<T>)> call) {
    Result<T> result = taken();
    Callback<void(Result<T>, bool)> unused;
    {
      const std::lock_guard lock(mutex_);
      if (!under_way_) {
        result = no_call();
      } else if (!std::exchange(claimed_, true)) {
        if (!has_outcome_) {
          then_ = std::move(call);
          return;
        }
        result = take(unused);
      }
    }
    call_back(std::move(call), std::move(result));
  }
  void when_unwanted(Callback<void(Result<T>, bool)> call) { when_unwanted_ = std::move(call); }

 private:
  /// `unused` gets the function for unwanted outcomes, which is no longer needed and may hold much memory.
  Result<T> take(Callback<void(Result<T>, bool)>& unused) {
    given_ = true;
    if (!cancelled_) unused = std::move(when_unwanted_);
    return release();
  }
  Result<T> release() {
    has_outcome_ = false;
    Result<T> result = std::move(outcome_);
    outcome_.~Result();
    return result;
  }
  void put(Result<T>&& result) {
    if (has_outcome_) outcome_.~Result();
    ::new (static_cast<void*>(&outcome_)) Result<T>(std::move(result));
    has_outcome_ = true;
  }
  void store(std::unique_lock<std::mutex>& lock, Result<T> result) {
    put(std::move(result));
    announce(lock);
  }
  void call_back(Callback<void(Result<T>)> call, Result<T> result) {
    call_later(driver_, [call = std::move(call), result = std::move(result)]() mutable { call(std::move(result)); });
  }
  void unwanted(Result<T> result, bool cancelled) {
    const auto call = std::move(when_unwanted_);
    if (result && call) call(std::move(result), cancelled);
  }

  Callback<void(Result<T>, bool)> when_unwanted_;  ///< set before the call begins
  Callback<void(Result<T>)> then_;                 // the mutex guards it, and the outcome
  union {
    Result<T> outcome_;  ///< it exists while `has_outcome_` is set
  };
};

/// The library's side of a Pending: gives a call its outcome. If the last copy is
/// destroyed without one, the outcome is `closed`, so that nobody waits for ever.
template <class T>
class Finisher {
 public:
  /// `state` is a PendingState<T>.
  explicit Finisher(std::shared_ptr<PendingBase> state) : state_(std::move(state)) { state_->add_finisher(); }
  Finisher(const Finisher& other) : Finisher(other.state_) {}
  Finisher(Finisher&&) noexcept = default;
  Finisher& operator=(const Finisher&) = delete;
  Finisher& operator=(Finisher&&) = delete;
  ~Finisher() {
    if (state_ && state_->drop_finisher()) finish(Error{ErrorCode::closed, "the client ended before the call did"});
  }
  void operator()(Result<T> result) const {
    if (!queues_callbacks()) return finish(std::move(result));
    queue_callback([self = *this, result = std::move(result)]() mutable { self.finish(std::move(result)); });
  }
  /// Returns a function that tells whether somebody may still wait for the outcome.
  auto wanted() const { return PendingBase::wanted(state_); }

 private:
  void finish(Result<T>&& result) const { PendingState<T>::of(state_).finish(std::move(result)); }

  std::shared_ptr<PendingBase> state_;
};
}  // namespace sluice_detail

/// The outcome of a call in progress. Either get() waits for it, or then() passes it to a callback. Only
/// one of them may be used, and only once, also among all copies. Any further use gets invalid_argument.
template <class T>
class [[nodiscard]] Pending {
 public:
  /// A Pending without a call, until one is assigned to it.
  Pending() : state_(std::make_shared<sluice_detail::PendingState<T>>(std::weak_ptr<sluice_detail::Driver>())) {}
  /// A call to this client. A thread that waits for it may do the client's work meanwhile.
  explicit Pending(std::weak_ptr<sluice_detail::Driver> driver)
      : state_(std::make_shared<sluice_detail::PendingState<T>>(std::move(driver))) {
    state_->begin();
  }
  /// Returns a Pending that already has its outcome.
  static Pending done(Result<T> result, std::weak_ptr<sluice_detail::Driver> driver = {}) {
    Pending pending(std::move(driver));
    pending.finisher()(std::move(result));
    return pending;
  }

  /// Waits for the outcome and returns it. Errors: those of the call; would_deadlock
  /// on the library's thread; invalid_argument if the outcome was already taken.
  Result<T> get() const { return state_ ? typed().get() : sluice_detail::no_call(); }
  /// Whether get() would return at once.
  bool ready() const {
    if (!state_ || state_->ready()) return true;
    state_->rouse();
    return false;
  }
  /// Calls `call` once with the outcome, after this function has returned. It gets invalid_argument
  /// if the outcome was already taken. Without a function this is the same as forget().
  void then(Callback<void(Result<T>)> call) const {
    if (!state_)
      return sluice_detail::call_later({}, [call = std::move(call)]() mutable { call(sluice_detail::no_call()); });
    if (call) typed().then(std::move(call));
    state_->rouse();
  }
  /// Ends the wait: the outcome is `cancelled`, unless it was already taken. The call may
  /// still take effect. Records that Subscriber::next() had found go to the next poll.
  void cancel() const {
    if (state_) typed().cancel();
  }
  /// Says that the outcome does not matter.
  void forget() const {
    if (state_) state_->rouse();
  }

  /// Returns the library's side of the call, which gives the outcome.
  sluice_detail::Finisher<T> finisher() const {
    state_->begin();
    return sluice_detail::Finisher<T>(state_);
  }
  /// For the library: calls `call` with a value that nobody takes, and
  /// tells whether the call was cancelled. Set it before the call begins.
  void when_unwanted(Callback<void(Result<T>, bool)> call) const { typed().when_unwanted(std::move(call)); }
  /// Calls `call` as soon as there is an outcome, possibly at once. Bridges to other ways of waiting use it.
  void when_ready(Callback<void()> call) const {
    if (!state_) return call();
    state_->when_ready(std::move(call));
    state_->rouse();
  }

 private:
  sluice_detail::PendingState<T>& typed() const { return sluice_detail::PendingState<T>::of(state_); }

  std::shared_ptr<sluice_detail::PendingBase> state_;
};

}  // namespace sluice
