// See subscriber.h: a subscriber as a member of a consumer group.
//
// The node assigns partitions in its answers to heartbeats. The subscriber reads them from the group's position on. The
// position that it commits is the beginning of the first batch that the application still has, or the end of the last
// one that it polled. So a released batch counts as processed, whatever the order and the threads.
//
//   assigned --> (a position is committed if the group had none) --> read --> leaving --> given up
//
// A partition that another member is to read is leaving: nothing more of it is polled. Once the application has
// released its batches, or after max_hold, the position is committed. The next heartbeat gives the partition up, and
// the other member begins exactly there.
#include <fmt/core.h>

#include "client/core/positions.h"
#include "client/core/subscriber/subscriber.h"
#include "protocol/native/groups.pb.h"
#include "protocol/native/topics.pb.h"
#include "protocol/native/values.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {

constexpr Nanos kBeatAgain = std::chrono::milliseconds(200);  ///< after an error that passes
/// The epochs of a last heartbeat. The second one keeps the place of an instance.
constexpr std::int32_t kLeaves = -1, kLeavesForAWhile = -2;
/// An application that commits by itself has this time after it released the last batch of a leaving partition.
constexpr Nanos kCommitGrace = std::chrono::seconds(2);
constexpr Nanos kBeatLimit = std::chrono::seconds(10);
constexpr std::chrono::milliseconds kHoldSlack{5'000};

}  // namespace

void Subscriber::Impl::join_group() {
  group_ = std::make_unique<Membership>();
  group_->id = fmt::format("{}-{:016x}{:016x}", core->options.name, core->runtime->random().next(),
                           core->runtime->random().next());
  beat();
  commit_later();
}

// ---- Heartbeats ----

void Subscriber::Impl::beat_after(Nanos pause) {
  if (group_->beat_timer != 0) core->runtime->clock().cancel(group_->beat_timer);
  group_->beat_timer = core->runtime->clock().call_after(pause, [self = shared_from_this()] {
    self->group_->beat_timer = 0;
    self->beat();
  });
}

void Subscriber::Impl::beat() {
  if (group_->left) return;
  if (!group_->beating && stalled()) return resign();
  if (std::exchange(group_->beating, true)) {
    group_->beat_again = true;
    return;
  }
  if (group_->beat_timer != 0) core->runtime->clock().cancel(std::exchange(group_->beat_timer, 0));
  auto question = std::make_shared<pb::GroupBeat>();
  question->set_group(options.group);
  question->set_member(group_->id);
  question->set_instance(options.instance);
  question->set_epoch(group_->epoch);
  if (group_->epoch == 0) {
    // The member gives a partition up by itself before the node loses patience.
    const std::int64_t patience = std::min(options.max_hold, kLongest).count() + kHoldSlack.count();
    question->set_max_hold_ms(static_cast<std::uint32_t>(std::clamp<std::int64_t>(patience, 1, INT32_MAX)));
    for (const std::string& topic : options.topics) question->add_topics(topic);
  }
  TopicId last;
  pb::GroupPartitions* owned = nullptr;
  const auto own = [&](const Part& part) {  // those of a topic are neighbours
    if (owned == nullptr || part.id != last) {
      owned = question->add_owned();
      owned->set_topic_id(std::string(native::topic_id_bytes(part.id)));
    }
    last = part.id;
    owned->add_partitions(part.name.partition);
  };
  for (const auto& [name, part] : by_name_) own(*part);
  for (const PartPtr& part : group_->choosing) own(*part);
  core->cluster.ask(
      {options.group},
      {FrameKind::group_beat, question, true, core->runtime->clock().steady() + kBeatLimit, native::kFeatureGroups},
      [self = shared_from_this()](Result<Frame> answer) { self->beaten(std::move(answer)); });
}

