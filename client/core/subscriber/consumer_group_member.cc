// See consumer_group_member.h: heartbeats, assignments, and leaving.
#include "client/core/subscriber/consumer_group_member.h"

#include <fmt/format.h>

#include "client/core/positions.h"
#include "client/core/subscriber/group_hints.h"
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

void ConsumerGroupMember::join() {
  core_.runtime->protect_heartbeats();
  id_ = fmt::format("{}-{:016x}{:016x}", core_.options.name, core_.runtime->random().next(),
                    core_.runtime->random().next());
  beat();
  commit_later();
}

// ---- Heartbeats ----

void ConsumerGroupMember::beat_after(Nanos pause) {
  if (beat_timer_ != 0) core_.runtime->clock().cancel(beat_timer_);
  beat_timer_ = core_.runtime->clock().call_after(pause, [self = shared_from_this()] {
    self->beat_timer_ = 0;
    self->beat();
  });
}

void ConsumerGroupMember::beat() {
  if (has_left()) return;
  if (!beating_ && stalled()) return resign();
  if (std::exchange(beating_, true)) {
    beat_again_ = true;
    return;
  }
  if (beat_timer_ != 0) core_.runtime->clock().cancel(std::exchange(beat_timer_, 0));
  auto question = std::make_shared<pb::GroupBeat>();
  question->set_group(options_.group);
  question->set_member(id_);
  question->set_instance(options_.instance);
  question->set_epoch(epoch_);
  if (epoch_ == 0) {
    // The member gives a partition up by itself before the node loses patience.
    const std::int64_t patience = std::min(options_.max_hold, kLongest).count() + kHoldSlack.count();
    question->set_max_hold_ms(static_cast<std::uint32_t>(std::clamp<std::int64_t>(patience, 1, INT32_MAX)));
    for (const std::string& topic : options_.topics) question->add_topics(topic);
  }
  dropped_parts_ = false;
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
  for (const auto& [name, part] : inbox_.parts()) own(*part);
  for (const PartPtr& part : choosing_) own(*part);
  core_.cluster.ask(
      {options_.group},
      {FrameKind::group_beat, question, true, core_.runtime->clock().steady() + kBeatLimit, native::kFeatureGroups},
      [self = shared_from_this()](Result<Frame> answer) { self->beaten(std::move(answer)); });
}

/// Whether records have waited for max_hold, and the application has finished none.
bool ConsumerGroupMember::stalled() {
  const SteadyTime now = core_.runtime->clock().steady();
  const MutexLock lock(inbox_.mutex);
  const bool asks = std::exchange(polled_, false) || owner_.is_waited_for();
  const auto waits = [](const Inbox::Lane& lane)
                         REQUIRES(&Inbox::mutex) { return lane.part->is_ready() && !lane.empty(); };
  if (asks) resigned_ = false;
  if (asks || resigned_ ||
      (std::ranges::none_of(inbox_.lanes, waits) && std::ranges::none_of(inbox_.held, &Inbox::Held::by_record))) {
    unpolled_since_.reset();
    return resigned_;
  }
  if (!unpolled_since_) unpolled_since_ = now;
  return now - *unpolled_since_ >= Nanos(core_.limit(options_.max_hold));
}

/// Leaves the group until the application polls again, so that other members do the work.
void ConsumerGroupMember::resign() {
  if (std::exchange(resigned_, true)) return beat_after(kBeatAgain);
  lose_partitions(make_error(
      ErrorCode::timed_out,
      "the program has finished no record for max_hold: the member leaves the group until it asks for records"));
  beating_ = true;
  tell_leaving(kLeaves, [self = shared_from_this()] {
    self->beating_ = false;
    self->beat();
  });
}

void ConsumerGroupMember::beaten(Result<Frame> answer) {
  beating_ = false;
  if (has_left()) return;
  if (!answer) {
    const Error& why = answer.error();
    if (is_out(why)) return join_again(why);
    if (!why.retriable && why.code != ErrorCode::connection_lost && why.code != ErrorCode::not_connected) {
      if (why.code != ErrorCode::closed) lose_partitions(why);
      return owner_.end(why);
    }
    return beat_after(kBeatAgain);
  }
  pb::GroupBeaten told;
  if (auto parsed = parse_header(*answer, told); !parsed) return owner_.end(to_public(parsed.error()));
  epoch_ = told.epoch();
  if (!topics_revision_) {
    topics_revision_ = told.topics_revision();
    warn_of_missing_topics(core_, options_);
  }
  if (told.assigned()) assigned(told);
  if (choosing_.empty()) owner_.started({});
  if (std::exchange(beat_again_, false)) return beat();
  beat_after(std::chrono::milliseconds(std::max<std::uint32_t>(told.interval_ms(), 10)));
}

// ---- Assignments ----

