#include "client/core/worker/node_session.h"

#include <algorithm>
#include <type_traits>

#include "protocol/native/values.h"

namespace sluice {
namespace {

constexpr Millis kSessionPatience{30'000}, kTakeIsLate{1'000}, kLeavingPatience{1'000}, kLongestSessionPause{2'000};
/// A session waits so long for its answers before it is replaced, because a repeated `done` gets lease_lost.
constexpr Millis kLastAnswers{200};
constexpr std::size_t kMostSessionQuestions = 8;

void fill_outcome(native::pb::JobOutcome& into, const HeldJob& job) {
  fill_lease(*into.mutable_job(), job);
  if (!job.settling) return into.set_kind(native::pb::JobOutcome::KIND_RENEW);
  into.set_kind(job.verdict->kind);
  into.set_reason(job.verdict->reason);
  if (job.verdict->after)
    into.set_after_ms(static_cast<std::uint64_t>(std::max(*job.verdict->after, Millis(0)).count()));
}

}  // namespace

void NodeSession::open(native::pb::Work work) {
  native::pb::Work::Topic* topic = nullptr;
  for (const auto& [partition, epoch] : partitions_) {
    const std::string_view id = native::topic_id_bytes(partition.topic);
    if (topic == nullptr || topic->topic_id() != id) {
      topic = work.add_topics();
      topic->set_topic_id(id.data(), id.size());
    }
    topic->add_partitions(partition.index.value);
  }
  native::pb::HeldLeases held;
  for (const auto& [number, job] : worker_.leases.all())
    if (leads(job->partition)) fill_lease(*held.add_leases(), *job);
  const SharedBytes payload = SharedBytes::copy_of(as_bytes(held.SerializeAsString()));
  generation_ = work.generation();
  began_ = time();
  id_ = connection_->new_id();
  if (const auto why = connection_->too_large(native::FrameKind::work, work, {&payload, 1}))
    return worker_.owner.session_refused(*why);
  // The worker itself tells the runtime when it awaits READY.
  connection_->listen(
      id_,
      [weak = weak_from_this()](const native::Frame& frame) {
        if (const auto self = weak.lock(); self && !self->worker_.alive.expired()) self->heard(frame);
      },
      false);
  connection_->send(native::FrameKind::work, id_, work, {&payload, 1});
}

void NodeSession::heard(const native::Frame& frame) {
  worker_.owner.step_soon();
  if (frame.kind == native::FrameKind::ready) {
    has_jobs_ = called_ = true;
  } else if (frame.kind == native::FrameKind::working) {
    open_ = true;
    // The renewals show which jobs were lost meanwhile.
    for (const auto& [number, job] : worker_.leases.all())
      if (leads(job->partition)) queue(job);
    worker_.owner.session_opened();
  } else if (native::pb::Error told; frame.kind == native::FrameKind::error && parse_header(frame, told)) {
    open_ = false;
    troubled(to_public(told));
    worker_.owner.session_refused(to_public(told));
  }
}

void NodeSession::end(UniqueFunction<void()> left) {
  ended_ = true;
  open_ = false;
  partitions_.clear();
  connection_->unlisten(id_);
  if (!left && !connected()) return;
  native::pb::EndWork question;
  question.set_session(id_);
  question.set_comes_back(!left);
  connection_->ask(native::FrameKind::end_work, question, {}, worker_.core.deadline(kLeavingPatience),
                   [left = std::move(left)](const Result<native::Frame>&) mutable {
                     if (left) left();
                   });
}

void NodeSession::compare(const LedPartitions& led) {
  if (led == partitions_) return;
  replace_at_ = std::min(replace_at_, time());
  std::erase_if(partitions_, [&](const auto& mine) {
    const auto found = led.find(mine.first);
    return found == led.end() || found->second != mine.second;
  });
}

void NodeSession::troubled(const Error& why) {
  if (ended_) return;
  if (why.code == ErrorCode::unknown_queue) worker_.topics.enlist_all();
  if (std::exchange(troubled_, true)) return;
  replace_at_ = std::min(replace_at_, time() + pause_);
  worker_.core.cluster.refresh_layout();
}

bool NodeSession::is_over(SteadyTime now) const {
  return !connected() || (now >= replace_at_ && (questions_ == 0 || now >= replace_at_ + kLastAnswers)) ||
         (!open_ && !troubled_ && now >= began_ + kSessionPatience);
}

SteadyTime NodeSession::due(SteadyTime now) const {
  return std::min({now < replace_at_ ? replace_at_ : replace_at_ + kLastAnswers,
                   taking_ && now < late_at_ ? late_at_ : kNoDeadline,
                   open_ || troubled_ ? kNoDeadline : began_ + kSessionPatience});
}

Nanos NodeSession::next_pause(SteadyTime now) const {
  return troubled_ && now < began_ + 2 * kLongestSessionPause ? std::min<Nanos>(2 * pause_, kLongestSessionPause)
                                                              : kLeastPause;
}

void NodeSession::queue(const HeldJobPtr& job) {
  if (!open_ || std::exchange(job->queued_in, generation_) == generation_) return;
  renews_ |= !job->settling;
  unsent_.push_back(job);
}

template <class Reply, class Question>
void NodeSession::ask(native::FrameKind kind, Question& question, SteadyTime now) {
  question.set_session(id_);
  Sent sent{now, {}};
  for (; !unsent_.empty() && sent.jobs.size() < kJobsInAFrame; unsent_.pop_front()) {
    const HeldJobPtr& job = unsent_.front();
    job->queued_in = 0;
    if (!worker_.leases.has(*job) || (!job->settling && job->time_left(now) == Nanos(0))) continue;
    fill_outcome(*question.add_outcomes(), *job);
    sent.jobs.emplace_back(job, job->settling);
  }
  if (unsent_.empty()) renews_ = false;
  ++questions_;
  connection_->ask(kind, question, {}, worker_.core.deadline(kSessionPatience),
                   [this, self = shared_from_this(), sent = std::move(sent)](const Result<native::Frame>& answer) {
                     constexpr bool kTakes = std::is_same_v<Reply, native::pb::Jobs>;
                     if (worker_.alive.expired()) return;
                     worker_.owner.step_soon();
                     --questions_;
                     if constexpr (kTakes) taking_.reset();
                     if (!answer) return troubled(answer.error());
                     Reply reply;
                     if (const auto parsed = parse_header(*answer, reply); !parsed)
                       return troubled(to_public(parsed.error()));
                     settled(sent, reply.refused());
                     if constexpr (kTakes) receive(reply, *answer, sent.at);
                   });
}

void NodeSession::take(std::uint32_t places, SteadyTime now) {
  native::pb::Take question;
  taking_ = std::min(places, kJobsInAFrame);
  question.set_most_jobs(*taking_);
  late_at_ = now + kTakeIsLate;
  called_ = false;
  // The next READY may overtake the answer.
  has_jobs_ = declined_ = places == 0;
  ask<native::pb::Jobs>(native::FrameKind::take, question, now);
}

void NodeSession::flush(bool full, SteadyTime now) {
  if (!open_ || now >= replace_at_) return;
  if (full && called_ && !declined_ && !taking_) take(0, now);
  // Outcomes wait for the next TAKE, with which they share a flush.
  if (taking_ && now < late_at_ && !renews_) return;
  while (!unsent_.empty() && questions_ < kMostSessionQuestions) {
    native::pb::Settle question;
    ask<native::pb::Settled>(native::FrameKind::settle, question, now);
  }
}

void NodeSession::settled(const Sent& sent, const proto::Repeated<native::pb::RefusedOutcome>& refused) {
  if (!sent.jobs.empty() && sent.jobs.front().second) worker_.desk.note_answer();
  std::map<std::size_t, Error> errors;
  for (const auto& one : refused) errors.emplace(one.index(), to_public(one.error()));
  for (std::size_t nth = 0; nth < sent.jobs.size(); ++nth) {
    const auto& [job, is_outcome] = sent.jobs[nth];
    const auto error = errors.find(nth);
    if (error == errors.end()) {
      is_outcome ? worker_.leases.finish(*job, {}) : job->extend(sent.at + job->lease);
    } else if (error->second.code != ErrorCode::lease_lost) {
      troubled(error->second);
    } else if (leads(job->partition)) {  // otherwise the next session asks again
      is_outcome ? worker_.leases.finish(*job, error->second) : worker_.leases.lose(*job, error->second.message);
    }
  }
}

void NodeSession::receive(const native::pb::Jobs& jobs, const native::Frame& frame, SteadyTime asked) {
  has_jobs_ |= jobs.more();
  native::PayloadCutter payload(frame);
  for (const auto& part : jobs.parts()) {
    const auto id = native::to_topic_id(part.topic_id());
    const auto batches = payload.next(part.bytes());
    if (!id || !batches) return troubled(to_public(id ? batches.error() : id.error()));
    if (part.has_error()) troubled(to_public(part.error()));
    const auto topic = worker_.topics.all().find(*id);
    if (topic == worker_.topics.all().end()) continue;
    const PartitionId partition{*id, PartitionIndex(part.partition())};
    for (HeldJobPtr& job : read_jobs(part, partition, topic->second, *batches, asked)) {
      worker_.leases.add(job, asked);
      if (!leads(partition))  // a later session may have left its lease out of the list
        worker_.desk.settle(job, {});
      else if (!job->has_record)
        worker_.desk.settle(job, {native::pb::JobOutcome::KIND_RETRY, "the worker got a damaged batch"});
      else
        worker_.desk.add(std::move(job));
    }
  }
}

}  // namespace sluice
