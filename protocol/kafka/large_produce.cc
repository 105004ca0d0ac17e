#include "protocol/kafka/large_produce.h"

#include <algorithm>

#include "protocol/kafka/api.h"

namespace sluice::kafka {
namespace {

constexpr std::size_t kStep = 256;  // bytes that are read together
constexpr std::size_t kTopicIdBytes = 16;
constexpr std::int16_t kFirstWithTransactionalId = 3;

}  // namespace

Result<void> LargeProduce::take(ByteSpan bytes) {
  while (!bytes.empty()) {
    if (to_drop_ > 0) {
      const std::size_t dropped = std::min(to_drop_, bytes.size());
      to_drop_ -= dropped;
      bytes = bytes.subspan(dropped);
      continue;
    }
    const ByteSpan some = bytes.first(std::min(bytes.size(), kStep));
    kept_.insert(kept_.end(), some.begin(), some.end());
    bytes = bytes.subspan(some.size());
    while (!error_ && to_drop_ == 0 && step()) {
    }
    if (error_) return fail(*error_);
    if (kept_.size() > kMostKept) return fail(Errc::too_large, "a request has too much beside its records");
  }
  return {};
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
  const std::size_t records_at = at_ + in.position();
  const std::size_t there =
      std::min(kept_.size() - records_at, static_cast<std::size_t>(std::max<std::int64_t>(size, 0)));
  to_drop_ = static_cast<std::size_t>(std::max<std::int64_t>(size, 0)) - there;
  const std::vector<std::byte> null(flexible_ ? 1 : 4, flexible_ ? std::byte{0} : std::byte{0xff});
  const auto begin = kept_.begin();
  const auto rest = kept_.erase(begin + static_cast<std::ptrdiff_t>(length_at),
                                begin + static_cast<std::ptrdiff_t>(records_at + there));
  kept_.insert(rest, null.begin(), null.end());
  at_ = length_at + null.size();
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
