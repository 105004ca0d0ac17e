// The memory of all bodies and responses in flight on one server. Small ones never wait and are not counted; the
// number of connections bounds them.
//
// The newest waiter gets room first. So a crowd of clients that never read delays a newcomer only until the server has
// closed the connections that stall. Thread safety: one thread. Owner: HttpServer; charges may outlive it.
#pragma once

#include <cstddef>
#include <map>
#include <memory>

#include "protocol/base/clock.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

class HttpMemory : public std::enable_shared_from_this<HttpMemory> {
 public:
  static constexpr std::size_t kSmallBytes = 16U << 10;
  /// Its destruction gives the bytes back, or ends the wait.
  using Held = std::shared_ptr<const void>;

  /// `pressed` is called when somebody begins to wait.
  HttpMemory(Clock& clock, std::size_t most_bytes, UniqueFunction<void()> pressed)
      : clock_(clock), most_bytes_(most_bytes), pressed_(std::move(pressed)) {}

  /// A single body or response may exceed the limit.
  bool has_room(std::size_t bytes) const { return bytes <= kSmallBytes || used_ == 0 || used_ + bytes <= most_bytes_; }
  Held charge(std::size_t bytes);
  /// Calls `go_on` when has_room(bytes) is true, never inside this call.
  Held wait_for(std::size_t bytes, UniqueFunction<void()> go_on);
  bool has_waiters() const { return !waiters_.empty(); }
  std::size_t used_bytes() const { return used_; }

 private:
  struct Waiter {
    std::size_t bytes = 0;
    UniqueFunction<void()> go_on;
  };
  void wake_later();

  Clock& clock_;
  const std::size_t most_bytes_;
  UniqueFunction<void()> pressed_;
  std::size_t used_ = 0;
  std::map<std::uint64_t, Waiter, std::greater<>> waiters_;  ///< the newest first
  std::uint64_t last_waiter_ = 0;
  bool waking_ = false;
};

}  // namespace sluice::broker
