#include "protocol/kafka/large_produce.h"

#include <algorithm>
#include <utility>

#include "protocol/kafka/api.h"

namespace sluice::kafka {
namespace {

constexpr std::size_t kStep = 256;                 // bytes that are read together
constexpr std::size_t kMostPartBytes = 64U << 10;  // because each step reads an incomplete part again
constexpr std::size_t kTopicIdBytes = 16;
constexpr std::int16_t kFirstWithTransactionalId = 3;

}  // namespace

Result<std::optional<SharedBytes>> LargeProduce::next(sluice::FrameReader& frames) {
  while (left_ > 0) {
    if (to_hand_out_ > 0) {
      auto batch = frames.take_whole(to_hand_out_);
      if (batch) left_ -= std::exchange(to_hand_out_, 0);
      return batch;
    }
    if (frames.pending() == 0) return std::nullopt;
    if (to_drop_ > 0) {
      const std::size_t dropped = frames.take(to_drop_).size();
      to_drop_ -= dropped;
      left_ -= dropped;
      continue;
    }
    // A copy of the reader shares its buffer, so the bytes stay where they are.
    const std::size_t used = read_some(sluice::FrameReader(frames).take(std::min(left_, kStep)));
    left_ -= frames.take(used).size();
    if (error_) return fail(*error_);
    if (to_drop_ + to_hand_out_ > left_) return fail(Errc::malformed, "records reach beyond their request");
    if (kept_.size() > kMostKept || kept_.size() - at_ > kMostPartBytes)
      return fail(Errc::too_large, "a request has too much beside its records");
  }
  has_ended_ = true;
  return SharedBytes::take(std::exchange(kept_, {}));
}

std::size_t LargeProduce::read_some(ByteSpan bytes) {
  kept_.insert(kept_.end(), bytes.begin(), bytes.end());
  unused_.reset();
  while (!error_ && !unused_ && step()) {
  }
  return bytes.size() - unused_.value_or(0);
}

SharedBytes LargeProduce::request_of_batch() const {
  using namespace std::string_view_literals;
  const ByteSpan kept(kept_), one_element = as_bytes(flexible_ ? "\2"sv : "\0\0\0\1"sv);
  ByteWriter out;
  out.raw(kept.first(head_bytes_));
  out.raw(one_element);
  out.raw(kept.subspan(topic_at_, topic_bytes_));
  out.raw(one_element);
  out.raw(kept.subspan(partition_at_));
  if (flexible_) out.raw(as_bytes("\0\0\0"sv));  // the partition, the topic and the request have no tags
  return SharedBytes::take(out.take());
}

/// Reads one part if all of it has arrived.
bool LargeProduce::step() {
  ByteReader in(ByteSpan(kept_).subspan(at_));
  bool whole = true;
  switch (next_) {
    case Next::head: whole = read_head(in); break;
    case Next::topic: {
      in.skip(has_topic_ids_ ? kTopicIdBytes
                             : static_cast<std::size_t>(std::max<std::int64_t>(read_length(in, true), 0)));
      topic_at_ = at_;
      topic_bytes_ = in.position();
      partitions_ = read_length(in, false);
      if (!in.failed()) next_ = partitions_ > 0 ? Next::partition : Next::topic_tags;
      break;
    }
    case Next::partition: return read_partition(in);
    case Next::partition_tags:
      read_tags(in);
      if (!in.failed()) next_ = --partitions_ > 0 ? Next::partition : Next::topic_tags;
      break;
    case Next::topic_tags:
      read_tags(in);
      if (!in.failed()) next_ = --topics_ > 0 ? Next::topic : Next::rest;
      break;
    case Next::rest: return false;
  }
  if (!whole || in.failed()) return false;
  at_ += in.position();
  return true;
}

bool LargeProduce::read_head(ByteReader& in) {
  const auto api = in.be<std::int16_t>();
  const auto version = in.be<std::int16_t>();
  if (in.failed()) return false;
  const ApiInfo& produce = api_info(ApiKey::produce);
  if (ApiKey{api} != ApiKey::produce || !produce.supports(version)) {
    error_ = Error{Errc::unsupported, "only a Produce request may be so large"};
    return false;
  }
  in.skip(4);                                                                           // correlation id
  in.skip(static_cast<std::size_t>(std::max<std::int16_t>(in.be<std::int16_t>(), 0)));  // client id
  flexible_ = produce.flexible(version);
  has_topic_ids_ = version >= kFirstProduceWithTopicIds;
  read_tags(in);
  if (version >= kFirstWithTransactionalId)
    in.skip(static_cast<std::size_t>(std::max<std::int64_t>(read_length(in, true), 0)));
  in.skip(2 + 4);  // acks, timeout
  head_bytes_ = in.position();
  topics_ = read_length(in, false);
  if (!in.failed()) next_ = topics_ > 0 ? Next::topic : Next::rest;
  return true;
}

/// Replaces the records by null.
bool LargeProduce::read_partition(ByteReader& in) {
  in.skip(4);  // index
  const std::size_t length_at = at_ + in.position();
  const std::int64_t size = read_length(in, false);
  if (in.failed()) return false;
  const auto bytes = static_cast<std::size_t>(std::max<std::int64_t>(size, 0));
  (bytes > most_batch_bytes_ ? to_drop_ : to_hand_out_) = bytes;
  unused_ = kept_.size() - at_ - in.position();
  kept_.resize(length_at);
  kept_.resize(length_at + (flexible_ ? 1U : 4U), flexible_ ? std::byte{0} : std::byte{0xff});
  partition_at_ = std::exchange(at_, kept_.size());
  ++places_;
  next_ = Next::partition_tags;
  return true;
}

void LargeProduce::read_tags(ByteReader& in) const {
  if (!flexible_) return;
  for (std::uint32_t left = in.varint32(); left > 0 && !in.failed(); --left) {
    in.varint32();
    in.skip(in.varint32());
  }
}

/// Returns -1 for null.
std::int64_t LargeProduce::read_length(ByteReader& in, bool text) const {
  if (flexible_) return std::int64_t{in.varint32()} - 1;
  return text ? std::int64_t{in.be<std::int16_t>()} : std::int64_t{in.be<std::int32_t>()};
}

}  // namespace sluice::kafka
