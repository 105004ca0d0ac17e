#include "storage/s3/credential_cache.h"

namespace sluice::storage::s3 {

Result<Credentials> CredentialCache::current() {
  constexpr Millis kPauseAfterFailure = std::chrono::minutes(1);
  std::unique_lock lock(mutex_);
  if (const WallTime now = wall_(); now < valid_until_ && (now < renew_at_ || is_fetching_)) return latest_;
  if (is_fetching_) {
    fetched_.wait(lock, [this, seen = fetches_] { return fetches_ != seen; });
    return latest_;
  }
  is_fetching_ = true;
  lock.unlock();
  auto fresh = source_.fetch();
  lock.lock();
  if (const WallTime now = wall_(); fresh) {
    valid_until_ = fresh->expiration.value_or(WallTime{});
    renew_at_ = now + (valid_until_ - now) / 2;
    latest_ = std::move(fresh);
  } else if (now < valid_until_) {
    renew_at_ = now + kPauseAfterFailure;
  } else {
    valid_until_ = {};
    latest_ = fail("getting the credentials of " + source_.name, fresh.error());
  }
  is_fetching_ = false;
  ++fetches_;
  fetched_.notify_all();
  return latest_;
}

void CredentialCache::reject(const Credentials& refused) {
  const std::scoped_lock lock(mutex_);
  if (latest_ && *latest_ == refused) valid_until_ = {};
}

}  // namespace sluice::storage::s3
