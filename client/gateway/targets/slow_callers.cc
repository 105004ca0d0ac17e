#include "client/gateway/targets/slow_callers.h"

#include <algorithm>
#include <utility>

namespace sluice::gateway {

bool SlowCallers::make_room(const web::IpAddress& address, std::size_t wanted) {
  if (const auto own = holders_.find(address.site()); own != holders_.end()) wanted += own->second.amount;
  const auto most = std::ranges::max_element(holders_, {}, [](const auto& one) { return one.second.amount; });
  if (most == holders_.end() || most->second.amount <= std::max(spared_, 2 * wanted)) return false;
  auto& call = static_cast<SlowCall&>(most->second.calls.back());
  call.end_wait();
  call.give_way();
  return true;
}

void SlowCall::await_caller(const web::IpAddress& address, std::size_t amount) {
  if (!is_linked()) {
    holder_ = all_.holders_.try_emplace(address.site()).first;
    holder_->second.calls.push_back(*this);
  }
  holder_->second.amount -= std::exchange(amount_, amount);
  holder_->second.amount += amount;
}

void SlowCall::end_wait() {
  if (!is_linked()) return;
  unlink();
  holder_->second.amount -= std::exchange(amount_, 0);
  if (holder_->second.calls.empty()) all_.holders_.erase(holder_);
}

}  // namespace sluice::gateway
