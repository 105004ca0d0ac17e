// A mutex whose use clang checks (-Wthread-safety). These classes wrap std::mutex, which has no annotations.
// They add no state, and their functions are inline. The macros are empty for other compilers.
//
// clang checks a lambda as a function of its own, so a lambda that runs under the lock needs REQUIRES too. A member of
// another class names the mutex as `&Class::mutex`. That means the mutex of any object of the class.
// Source: https://clang.llvm.org/docs/ThreadSafetyAnalysis.html
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

#ifdef __clang__
#define SLUICE_THREAD_ANNOTATION(text) __attribute__((text))
#else
#define SLUICE_THREAD_ANNOTATION(text)
#endif

/// The member is read and changed only under this mutex.
#define GUARDED_BY(which) SLUICE_THREAD_ANNOTATION(guarded_by(which))
/// The caller holds this mutex.
#define REQUIRES(which) SLUICE_THREAD_ANNOTATION(requires_capability(which))
/// The function takes this mutex, so the caller must not hold it.
#define EXCLUDES(which) SLUICE_THREAD_ANNOTATION(locks_excluded(which))
/// clang checks neither the function nor its arguments. A comment says why that is safe.
#define NO_THREAD_SAFETY_ANALYSIS SLUICE_THREAD_ANNOTATION(no_thread_safety_analysis)

namespace sluice {

class SLUICE_THREAD_ANNOTATION(capability("mutex")) Mutex {
  friend class MutexLock;
  friend class WaitingLock;
  std::mutex mutex_;
};

/// A std::lock_guard.
class SLUICE_THREAD_ANNOTATION(scoped_lockable) MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) SLUICE_THREAD_ANNOTATION(acquire_capability(mutex)) : lock_(mutex.mutex_) {}
  ~MutexLock() SLUICE_THREAD_ANNOTATION(release_capability()) = default;

 private:
  const std::lock_guard<std::mutex> lock_;
};

/// A std::unique_lock: it can wait for a condition, and can unlock early.
class SLUICE_THREAD_ANNOTATION(scoped_lockable) WaitingLock {
 public:
  explicit WaitingLock(Mutex& mutex) SLUICE_THREAD_ANNOTATION(acquire_capability(mutex)) : lock_(mutex.mutex_) {}
  ~WaitingLock() SLUICE_THREAD_ANNOTATION(release_capability()) = default;
  void unlock() SLUICE_THREAD_ANNOTATION(release_capability()) { lock_.unlock(); }
  void wait_until(std::condition_variable& changed, std::chrono::steady_clock::time_point deadline) {
    changed.wait_until(lock_, deadline);
  }

 private:
  std::unique_lock<std::mutex> lock_;
};

static_assert(sizeof(Mutex) == sizeof(std::mutex) && sizeof(MutexLock) == sizeof(std::lock_guard<std::mutex>));

/// Reads a guarded member without its mutex. That is safe on the only thread that changes the member.
template <class T>
NO_THREAD_SAFETY_ANALYSIS const T& without_lock(const T& member) {
  return member;  // NOLINT(bugprone-return-const-ref-from-parameter): the next overload refuses temporaries
}
template <class T>
void without_lock(const T&&) = delete;

}  // namespace sluice