/// Whether records have waited for max_hold, and the application has not asked for any.
bool Subscriber::Impl::stalled() {
  const SteadyTime now = core->runtime->clock().steady();
  const std::lock_guard lock(mutex_);
  const bool asks = std::exchange(group_->polled, false) || polls_waiting_ > 0 || waiting_ || options.on_batch;
  if (asks) group_->resigned = false;
  if (asks || group_->resigned || next_ready() == queue_.end()) {
    group_->unpolled_since.reset();
    return group_->resigned;
  }
  if (!group_->unpolled_since) group_->unpolled_since = now;
  return now - *group_->unpolled_since >= Nanos(core->limit(options.max_hold));
}

/// Leaves the group until the application polls again, so that other members do the work.
void Subscriber::Impl::resign() {
  if (std::exchange(group_->resigned, true)) return beat_after(kBeatAgain);
  lose_partitions(
      make_error(ErrorCode::timed_out,
                 "records have waited for max_hold without a poll(): the member leaves the group until the next one"));
  group_->beating = true;
  tell_leaving(kLeaves, [self = shared_from_this()] {
    self->group_->beating = false;
    self->beat();
  });
}

void Subscriber::Impl::beaten(Result<Frame> answer) {
  group_->beating = false;
  if (group_->left) return;
  if (!answer) {
    const Error& why = answer.error();
    if (is_out(why)) {
      lose_partitions(why);
      return beat();
    }
    if (!why.retriable && why.code != ErrorCode::connection_lost && why.code != ErrorCode::not_connected) {
      if (why.code != ErrorCode::closed) lose_partitions(why);
      return end(why);
    }
    return beat_after(kBeatAgain);
  }
  pb::GroupBeaten told;
  if (auto parsed = parse_header(*answer, told); !parsed) return end(to_public(parsed.error()));
  group_->epoch = told.epoch();
  if (!group_->topics_revision) group_->topics_revision = told.topics_revision();
  if (told.assigned()) assigned(told);
  if (group_->choosing.empty()) started({});
  if (std::exchange(group_->beat_again, false)) return beat();
  beat_after(std::chrono::milliseconds(std::max<std::uint32_t>(told.interval_ms(), 10)));
}

// ---- Assignments ----

void Subscriber::Impl::assigned(const pb::GroupBeaten& told) {
  std::set<std::pair<std::string, std::int32_t>> mine;
  std::vector<PartPtr> known, unknown;
  for (const auto& partition : told.partitions()) {
    const auto id = native::to_topic_id(partition.topic_id());
    if (!id) continue;
    mine.insert({partition.topic(), partition.partition()});
    // One that is leaving is given up first, and comes back with a later answer.
    if (by_name_.contains({partition.topic(), partition.partition()})) continue;
    // A second choice of positions could skip records. The node names the partitions again when the first is done.
    if (!group_->choosing.empty()) continue;
    auto part = std::make_shared<Part>();
    part->name = {partition.topic(), partition.partition()};
    part->id = *id;
    part->fetched = part->taken = part->committed = partition.has_position() ? partition.position() : -1;
    // A topic that is named was there when the program was written. One that matches a pattern may have come since.
    const bool named = std::ranges::find(options.topics, partition.topic()) != options.topics.end();
    part->from_start = partition.topic_revision() > group_->topics_revision ||
                       (told.established() && (partition.topic_known() || !named));
    (partition.has_position() ? known : unknown).push_back(std::move(part));
  }
  for (auto& [name, part] : by_name_)
    if (!mine.contains(name)) begin_leaving(*part);
  leave_partitions();
  if (!known.empty()) read_too(known);
  if (!unknown.empty()) begin_at(std::move(unknown));
}

