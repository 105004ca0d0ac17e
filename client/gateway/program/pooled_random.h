// Secure random numbers that are drawn in batches, because a call of OpenSSL for each one takes 5 % of a job's time.
// Thread safety: the loop's thread. Owner: Process.
#pragma once

#include <openssl/rand.h>

#include <array>

#include "protocol/base/check.h"
#include "protocol/base/random.h"

namespace sluice::gateway {

class PooledRandom final : public Random {
 public:
  std::uint64_t next() override {
    if (left_ == 0) {
      CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(pool_.data()), sizeof pool_) == 1,
            "the system provides entropy");
      left_ = pool_.size();
    }
    return pool_[--left_];
  }

 private:
  std::array<std::uint64_t, 128> pool_ = {};
  std::size_t left_ = 0;
};

}  // namespace sluice::gateway
