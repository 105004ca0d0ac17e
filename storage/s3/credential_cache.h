// Keeps temporary credentials, and renews them halfway to their expiration. Others are fetched for each request, so a
// changed file counts at once.
// Invariants: one thread fetches at a time. The others wait for it only if there are no valid credentials.
// Thread safety: any thread. Owner: the store.
#pragma once

#include <condition_variable>
#include <mutex>

#include "storage/s3/credential_sources.h"

namespace sluice::storage::s3 {

class CredentialCache {
 public:
  CredentialCache(CredentialSource source, std::function<WallTime()> wall)
      : source_(std::move(source)), wall_(std::move(wall)) {}

  /// A failed renewal is no error while the old credentials are valid.
  Result<Credentials> current();
  /// Makes the next call fetch, unless another thread has replaced these credentials already.
  void reject(const Credentials& refused);
  const std::string& source_name() const { return source_.name; }

 private:
  const CredentialSource source_;
  const std::function<WallTime()> wall_;
  std::mutex mutex_;  ///< guards all below
  std::condition_variable fetched_;
  Result<Credentials> latest_;
  WallTime renew_at_ = {}, valid_until_ = {};
  bool is_fetching_ = false;
  std::uint64_t fetches_ = 0;
};

}  // namespace sluice::storage::s3