/// The group has no position in these partitions. One is committed before anything is read: a member that died before
/// its first commit would otherwise leave the next one to begin at a later end.
void Subscriber::Impl::begin_at(std::vector<PartPtr> parts) {
  group_->choosing = parts;
  auto question = std::make_shared<pb::Offsets>();
  for (const PartPtr& part : parts) {
    auto* into = question->add_parts();
    into->set_topic(part->name.topic);
    into->set_partition(part->name.partition);
    fill_position(*into->mutable_position(), part->from_start ? Position::start() : options.from);
  }
  const auto again = [self = shared_from_this()](const Error& why) {
    self->core->cluster.log(LogLevel::warn,
                            fmt::format("group '{}' has no position yet: {}", self->options.group, why.message));
    self->lose_partitions(why);
    if (why.code == ErrorCode::unauthorized) return self->end(why);
    self->beat_after(kBeatAgain);
  };
  const SteadyTime deadline = core->runtime->clock().steady() + kCommitLimit;
  core->cluster.ask(
      FrameKind::offsets, question, true, deadline,
      [self = shared_from_this(), parts = std::move(parts), again, deadline](Result<Frame> answer) mutable {
        if (self->group_->left || self->group_->choosing != parts) return;
        pb::OffsetsReply reply;
        if (!answer) return again(answer.error());
        if (!parse_header(*answer, reply) || reply.parts_size() != static_cast<int>(parts.size()))
          return again(make_error(ErrorCode::malformed, "OFFSETS_REPLY does not answer what was asked"));
        auto commit = std::make_shared<pb::GroupCommit>();
        commit->set_group(self->options.group);
        commit->set_member(self->group_->id);
        commit->set_instance(self->options.instance);
        commit->set_epoch(self->group_->epoch);
        for (std::size_t nth = 0; nth < parts.size(); ++nth) {
          const auto& at = reply.parts(static_cast<int>(nth));
          if (at.has_error()) return again(to_public(at.error()));
          parts[nth]->fetched = parts[nth]->taken = parts[nth]->committed = at.offset();
          auto* into = commit->add_parts();
          into->set_topic(parts[nth]->name.topic);
          into->set_partition(parts[nth]->name.partition);
          into->set_offset(at.offset());
        }
        self->core->cluster.ask({self->options.group}, {FrameKind::group_commit, commit, true, deadline},
                                [self, parts = std::move(parts), again](Result<Frame> committed) {
                                  if (self->group_->left || self->group_->choosing != parts) return;
                                  if (!committed) return again(committed.error());
                                  self->group_->choosing.clear();
                                  self->read_too(parts);
                                  self->started({});
                                });
      });
}

void Subscriber::Impl::read_too(const std::vector<PartPtr>& parts) {
  {
    const std::lock_guard lock(mutex_);
    for (const PartPtr& part : parts) by_name_[{part->name.topic, part->name.partition}] = part;
  }
  for (const PartPtr& part : parts)
    notice({.kind = SubscriptionNotice::Kind::joined, .partition = part->name, .to = part->fetched, .why = {}});
  reopen(Nanos(0));
}

void Subscriber::Impl::begin_leaving(Part& part) {
  if (part.leave_by != SteadyTime(0)) return;
  {
    // The other member gets the queued records, because nobody polled them.
    const std::lock_guard lock(mutex_);
    part.leave_by = core->runtime->clock().steady() + Nanos(core->limit(options.max_hold));
    std::uint64_t records = 0, bytes = 0;
    std::erase_if(queue_, [&](const Delivered& one) {
      if (one.part.get() != &part) return false;
      records += one.records;
      bytes += one.size_bytes();
      return true;
    });
    out_records_ -= records;
    out_bytes_ -= bytes;
  }
  if (options.commit_every.count() == 0) {
    notice({.kind = SubscriptionNotice::Kind::leaving, .partition = part.name, .why = {}});
    // Behind a commit() that the notice has led to.
    core->post([self = shared_from_this(), leaving = by_name_.at({part.name.topic, part.name.partition})] {
      leaving->may_go = true;
      self->leave_partitions();
    });
  }
  leave_partitions_at(part.leave_by);
  reopen(Nanos(0));  // without this partition
}

void Subscriber::Impl::leave_partitions_at(SteadyTime when) {
  core->runtime->clock().call_at(when, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->leave_partitions();
  });
}

