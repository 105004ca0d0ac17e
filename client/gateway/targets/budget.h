// A limit on bytes or on calls. A share can go along with a call into the library, because the library holds the bytes even
// if the caller leaves. Thread safety: one thread takes, and any thread may end a share. Owner: client/gateway/targets.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>

namespace sluice::gateway {

class Budget {
 public:
  class Share {
   public:
    explicit Share(const Budget& of) : left_(of.left_) {}
    Share(Share&&) noexcept = default;
    Share& operator=(Share&&) = delete;
    ~Share() {
      if (left_) *left_ += taken_;
    }

    /// Returns false, and takes nothing, if less is left.
    bool take(std::size_t amount) {
      if (amount > *left_) return false;
      *left_ -= amount;
      taken_ += amount;
      return true;
    }

   private:
    std::shared_ptr<std::atomic<std::size_t>> left_;
    std::size_t taken_ = 0;
  };

  explicit Budget(std::size_t most) : left_(std::make_shared<std::atomic<std::size_t>>(most)) {}

 private:
  std::shared_ptr<std::atomic<std::size_t>> left_;
};

}  // namespace sluice::gateway