void ConsumerGroupMember::assigned(const pb::GroupBeaten& told) {
  std::set<std::pair<TopicId, std::int32_t>> mine;
  std::vector<PartPtr> known, unknown;
  for (const auto& partition : told.partitions()) {
    const auto id = native::to_topic_id(partition.topic_id());
    if (!id) continue;
    mine.insert({*id, partition.partition()});
    // One that is leaving is given up first, and comes back with a later answer.
    if (inbox_.parts().contains({partition.topic(), partition.partition()})) continue;
    // A second choice of positions could skip records. The node names the partitions again when the first is done.
    if (!choosing_.empty() || dropped_parts_) continue;
    auto part = std::make_shared<Part>();
    part->name = {partition.topic(), partition.partition()};
    part->id = *id;
    part->set_first_position(partition.has_position() ? partition.position() : -1);
    // A topic that is named was there when the program was written. One that matches a pattern may have come since.
    const bool named = std::ranges::find(options_.topics, partition.topic()) != options_.topics.end();
    part->from_start =
        partition.topic_revision() > topics_revision_ || (told.established() && (partition.topic_known() || !named));
    (partition.has_position() ? known : unknown).push_back(std::move(part));
  }
  for (const auto& [name, part] : inbox_.parts())
    if (!mine.contains({part->id, name.second})) begin_leaving(*part);
  leave_partitions();
  if (!known.empty()) read_too(known);
  if (!unknown.empty()) begin_at(std::move(unknown));
}

/// The group has no position in these partitions. One is committed before anything is read: a member that died before
/// its first commit would otherwise leave the next one to begin at a later end.
void ConsumerGroupMember::begin_at(std::vector<PartPtr> parts) {
  choosing_ = parts;
  auto question = std::make_shared<pb::Offsets>();
  question->set_uncommitted(options_.uncommitted);
  for (const PartPtr& part : parts) {
    auto* into = question->add_parts();
    into->set_topic(part->name.topic);
    into->set_partition(part->name.partition);
    fill_position(*into->mutable_position(), part->from_start ? Position::start() : options_.from);
  }
  const auto again = [self = shared_from_this()](const Error& why) {
    self->core_.cluster.log(LogLevel::warn,
                            fmt::format("group '{}' has no position yet: {}", self->options_.group, why.message));
    self->lose_partitions(why);
    if (why.code == ErrorCode::unauthorized) return self->owner_.end(why);
    self->beat_after(kBeatAgain);
  };
  const SteadyTime deadline = core_.runtime->clock().steady() + kCommitLimit;
  core_.cluster.ask(
      FrameKind::offsets, question, true, deadline,
      [self = shared_from_this(), parts = std::move(parts), again, deadline](Result<Frame> answer) mutable {
        if (self->has_left() || self->choosing_ != parts) return;
        pb::OffsetsReply reply;
        if (!answer) return again(answer.error());
        if (!parse_header(*answer, reply) || reply.parts_size() != static_cast<int>(parts.size()))
          return again(make_error(ErrorCode::malformed, "OFFSETS_REPLY does not answer what was asked"));
        const auto commit = self->new_commit();
        for (std::size_t nth = 0; nth < parts.size(); ++nth) {
          const auto& at = reply.parts(static_cast<int>(nth));
          if (at.has_error()) return again(to_public(at.error()));
          parts[nth]->set_first_position(at.offset());
          auto* into = commit->add_parts();
          into->set_topic(parts[nth]->name.topic);
          into->set_partition(parts[nth]->name.partition);
          into->set_topic_id(native::topic_id_bytes(parts[nth]->id));
          into->set_offset(at.offset());
        }
        self->core_.cluster.ask({self->options_.group}, {FrameKind::group_commit, commit, true, deadline},
                                [self, parts = std::move(parts), again](Result<Frame> committed) {
                                  if (self->has_left() || self->choosing_ != parts) return;
                                  if (!committed) return again(committed.error());
                                  self->choosing_.clear();
                                  warn_of_skipped_records(self->core_, self->options_, parts);
                                  self->read_too(parts);
                                  self->owner_.started({});
                                });
      });
}

void ConsumerGroupMember::read_too(const std::vector<PartPtr>& parts) {
  {
    const MutexLock lock(inbox_.mutex);
    for (const PartPtr& part : parts) inbox_.by_name[{part->name.topic, part->name.partition}] = part;
  }
  for (const PartPtr& part : parts)
    owner_.notice({.kind = SubscriptionNotice::Kind::joined, .partition = part->name, .to = part->fetched, .why = {}});
  owner_.reopen(Nanos(0));
}

void ConsumerGroupMember::begin_leaving(Part& part) {
  if (part.is_leaving()) return;
  {
    // The other member gets the queued records, because nobody polled them.
    const MutexLock lock(inbox_.mutex);
    part.leave_by = core_.runtime->clock().steady() + Nanos(core_.limit(options_.max_hold));
    part.interrupt();
    if (part.lane != nullptr) inbox_.drop_queued(*part.lane);
  }
  if (options_.commit_every.count() == 0) {
    owner_.notice({.kind = SubscriptionNotice::Kind::leaving, .partition = part.name, .why = {}});
    // Behind a commit() that the notice has led to.
    call_program("on_notice",
                 [self = shared_from_this(), leaving = inbox_.parts().at({part.name.topic, part.name.partition})] {
                   self->core_.post([self, leaving] {
                     leaving->may_go = true;
                     self->leave_partitions();
                   });
                 });
  }
  leave_partitions_at(without_lock(part.leave_by));
  owner_.reopen(Nanos(0));  // without this partition
}

