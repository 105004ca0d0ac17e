// Makes callbacks that do nothing after the end of their owner. An object has its Lifetime as a member.
// Thread safety: one thread makes and calls the callbacks. Any thread may hold them.
#pragma once

#include <memory>
#include <utility>

namespace sluice {

class Lifetime {
 public:
  Lifetime() = default;
  Lifetime(const Lifetime&) = delete;
  Lifetime& operator=(const Lifetime&) = delete;

  template <class Work>
  auto guard(Work work) {
    if (!alive_) alive_ = std::make_shared<char>();
    return [alive = std::weak_ptr(alive_), work = std::move(work)]<class... Args>(Args&&... args) mutable {
      if (!alive.expired()) work(std::forward<Args>(args)...);
    };
  }
  /// Voids all callbacks that were made so far.
  void renew() { alive_.reset(); }

 private:
  std::shared_ptr<char> alive_;
};

}  // namespace sluice
