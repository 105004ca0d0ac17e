// The classes behind sluice/lock.h. They have a namespace of their own, for the same reason as those of config_types.h.
#pragma once

#include <sluice/pending.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

/// The classes of locks. sluice/lock.h makes them `sluice::Lock` and so on.
namespace sluice_lock {

/// The options of Client::lock().
struct LockOptions {
  bool wait = true;        ///< false: the call fails with in_use if another program has the lock
  std::string value = {};  ///< others can read it from the lock's key, for example the leader's address
  /// The holder loses the lock if it reaches no broker for so long. It is 1 s to 24 h.
  std::chrono::milliseconds ttl{10'000};
  /// A holder that has lost the lock has so much time to stop, before another program gets it. It is at most 60 s.
  std::chrono::milliseconds delay{1'000};
  /// The name is the key itself, as in Consul's libraries. Otherwise the key is NAME/.lock, as with `consul lock`.
  bool name_is_key = false;
  /// Is called once if the lock is lost, on the library's thread. Without a function, the library logs the loss.
  sluice::Callback<void(const sluice::Error&)> on_lost = {};
};

/// A lock that this program has taken. The library renews it through any node. Copies are handles of one lock, and the
/// end of the last one releases it. Client::close() releases it, too. Any thread may call any function.
class Lock {
 public:
  /// An object without a lock. Client::lock() makes usable ones.
  Lock() = default;

  /// Whether this program still has the lock. It reads the clock, so it is also right after a pause of the process.
  /// Once it is false, it stays false.
  bool held() const;
  /// The time until the lock is lost, if no further renewal succeeds. It is 0 if the lock is not held.
  std::chrono::milliseconds time_left() const;
  /// The fencing number. Every later holder of this lock has a higher one. Send it with each write, so that the
  /// receiver can refuse a former holder.
  std::uint64_t fence() const;
  /// The lock's key in the key/value store.
  std::string key() const;
  /// The id of the lock's session, as `sluice session list` shows it.
  std::string session() const;
  /// Completes when this program no longer has the lock, without an error after a release. It has no time limit. Errors:
  /// timed_out (no renewal within the TTL), not_found (the session was ended), conflict (the key was deleted), unauthorized.
  sluice::Pending<void> ended() const;
  /// Lets the next program have the lock at once. Stop the work first. If this call fails, the lock ends with its TTL.
  sluice::Pending<void> release(std::chrono::milliseconds timeout = {}) const;

  struct Impl;
  explicit Lock(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// A key that a session holds.
struct HeldLock {
  std::string key = {};
  std::uint64_t fence = 0;
};

/// A session of a Lock, or of a client of Consul.
struct SessionInfo {
  std::string id = {}, name = {};
  std::string node = {};                 ///< the host of its client
  std::string user = {};                 ///< such as `User:billing`; empty = it was made without a login
  std::chrono::milliseconds ttl{0};      ///< 0 = it needs no renewals
  std::chrono::milliseconds delay{0};    ///< its keys stay barred for so long after its end
  std::int64_t created_ms = 0;           ///< since 1970 UTC
  std::vector<std::string> checks = {};  ///< it ends when one of these fails
  std::vector<HeldLock> locks = {};      ///< the first 64
  std::uint32_t lock_count = 0;
};

}  // namespace sluice_lock
