// See consumer_group_member.h: a member of a consumer group counts released batches, and commits its positions.
#include <fmt/core.h>

#include <exception>

#include "client/core/subscriber/consumer_group_member.h"
#include "protocol/native/groups.pb.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {
constexpr Nanos kLeastRest = std::chrono::milliseconds(10), kMostRest = std::chrono::seconds(2);
}  // namespace

/// The application has let go of a batch. `redeliver` and `exceptions` are those of its Poller::Held.
void ConsumerGroupMember::processed(const Delivered& delivered, std::int64_t redeliver, int exceptions) {
  if (core_.runtime->inherited()) return;
  const PartPtr part = delivered.part;
  std::int64_t again = redeliver;
  std::uint32_t round = 0;
  if (again < 0 && std::uncaught_exceptions() > exceptions) again = delivered.from;
  {
    const MutexLock lock(inbox_.mutex);
    if (delivered.held_round != part->held_round) {
      missed_ |= part->lost;
      return;
    }
    if (const auto at = part->held.find(delivered.from); at != part->held.end()) part->held.erase(at);
    if (again >= 0) {
      // Other batches of the partition that the application still has are not processed either: they come again, too.
      if (!part->held.empty()) again = std::min(again, *part->held.begin());
      part->forget_held();
      part->taken = again;
      part->rests = true;  // until the seek is sent, later batches may still arrive
      round = part->held_round;
    } else if (!part->held.empty() || !part->is_leaving()) {
      return;
    }
  }
  core_.post([self = shared_from_this(), part, again, round] {
    if (again >= 0 && !part->is_leaving()) {
      self->go_back_to(part, again, round);
      self->owner_.offer();  // drops the queued batches, which may hold all the credit
    }
    if (part->is_leaving()) self->leave_partitions();
  });
}

/// A batch that is given back again and again comes after a growing pause. `round` is the partition's held_round when
/// it was given back.
void ConsumerGroupMember::go_back_to(const PartPtr& part, std::int64_t offset, std::uint32_t round) {
  {
    const MutexLock lock(inbox_.mutex);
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
  owner_.send_seek(*part, Position::offset(offset));
  if (part->failures == 0) return;
  const Nanos rest = std::min(kMostRest, kLeastRest * (1 << std::min(part->failures, 10)));
  core_.runtime->clock().call_after(rest, [self = shared_from_this(), part] {
    {
      const MutexLock lock(self->inbox_.mutex);
      part->rests = false;
    }
    self->owner_.offer();
  });
}

/// The position to commit; -1 while it is unknown.
std::int64_t ConsumerGroupMember::next_of(const Part& part) const {
  const MutexLock lock(inbox_.mutex);
  std::int64_t next = part.taken;
  if (part.sought) next = part.sought->at == Position::At::offset ? part.sought->value : -1;
  return part.held.empty() ? next : std::min(next, *part.held.begin());
}

void ConsumerGroupMember::commit_later() {
  if (options_.commit_every.count() <= 0 || has_left()) return;
  commit_timer_ = core_.runtime->clock().call_after(options_.commit_every, [self = shared_from_this()] {
    self->commit_timer_ = 0;
    self->commit_positions();
    self->commit_later();
  });
}

void ConsumerGroupMember::commit(UniqueFunction<void(Result<void>)> done) {
  std::optional<Error> ended;
  bool missed = false;
  {
    const MutexLock lock(inbox_.mutex);
    missed = std::exchange(missed_, false);
    ended = inbox_.ended;
  }
  if (ended) return done(std::move(*ended));  // without the lock: the application may let go of the subscriber in it
  next_commits_.emplace_back([missed, done = std::move(done)](Result<void> outcome) mutable {
    if (outcome && missed)
      outcome = make_error(ErrorCode::unknown_member,
                           "others read the partitions of batches that were released since the last commit()");
    done(std::move(outcome));
  });
  commit_positions();
}

void ConsumerGroupMember::commit_positions() {
  if (committing_) {
    commit_again_ = true;
    return;
  }
  auto question = std::make_shared<pb::GroupCommit>();
  question->set_group(options_.group);
  question->set_member(id_);
  question->set_instance(options_.instance);
  question->set_epoch(epoch_);
  std::vector<std::pair<PartPtr, std::int64_t>> sent;
  for (const auto& [name, part] : inbox_.parts()) {
    const std::int64_t position = next_of(*part);
    if (position < 0 || position == part->committed) continue;
    auto* into = question->add_parts();
    into->set_topic(part->name.topic);
    into->set_partition(part->name.partition);
    into->set_offset(position);
    sent.emplace_back(part, position);
  }
  commits_ = std::exchange(next_commits_, {});
  if (sent.empty()) {
    for (auto& done : std::exchange(commits_, {})) done({});
    return;
  }
  committing_ = true;
  core_.cluster.ask({options_.group},
                    {FrameKind::group_commit, question, true, core_.runtime->clock().steady() + kCommitLimit},
                    [self = shared_from_this(), sent = std::move(sent)](Result<Frame> answer) {
                      self->committed(std::move(answer), sent);
                    });
}

void ConsumerGroupMember::committed(Result<Frame> answer, const std::vector<std::pair<PartPtr, std::int64_t>>& sent) {
  committing_ = false;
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
  for (auto& done : std::exchange(commits_, {})) done(outcome);
  if (!outcome && is_out(outcome.error()) && !has_left()) {
    lose_partitions(outcome.error());
    beat();
  } else if (!outcome) {
    core_.cluster.log(LogLevel::warn, fmt::format("group '{}': positions are not committed yet: {}", options_.group,
                                                  outcome.error().message));
  }
  if (std::exchange(commit_again_, false) || !next_commits_.empty()) commit_positions();
  if (outcome) leave_partitions();
}

}  // namespace sluice
