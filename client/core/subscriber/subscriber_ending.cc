// See subscriber.h: a subscription ends.
#include "client/core/subscriber/subscriber.h"

namespace sluice {

namespace pb = native::pb;

void Subscriber::Impl::end(Error why) {
  const auto self = shared_from_this();
  {
    const MutexLock lock(inbox_.mutex);
    if (inbox_.ended) return;
    inbox_.ended = why;
  }
  inbox_.changed.notify_all();
  if (closing_.empty() && dispatcher_.apart()) {
    // Client::close() has to find the subscriber while its handler runs.
    core->cluster.forget(this);
    poller_.halt();
    poller_.when_idle(kLongest, [this](const Result<void>&) { leave(); });
  } else if (closing_.empty()) {
    leave();
  }
  if (reopen_timer_ != 0) core->runtime->clock().cancel(std::exchange(reopen_timer_, 0));
  for (const auto& [name, part] : inbox_.parts()) answer_seek(*part, why);
  if (!starting_ && why.code != ErrorCode::closed && (dispatcher_.has_handler() || poller_.has_loops())) {
    core->cluster.log(LogLevel::error, "the subscription has ended: " + why.text());
    if (dispatcher_.has_handler()) core->fail_run(why);
  }
  started(why);
  offer();
  // Nobody reads the partitions of a member that has ended.
  if (group_) group_->leave_group();
  // Nobody closes a subscriber that has failed. Its queue group would go on giving it records.
  if (why.code != ErrorCode::closed && closing_.empty()) leave_sessions();
}

void Subscriber::Impl::leave() {
  core->cluster.forget(this);
  {
    const std::lock_guard lock(core->mutex);
    Core::drop(core->subscribers, this);
  }
}

void Subscriber::Impl::close(UniqueFunction<void()> done, std::chrono::milliseconds limit) {
  halt_handlers();
  poller_.when_idle(core->limit(limit),
                    [self = shared_from_this(), done = std::move(done), limit](const Result<void>&) mutable {
                      self->unsubscribe(std::move(done), self->core->deadline(limit));
                    });
}

void Subscriber::Impl::unsubscribe(UniqueFunction<void()> done, SteadyTime deadline) {
  if (group_ && !group_->is_gone()) {
    group_->when_gone([self = shared_from_this(), done = std::move(done), deadline]() mutable {
      self->unsubscribe(std::move(done), deadline);
    });
    core->runtime->clock().call_at(deadline, [self = shared_from_this()] { self->group_->left_group(); });
    return group_->leave_group();
  }
  closing_.push_back(std::move(done));
  if (closing_.size() == 1) {
    const bool open = sessions_.ready();
    // The SUBSCRIBE under way gives records back. It may still wait for a leader, so the member leaves after its answer.
    back_to_leave_ = open && opening_ && claims_.owes_claimed();
    pb::Unsubscribe unsubscribe;
    give_back(&unsubscribe);
    if (!back_to_leave_) sessions_.send(unsubscribe);
    end(make_error(ErrorCode::closed, "the subscriber was closed"));
    if (!open && !claims_.owes_claimed()) return closed();
    if (!open) cluster_changed();  // subscribes once more, to give records back
  }
  core->runtime->clock().call_at(deadline, [weak = weak_from_this()] {
    if (const auto self = weak.lock(); self && !self->closing_.empty()) self->closed();
  });
}

/// Nothing of it comes any more: UNSUBSCRIBED came, or the connection is gone.
void Subscriber::Impl::closed() {
  const auto self = shared_from_this();
  if (std::exchange(back_to_leave_, false)) sessions_.send(pb::Unsubscribe());
  sessions_.drop();
  leave();
  for (auto& done : std::exchange(closing_, {})) done();
}

void Subscriber::Impl::let_go() {
  {
    const MutexLock lock(inbox_.mutex);
    if (inbox_.ended || dispatcher_.has_handler()) return;
  }
  core->post([self = shared_from_this()] { self->close([] {}); });
}

void Subscriber::Impl::abandon() {
  halt_handlers();
  end(make_error(ErrorCode::closed, "the client was closed"));
  if (group_) group_->left_group();
  closed();
}

}  // namespace sluice
