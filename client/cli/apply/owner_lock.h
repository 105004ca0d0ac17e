// The key apply/OWNER/lock, which keeps the runs of one owner apart. Its value is `MACHINE PROCESS RENEWALS`.
// Invariant: each write expects the key's revision, so a run that has lost the lock stops at its next renewal. Owner: one run.
#pragma once

#include <sluice/config.h>

#include "client/cli/base/session.h"

namespace sluice::cli::applying {

/// Tells when a lock has been unchanged for a minute. Pure.
class LockWatch {
 public:
  /// `age` is that of the key by the broker's clock, which may have jumped back.
  bool is_abandoned(std::uint64_t revision, std::chrono::milliseconds age, std::chrono::steady_clock::time_point now);

 private:
  std::uint64_t revision_ = 0;
  std::chrono::steady_clock::time_point since_;
};

class OwnerLock {
 public:
  OwnerLock(const Session& session, Admin admin, const std::string& owner);
  ~OwnerLock();
  OwnerLock(const OwnerLock&) = delete;
  OwnerLock& operator=(const OwnerLock&) = delete;

  /// The revision is 0 if nobody has the lock.
  Result<ConfigEntry> read() const;
  /// Waits until the key is gone or abandoned, or its process has ended on this machine. Errors: cancelled, and the broker's.
  Result<void> take(bool catches_signals);
  /// Call this before each write. It does nothing without the lock. Errors: the same, and in_use.
  Result<void> renew();

 private:
  Result<void> write(std::uint64_t expected);
  bool is_interrupted() const { return interrupt_ && interrupt_->raised(); }

  const Session& session_;
  const Admin admin_;
  const std::string key_;
  std::optional<Interrupt> interrupt_;
  std::uint64_t revision_ = 0, renewals_ = 0;
  std::chrono::steady_clock::time_point written_;
};

}  // namespace sluice::cli::applying
