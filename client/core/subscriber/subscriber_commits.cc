// See subscriber_group.cc: a member of a consumer group counts released batches, and commits its positions.
#include <fmt/core.h>

#include "client/core/subscriber/subscriber.h"
#include "protocol/native/groups.pb.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {
constexpr Nanos kLeastRest = std::chrono::milliseconds(10), kMostRest = std::chrono::seconds(2);
}  // namespace

/// The application has let go of a batch. From every thread.
void Subscriber::Impl::processed(const Held& held) {
  if (core->runtime->inherited()) return;
  const PartPtr part = held.delivered.part;
  std::int64_t again = held.redeliver;
  std::uint32_t round = 0;
  if (again < 0 && std::uncaught_exceptions() > held.exceptions) again = held.delivered.from;
  {
    const std::lock_guard lock(mutex_);
    if (held.delivered.held_round != part->held_round) {
      group_->missed |= part->lost;
      return;
    }
    if (const auto at = part->held.find(held.delivered.from); at != part->held.end()) part->held.erase(at);
    if (again >= 0) {
      // Other batches of the partition that the application still has are not processed either: they come again, too.
      if (!part->held.empty()) again = std::min(again, *part->held.begin());
      part->forget_held();
      part->taken = again;
      part->rests = true;  // until the seek is sent, later batches may still arrive
      round = part->held_round;
    } else if (!part->held.empty() || part->leave_by == SteadyTime(0)) {
      return;
    }
  }
  core->post([self = shared_from_this(), part, again, round] {
    if (again >= 0 && part->leave_by == SteadyTime(0)) {
      self->go_back_to(part, again, round);
      self->offer();  // drops the queued batches, which may hold all the credit
    }
    if (part->leave_by != SteadyTime(0)) self->leave_partitions();
  });
}

/// A batch that is given back again and again comes after a growing pause. `round` is the partition's held_round when
/// it was given back.
void Subscriber::Impl::go_back_to(const PartPtr& part, std::int64_t offset, std::uint32_t round) {
  {
    const std::lock_guard lock(mutex_);
    part->rests = false;
    if (part->held_round != round) return;  // a seek() has chosen another position meanwhile
    // A SUBSCRIBE or a SEEK may have gone out since then. It named a later place, so it must not count as this seek.
    ++part->generation;
    part->failures = offset == part->failed_at ? part->failures + 1 : 0;
    part->rests = part->failures != 0;
  }
  part->failed_at = offset;
  part->behind = false;
  part->fetched = offset;
  send_seek(*part, Position::offset(offset));
  if (part->failures == 0) return;
  const Nanos rest = std::min(kMostRest, kLeastRest * (1 << std::min(part->failures, 10)));
  core->runtime->clock().call_after(rest, [self = shared_from_this(), part] {
    {
      const std::lock_guard lock(self->mutex_);
      part->rests = false;
    }
    self->offer();
  });
}

/// The position to commit; -1 while it is unknown.
std::int64_t Subscriber::Impl::next_of(const Part& part) const {
  const std::lock_guard lock(mutex_);
  std::int64_t next = part.taken;
  if (part.sought) next = part.sought->at == Position::At::offset ? part.sought->value : -1;
  return part.held.empty() ? next : std::min(next, *part.held.begin());
}

void Subscriber::Impl::commit_later() {
  if (options.commit_every.count() <= 0 || group_->left) return;
  group_->commit_timer = core->runtime->clock().call_after(options.commit_every, [self = shared_from_this()] {
    self->group_->commit_timer = 0;
    self->commit_positions();
    self->commit_later();
  });
}

void Subscriber::Impl::commit(UniqueFunction<void(Result<void>)> done) {
  if (!group_)
    return done(make_error(ErrorCode::unsupported, "the subscriber is in no consumer group (SubscribeOptions::group)"));
  std::optional<Error> ended;
  bool missed = false;
  {
    const std::lock_guard lock(mutex_);
    missed = std::exchange(group_->missed, false);
    ended = ended_;
  }
  if (ended) return done(std::move(*ended));  // without the lock: the application may let go of the subscriber in it
  group_->next_commits.emplace_back([missed, done = std::move(done)](Result<void> outcome) mutable {
    if (outcome && missed)
      outcome = make_error(ErrorCode::unknown_member,
                           "others read the partitions of batches that were released since the last commit()");
    done(std::move(outcome));
  });
  commit_positions();
}

void Subscriber::Impl::commit_positions() {
  if (group_->committing) {
    group_->commit_again = true;
    return;
  }
  auto question = std::make_shared<pb::GroupCommit>();
  question->set_group(options.group);
  question->set_member(group_->id);
  question->set_instance(options.instance);
  question->set_epoch(group_->epoch);
  std::vector<std::pair<PartPtr, std::int64_t>> sent;
  for (const auto& [name, part] : by_name_) {
    const std::int64_t position = next_of(*part);
    if (position < 0 || position == part->committed) continue;
    auto* into = question->add_parts();
    into->set_topic(part->name.topic);
    into->set_partition(part->name.partition);
    into->set_offset(position);
    sent.emplace_back(part, position);
  }
  group_->commits = std::exchange(group_->next_commits, {});
  if (sent.empty()) {
    for (auto& done : std::exchange(group_->commits, {})) done({});
    return;
  }
  group_->committing = true;
  core->cluster.ask({options.group},
                    {FrameKind::group_commit, question, true, core->runtime->clock().steady() + kCommitLimit},
                    [self = shared_from_this(), sent = std::move(sent)](Result<Frame> answer) {
                      self->committed(std::move(answer), sent);
                    });
}

void Subscriber::Impl::committed(Result<Frame> answer, const std::vector<std::pair<PartPtr, std::int64_t>>& sent) {
  group_->committing = false;
  Result<void> outcome;
  pb::GroupCommitted told;
  if (!answer) {
    outcome = answer.error();
  } else if (parse_header(*answer, told)) {
    for (std::size_t nth = 0; nth < std::min(sent.size(), static_cast<std::size_t>(told.parts_size())); ++nth) {
      const auto& part = told.parts(static_cast<int>(nth));
      if (!part.has_error())
        sent[nth].first->committed = sent[nth].second;
      else
        outcome = to_public(part.error());
    }
  }
  for (auto& done : std::exchange(group_->commits, {})) done(outcome);
  if (!outcome && is_out(outcome.error()) && !group_->left) {
    lose_partitions(outcome.error());
    beat();
  } else if (!outcome) {
    core->cluster.log(LogLevel::warn, fmt::format("group '{}': positions are not committed yet: {}", options.group,
                                                  outcome.error().message));
  }
  if (std::exchange(group_->commit_again, false) || !group_->next_commits.empty()) commit_positions();
  if (outcome) leave_partitions();
}

}  // namespace sluice
