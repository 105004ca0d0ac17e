#include "client/gateway/registry/transfers.h"

namespace sluice::gateway::registry {

Transfer::Transfer(Clock& clock, UniqueFunction<void(Loss)> lost)
    : clock_(clock), lost_(std::move(lost)), next_check_(clock, [this] { check(); }) {}

void Transfer::enter(Transfers& among, UniqueFunction<void()> begin) {
  among_ = &among;
  begin_ = std::move(begin);
  next_check_.set(kLongestWait);
  among.waiting_.push_back(*this);
  among.give_turns();
}

void Transfer::leave() {
  unlink();
  next_check_.clear();
  turn_.reset();
}

void Transfer::awaits_client(bool awaits) {
  if (!turn_ || awaits == next_check_.is_set()) return;
  const SteadyTime now = clock_.steady();
  if (!awaits) time_left_ -= now - awaits_since_;
  awaits_since_ = now;
  awaits ? next_check_.set(time_left_) : next_check_.clear();
}

void Transfer::check() {
  if (turn_ && (std::exchange(moved_bytes_, 0) >= kLeastPaceBytes || among_->waiting_.empty())) {
    time_left_ = kPaceEvery;
    return awaits_client(true);
  }
  const Loss loss = turn_ ? Loss::slow_client : Loss::long_wait;
  leave();
  lost_(loss);
}

void Transfers::give_turns() {
  while (active_ < most_ && !waiting_.empty()) {
    Transfer& next = waiting_.front();
    next.leave();
    ++active_;
    const auto pass_on = life_.guard([this] {
      --active_;
      give_turns();
    });
    next.turn_ = Transfer::Turn(this, [mailbox = mailbox_, pass_on](void*) { mailbox->post(pass_on); });
    std::exchange(next.begin_, nullptr)();
  }
}

}  // namespace sluice::gateway::registry
