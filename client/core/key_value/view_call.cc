// A call's deadline, its waits, and its questions about the topic. See view_call.h.
#include "client/core/key_value/view_call.h"

#include <fmt/format.h>

#include "client/core/positions.h"
#include "protocol/native/values.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {

constexpr Nanos kViewAskAgain = std::chrono::milliseconds(50);

bool has_policy(const pb::TopicDescription& topic, std::string_view word) {
  return std::ranges::any_of(topic.settings(), [word](const auto& setting) {
    return setting.name() == "cleanup.policy" && setting.value().find(word) != std::string::npos;
  });
}

}  // namespace

void ViewCall::start(SteadyTime deadline) {
  deadline_ = deadline;
  timer_ = core().runtime->clock().call_at(deadline, [self = shared_from_this()] {
    self->timer_ = 0;
    const bool is_held_back = self->follower().is_current() && !self->targets_.empty();
    const std::string_view cause =
        is_held_back ? "; an open transaction may hold its records back, and `sluice transaction list` names it" : "";
    self->fail(make_error(ErrorCode::timed_out,
                          fmt::format("the view of '{}' did not catch up in time{}", self->view_->topic, cause), true)
                   .with_detail({is_held_back ? ErrorCause::open_transaction : ErrorCause::none}));
  });
  writes_.empty() ? catch_up() : step();
}

void ViewCall::step() {
  const auto self = shared_from_this();
  if (!follower().id() || (!targets_.empty() && follower().id() != id_)) return catch_up();
  for (; !targets_.empty(); targets_.erase(targets_.begin())) {
    std::tie(wait_.partition, wait_.position) = *targets_.begin();
    if (follower().position(wait_.partition) < wait_.position) return view_->resume_at(wait_);
  }
  for (const auto& [partition, start] : std::exchange(starts_, {})) view_->apply(partition, {.start = start});
  if (partitions_ != 0 && may_create()) view_->caught_up_partitions = std::exchange(partitions_, 0);
  stored_at_ || writes_.empty() ? finish(stored_at_.value_or(0)) : write();
}

void ViewCall::fail(const Error& why) {
  if (!under_way_ && !stored_at_) return finish(why);
  finish(caused_by(
      why, ErrorCode::outcome_unknown, false,
      fmt::format("the write of {} {} stored, but ", quoted_key(writes_.front().key), stored_at_ ? "was" : "may be")));
}

void ViewCall::finish(Result<std::int64_t> outcome) {
  const auto self = shared_from_this();
  if (timer_ != 0) core().runtime->clock().cancel(std::exchange(timer_, 0));
  if (done_) std::exchange(done_, nullptr)(std::move(outcome));
  view_->call_ended(wait_);
}

// ---- Catching up ----

template <class Reply>
void ViewCall::ask(FrameKind kind, std::shared_ptr<ProtoMessage> question, void (ViewCall::*take)(const Reply&)) {
  core().cluster.ask(kind, std::move(question), true, deadline_,
                     [self = shared_from_this(), take](Result<native::Frame> answer) {
                       if (!self->done_) return;
                       if (!answer) return self->question_failed(answer.error());
                       Reply reply;
                       if (const auto parsed = parse_header(*answer, reply); !parsed)
                         return self->fail(to_public(parsed.error()));
                       (*self.*take)(reply);
                     });
}

void ViewCall::question_failed(const Error& why) {
  if (why.code == ErrorCode::unknown_topic && !view_->is_open && view_->options.create) return create_topic();
  // Another client may be creating or deleting the topic.
  const bool passes = why.retriable || why.code == ErrorCode::topic_exists || why.code == ErrorCode::unknown_topic_id;
  passes ? catch_up_later() : fail(why);
}

void ViewCall::catch_up() {
  targets_.clear();
  starts_.clear();
  auto question = std::make_shared<pb::DescribeTopic>();
  question->set_name(view_->topic);
  ask(FrameKind::describe_topic, std::move(question), &ViewCall::described);
}

void ViewCall::catch_up_later() {
  core().runtime->clock().call_after(kViewAskAgain, [weak = weak_from_this()] {
    if (const auto self = weak.lock(); self && self->done_) self->catch_up();
  });
}

void ViewCall::create_topic() {
  auto question = std::make_shared<pb::CreateTopic>();
  question->set_name(view_->topic);
  question->set_partitions(view_->options.partitions);
  auto& policy = *question->add_settings();
  policy.set_name("cleanup.policy");
  policy.set_value("compact");
  ask(FrameKind::create_topic, std::move(question), &ViewCall::created);
}

void ViewCall::described(const pb::TopicDescription& told) {
  const std::string& topic = view_->topic;
  const auto id = native::to_topic_id(told.topic().topic_id());
  if (!id || told.partitions_size() == 0)
    return fail(make_error(ErrorCode::malformed, "TOPIC_DESCRIPTION lacks the topic's id or partitions"));
  if (told.topic().storage() == pb::STORAGE_MEMORY)
    return fail(make_error(ErrorCode::invalid_argument,
                           fmt::format("'{}' is a memory topic, and a key-value view needs one on disk", topic)));
  if (!follower().id() && !has_policy(told, "compact"))
    core().cluster.log(LogLevel::warn, fmt::format("'{0}' is not compacted, so retention deletes its keys. Run "
                                                   "`sluice topic set {0} cleanup.policy=compact`",
                                                   topic));
  id_ = *id;
  if (!follower().follow(id_, static_cast<std::size_t>(told.partitions_size()))) return catch_up_later();
  if (!writes_.empty() && told.partitions_size() < follower().partitions()) return catch_up_later();  // the node lags
  partitions_ = told.partitions_size();
  keys_moved_ = told.keys_moved();
  // The description may come from a replica that lags, and its ends include open transactions.
  if (has_policy(told, "delete")) return ask_offsets(Position::start(), &ViewCall::take_starts);
  ask_offsets(Position::end(), &ViewCall::take_ends);
}

void ViewCall::ask_offsets(Position at, void (ViewCall::*take)(const pb::OffsetsReply&)) {
  auto question = std::make_shared<pb::Offsets>();
  // Somebody may have created the key behind an open transaction, before the topic grew.
  question->set_uncommitted(may_create() && keys_moved_ && view_->caught_up_partitions != partitions_);
  for (std::int32_t partition = 0; partition < partitions_; ++partition) {
    auto& part = *question->add_parts();
    part.set_topic_id(native::topic_id_bytes(id_));
    part.set_partition(partition);
    fill_position(*part.mutable_position(), at);
  }
  ask(FrameKind::offsets, std::move(question), take);
}

bool ViewCall::read_offsets(const pb::OffsetsReply& told, std::map<std::int32_t, std::int64_t>& into) {
  for (std::int32_t partition = 0; partition < told.parts_size(); ++partition) {
    if (!told.parts(partition).has_error()) {
      into[partition] = told.parts(partition).offset();
      continue;
    }
    const Error why = to_public(told.parts(partition).error());
    why.code == ErrorCode::unknown_topic ? catch_up_later() : question_failed(why);  // its leader may lag
    return false;
  }
  return true;
}

void ViewCall::take_starts(const pb::OffsetsReply& told) {
  if (read_offsets(told, starts_)) ask_offsets(Position::end(), &ViewCall::take_ends);
}

void ViewCall::take_ends(const pb::OffsetsReply& told) {
  if (!read_offsets(told, targets_)) return;
  caught_up_ = true;
  step();
}

}  // namespace sluice
