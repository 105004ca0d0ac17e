// See consumer_group_member.h: a member of a consumer group commits its positions.
#include <fmt/format.h>

#include "client/core/subscriber/consumer_group_member.h"
#include "protocol/native/groups.pb.h"
#include "protocol/native/values.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

/// The position to commit; -1 while it is unknown.
std::int64_t ConsumerGroupMember::next_of(const Part& part) const {
  const MutexLock lock(inbox_.mutex);
  std::int64_t next = part.taken;
  if (part.sought) next = part.sought->at == Position::At::offset ? part.sought->value : -1;
  return part.first_unfinished(next);
}

std::shared_ptr<pb::GroupCommit> ConsumerGroupMember::new_commit() const {
  auto question = std::make_shared<pb::GroupCommit>();
  question->set_group(options_.group);
  question->set_member(id_);
  question->set_instance(options_.instance);
  question->set_epoch(epoch_);
  return question;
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
  if (transactional_)
    return done(make_error(ErrorCode::unsupported,
                           "transactions commit the positions of this subscriber; use Transaction::consumed()"));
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
  const auto question = new_commit();
  std::vector<std::pair<PartPtr, std::int64_t>> sent;
  for (const auto& [name, part] : inbox_.parts()) {
    const std::int64_t position = next_of(*part);
    if (transactional_ || position < 0 || position == part->committed) continue;
    auto* into = question->add_parts();
    into->set_topic(part->name.topic);
    into->set_topic_id(native::topic_id_bytes(part->id));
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
      // A deleted partition takes no position, and must not hold up the next assignment.
      if (!part.has_error() ||
          (sent[nth].first->is_leaving() && to_public(part.error()).code == ErrorCode::unknown_topic))
        sent[nth].first->committed = sent[nth].second;
      else
        outcome = to_public(part.error());
    }
  }
  for (auto& done : std::exchange(commits_, {})) done(outcome);
  if (!outcome && is_out(outcome.error()) && !has_left()) {
    join_again(outcome.error());
  } else if (outcome && std::exchange(commits_fail_, false)) {
    core_.cluster.log(LogLevel::warn, fmt::format("group '{}': positions are committed again", options_.group));
  } else if (!outcome) {
    commits_fail_ = true;
    core_.cluster.log(LogLevel::warn, fmt::format("group '{}': positions are not committed yet: {}", options_.group,
                                                  outcome.error().message));
  }
  if (std::exchange(commit_again_, false) || !next_commits_.empty()) commit_positions();
  if (outcome) leave_partitions();
}

}  // namespace sluice
