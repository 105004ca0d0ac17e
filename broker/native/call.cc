#include "broker/native/call.h"

#include <fmt/format.h>

#include "broker/api/new_topics.h"
#include "broker/api/table_api.h"
#include "protocol/base/check.h"
#include "protocol/native/session.pb.h"

namespace sluice::broker {

using native::FrameKind;

void NativeSink::offload(CallerPtr, native::Frame, ConnectionMemory::Charge) {
  CHECK(false, "long questions are answered here");
}

bool NativeCall::offloaded() {
  if (has_caught_up_) return false;  // its session may have passed on a later question meanwhile
  if (context_->long_questions == nullptr) return false;
  if (const auto sink = sink_.lock()) sink->offload(std::move(caller_), std::move(frame_), std::move(charge_));
  return true;
}

bool NativeCall::may_lack(std::string_view topic) const {
  const TopicInfo* const known = cluster().find(topic);
  return (lacks_partition(known, PartitionIndex(0)) || !known->growing.empty()) && may_lack_any();
}

bool NativeCall::may_lack(const TopicRef& topic, PartitionIndex partition) const {
  const TopicInfo* const known = topic.name.empty() ? cluster().find(topic.id) : cluster().find(topic.name);
  return lacks_partition(known, partition) && may_lack_any();
}

bool NativeCall::may_lack_any() const { return !has_caught_up_ && can_catch_up(cluster(), broker().self()); }

void NativeCall::catch_up(NativeCallPtr call, UniqueFunction<void(NativeCallPtr)> then) {
  call->has_caught_up_ = true;
  TableApi& rows = call->broker().rows();
  rows.catch_up(
      [call = std::move(call), then = std::move(then)](const Result<void>&) mutable { then(std::move(call)); });
}

void NativeCall::reply(FrameKind kind, const ProtoMessage& header, std::span<const SharedBytes> payload) {
  const auto sink = sink_.lock();
  if (!sink) return;
  std::size_t size = native::kCountedPrefixBytes + header.ByteSizeLong();
  for (const SharedBytes& piece : payload) size += piece.size();
  if (size > sink->max_frame_bytes()) {
    return fail(Errc::too_large, fmt::format("the answer would have {} bytes and you take {}: ask for less at once",
                                             size, sink->max_frame_bytes()));
  }
  sink->send(kind, frame_.id, header, payload);
  sink->question_over(frame_.kind, size_bytes_);
}

void NativeCall::fail(const Error& error, std::string_view topic) {
  const auto sink = sink_.lock();
  if (!sink) return;
  if (frame_.id == 0) {
    sink->note(error, topic);
  } else {
    native::pb::Error told;
    native::fill_error(told, error);  // it is counted when it is sent
    told.set_topic(topic.data(), topic.size());
    sink->send(FrameKind::error, frame_.id, told, {});
  }
  sink->question_over(frame_.kind, size_bytes_);
}

void NativeCall::let_go_of_frame() {
  native::Frame rest;
  rest.kind = frame_.kind;
  rest.id = frame_.id;
  frame_ = std::move(rest);
  charge_ = {};
}

void NativeCall::finish() {
  if (const auto sink = sink_.lock()) sink->question_over(frame_.kind, size_bytes_);
}

void NativeCall::note(const Error& error, std::string_view topic) {
  if (const auto sink = sink_.lock()) sink->note(error, topic);
}

void NativeCall::fill(native::pb::Error& into, const Error& error) const {
  native::fill_error(into, error);
  ++context_->stats.errors[native::ErrorCode{into.code()}];
}

}  // namespace sluice::broker