/// Gives up the partitions that are leaving, as far as the application has released them.
void Subscriber::Impl::leave_partitions() {
  if (group_->left) return;
  const SteadyTime now = core->runtime->clock().steady();
  std::vector<PartPtr> over;
  bool uncommitted = false, missed = false;
  for (const auto& [name, part] : by_name_) {
    if (part->leave_by == SteadyTime(0)) continue;
    bool held = false;
    {
      const std::lock_guard lock(mutex_);
      held = !part->held.empty();
    }
    if (held && now < part->leave_by) continue;
    const std::int64_t next = next_of(*part);
    const bool by_itself = options.commit_every.count() != 0;
    const bool commits = group_->committing || !group_->next_commits.empty();
    const bool moved = next >= 0 && next != part->committed;
    if (!by_itself && moved && !part->commit_by) leave_partitions_at(part->commit_by.emplace(now + kCommitGrace));
    const bool waits = by_itself ? moved : !part->may_go || commits || (moved && now < *part->commit_by);
    if (!waits || now >= part->leave_by) {
      over.push_back(part);
      missed |= moved;
    }
    uncommitted |= waits && by_itself;
  }
  if (uncommitted) commit_positions();  // and then comes back here
  if (over.empty()) return;
  {
    const std::lock_guard lock(mutex_);
    group_->missed |= missed;
    for (const PartPtr& part : over) {
      part->forget_held();
      part->lost = true;
      by_name_.erase({part->name.topic, part->name.partition});
    }
  }
  for (const PartPtr& part : over) {
    answer_seek(*part, make_error(ErrorCode::unknown_topic, "another member of the group reads the partition now"));
    notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = {}});
  }
  beat();
}

void Subscriber::Impl::lose_partitions(const Error& why) {
  group_->epoch = 0;
  group_->choosing.clear();
  std::map<std::pair<std::string, std::int32_t>, PartPtr> lost;
  {
    const std::lock_guard lock(mutex_);
    lost.swap(by_name_);
    for (auto& [name, part] : lost) {
      group_->missed |= options.commit_every.count() == 0 && part->taken != part->committed;
      part->forget_held();
      part->lost = true;
    }
  }
  for (auto& [name, part] : lost) {
    answer_seek(*part, why);
    notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = why});
  }
  if (!lost.empty()) reopen(Nanos(0));
}

// ---- Leaving ----

void Subscriber::Impl::tell_leaving(std::int32_t epoch, UniqueFunction<void()> done) {
  auto question = std::make_shared<pb::GroupBeat>();
  question->set_group(options.group);
  question->set_member(group_->id);
  question->set_instance(options.instance);
  question->set_epoch(epoch);
  core->cluster.ask({options.group}, {FrameKind::group_beat, question, false, core->deadline({})},
                    [done = std::move(done)](const Result<Frame>&) mutable { done(); });
}

void Subscriber::Impl::leave_group() {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(group_->left, true)) return;
  }
  for (Clock::TimerId* const timer : {&group_->beat_timer, &group_->commit_timer})
    if (*timer != 0) core->runtime->clock().cancel(std::exchange(*timer, 0));
  const auto say_so = [self = shared_from_this()] {
    self->tell_leaving(self->options.instance.empty() ? kLeaves : kLeavesForAWhile, [self] { self->left_group(); });
  };
  if (group_->epoch == 0) return say_so();
  if (options.commit_every.count() == 0) return say_so();
  group_->last_commit = make_error(ErrorCode::timed_out, "the last positions were not committed in time");
  group_->next_commits.emplace_back([this, say_so](const Result<void>& outcome) {
    group_->last_commit = outcome;
    say_so();
  });
  commit_positions();
}

void Subscriber::Impl::left_group() {
  if (std::exchange(group_->gone, true)) return;
  for (auto& leaver : std::exchange(group_->leavers, {})) leaver();
}

}  // namespace sluice