void ConsumerGroupMember::leave_partitions_at(SteadyTime when) {
  core_.runtime->clock().call_at(when, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->leave_partitions();
  });
}

/// Gives up the partitions that are leaving, as far as the application has released them.
void ConsumerGroupMember::leave_partitions() {
  if (has_left()) return;
  const SteadyTime now = core_.runtime->clock().steady();
  std::vector<PartPtr> over;
  bool uncommitted = false, missed = false;
  for (const auto& [name, part] : inbox_.parts()) {
    if (!part->is_leaving()) continue;
    bool held = false;
    {
      const MutexLock lock(inbox_.mutex);
      held = !part->held.empty();
    }
    if (held && now < without_lock(part->leave_by)) continue;
    const std::int64_t next = next_of(*part);
    const bool by_itself = options_.commit_every.count() != 0;
    const bool commits = committing_ || !next_commits_.empty();
    const bool moved = !transactional_ && next >= 0 && next != part->committed;
    if (!by_itself && moved && !part->commit_by) leave_partitions_at(part->commit_by.emplace(now + kCommitGrace));
    const bool waits = by_itself ? moved : !part->may_go || commits || (moved && now < *part->commit_by);
    if (!waits || now >= without_lock(part->leave_by)) {
      over.push_back(part);
      missed |= moved;
    }
    uncommitted |= waits && by_itself;
  }
  if (uncommitted) commit_positions();  // and then comes back here
  if (over.empty()) return;
  dropped_parts_ = true;
  {
    const MutexLock lock(inbox_.mutex);
    missed_ |= missed;
    for (const PartPtr& part : over) {
      part->forget_held();
      part->lost = true;
      inbox_.by_name.erase({part->name.topic, part->name.partition});
    }
  }
  for (const PartPtr& part : over) {
    owner_.answer_seek(*part, unknown_partition("another member of the group reads the partition now"));
    owner_.notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = {}});
  }
  // The other member begins behind these notices, unless they take longer than a heartbeat.
  call_program("on_notice", [self = shared_from_this()] { self->core_.post([self] { self->beat(); }); });
}

void ConsumerGroupMember::lose_partitions(const Error& why) {
  epoch_ = 0;
  dropped_parts_ = true;
  choosing_.clear();
  Inbox::Parts lost;
  {
    const MutexLock lock(inbox_.mutex);
    lost.swap(inbox_.by_name);
    for (auto& [name, part] : lost) {
      missed_ |= options_.commit_every.count() == 0 && part->first_unpolled(part->taken) != part->committed;
      part->forget_held();
      part->lost = true;
    }
  }
  for (auto& [name, part] : lost) {
    owner_.answer_seek(*part, why);
    owner_.notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = why});
  }
  if (!lost.empty()) owner_.reopen(Nanos(0));
}

void ConsumerGroupMember::join_again(const Error& why) {
  if (has_left()) return;
  lose_partitions(why);
  beat();
}

// ---- Leaving ----

void ConsumerGroupMember::tell_leaving(std::int32_t epoch, UniqueFunction<void()> done) {
  auto question = std::make_shared<pb::GroupBeat>();
  question->set_group(options_.group);
  question->set_member(id_);
  question->set_instance(options_.instance);
  question->set_epoch(epoch);
  core_.cluster.ask({options_.group}, {FrameKind::group_beat, question, false, core_.deadline({})},
                    [done = std::move(done)](const Result<Frame>&) mutable { done(); });
}

void ConsumerGroupMember::leave_group() {
  {
    const MutexLock lock(inbox_.mutex);
    if (std::exchange(left_, true)) return;
    for (Inbox::Held* const held : inbox_.held) held->interrupt();
  }
  for (Clock::TimerId* const timer : {&beat_timer_, &commit_timer_})
    if (*timer != 0) core_.runtime->clock().cancel(std::exchange(*timer, 0));
  const auto say_so = [self = shared_from_this()] {
    self->tell_leaving(self->options_.instance.empty() ? kLeaves : kLeavesForAWhile, [self] { self->left_group(); });
  };
  if (epoch_ == 0) return say_so();
  if (options_.commit_every.count() == 0) return say_so();
  last_commit_ = make_error(ErrorCode::timed_out, "the last positions were not committed in time");
  next_commits_.emplace_back([this, say_so](const Result<void>& outcome) {
    last_commit_ = outcome;
    say_so();
  });
  commit_positions();
}

void ConsumerGroupMember::left_group() {
  if (std::exchange(gone_, true)) return;
  for (auto& leaver : std::exchange(leavers_, {})) leaver();
}

}  // namespace sluice
