#include "broker/core/groups/group_rows.h"

#include <fmt/format.h>

#include "protocol/base/bytes.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

enum KeyVersion : std::int16_t { kOffsetKeyOfOld = 0, kOffsetKey = 1, kGroupKey = 2 };
constexpr std::int16_t kOffsetValue = 3, kExpiringOffsetValue = 1;
constexpr std::int16_t kGroupValue = 3;
constexpr std::string_view kHeader = "sluice", kFailureMark = "\1";

/// Other headers mean nothing here.
std::optional<ByteSpan> own_header_in(std::string_view headers) {
  ByteReader in(as_bytes(headers));
  while (in.remaining() > 0 && !in.failed()) {
    const auto name_bytes = in.zigzag32();
    const std::string_view name = as_text(in.take(static_cast<std::size_t>(std::max(0, name_bytes))));
    const auto bytes = in.zigzag32();
    const ByteSpan value = in.take(static_cast<std::size_t>(std::max(0, bytes)));
    if (!in.failed() && name == kHeader) return value;
  }
  return std::nullopt;
}

std::string text_of(ByteWriter& out) { return std::string(as_text(out.span())); }

void put_text(ByteWriter& out, std::string_view text) {
  CHECK(text.size() <= kMostGroupText, "checked where it came in");
  out.be(static_cast<std::int16_t>(text.size()));
  out.raw(as_bytes(text));
}
void put_text(ByteWriter& out, const std::optional<std::string>& text) {
  if (text) return put_text(out, std::string_view(*text));
  out.be(std::int16_t{-1});
}
void put_bytes(ByteWriter& out, std::string_view bytes) {
  out.be(static_cast<std::int32_t>(bytes.size()));
  out.raw(as_bytes(bytes));
}

std::optional<std::string_view> take_nullable(ByteReader& in) {
  const auto size = in.be<std::int16_t>();
  if (size < 0) return std::nullopt;
  return as_text(in.take(static_cast<std::size_t>(size)));
}
std::string_view take_text(ByteReader& in) {
  const auto text = take_nullable(in);
  if (!text) in.fail();
  return text.value_or("");
}
std::optional<std::string> take_owned(ByteReader& in) {
  const auto text = take_nullable(in);
  return text ? std::optional(std::string(*text)) : std::nullopt;
}
std::string_view take_bytes(ByteReader& in) {
  const auto size = in.be<std::int32_t>();
  if (size < 0) in.fail();
  return as_text(in.take(size < 0 ? 0 : static_cast<std::size_t>(size)));
}

ByteWriter key_of(KeyVersion version, std::string_view group) {
  ByteWriter out;
  out.be(static_cast<std::int16_t>(version));
  put_text(out, group);
  return out;
}

tl::unexpected<Error> broken(std::string_view what) {
  return fail(Errc::malformed, fmt::format("the stored {} is cut short", what));
}

}  // namespace

std::uint64_t topic_mark(const TopicId& topic) {
  return load_be<std::uint64_t>(reinterpret_cast<const std::byte*>(topic.bytes.data()));
}

// ---- Keys ----

std::string offset_prefix(std::string_view group) {
  ByteWriter out = key_of(kOffsetKey, group);
  return text_of(out);
}

std::string offset_prefix(std::string_view group, std::string_view topic) {
  ByteWriter out = key_of(kOffsetKey, group);
  put_text(out, topic);
  return text_of(out);
}

std::string offset_key(std::string_view group, std::string_view topic, PartitionIndex partition) {
  ByteWriter out = key_of(kOffsetKey, group);
  put_text(out, topic);
  out.be(partition.value);
  return text_of(out);
}

std::string group_key(std::string_view group) {
  ByteWriter out = key_of(kGroupKey, group);
  return text_of(out);
}

std::string group_prefix() { return {'\0', static_cast<char>(kGroupKey)}; }
std::string all_offsets_prefix() { return {'\0', static_cast<char>(kOffsetKey)}; }

std::optional<OffsetKey> parse_offset_key(std::string_view key) {
  ByteReader in(as_bytes(key));
  const auto version = in.be<std::int16_t>();
  if (version != kOffsetKey && version != kOffsetKeyOfOld) return std::nullopt;
  OffsetKey parsed;
  parsed.group = take_text(in);
  parsed.topic = take_text(in);
  parsed.partition = PartitionIndex(in.be<std::int32_t>());
  if (in.failed()) return std::nullopt;
  return parsed;
}

std::optional<std::string_view> parse_group_key(std::string_view key) {
  ByteReader in(as_bytes(key));
  if (in.be<std::int16_t>() != kGroupKey) return std::nullopt;
  const std::string_view group = take_text(in);
  return in.failed() ? std::nullopt : std::optional(group);
}

// ---- Positions ----

std::string encode_offset(const CommittedOffset& offset) {
  const bool expires = offset.expires_ms >= 0;
  ByteWriter out;
  out.be(expires ? kExpiringOffsetValue : kOffsetValue);
  out.be(offset.offset.value);
  if (!expires) out.be(offset.leader_epoch.value);
  put_text(out, std::string_view(offset.metadata));
  out.be(offset.committed_ms);
  if (expires) out.be(offset.expires_ms);
  return text_of(out);
}

std::vector<RecordHeader> offset_headers(const CommittedOffset& offset) {
  ByteWriter out;
  out.be(offset.topic_mark);
  out.be(offset.since_ms);
  if (offset.unchecked_from >= Offset(0)) out.be(offset.unchecked_from.value);
  return {{std::string(kHeader), text_of(out)}};
}

Result<CommittedOffset> decode_offset(std::string_view value, std::string_view headers) {
  ByteReader in(as_bytes(value));
  const auto version = in.be<std::int16_t>();
  if (!in.failed() && (version < 0 || version > kOffsetValue))
    return fail(Errc::unsupported, fmt::format("a stored position has the unknown version {}", version));
  CommittedOffset offset;
  offset.offset = Offset(in.be<std::int64_t>());
  if (version == kOffsetValue) offset.leader_epoch = LeaderEpoch(in.be<std::int32_t>());
  offset.metadata = take_text(in);
  offset.committed_ms = in.be<std::int64_t>();
  if (version == kExpiringOffsetValue) offset.expires_ms = in.be<std::int64_t>();
  if (in.failed()) return broken("position");
  if (const auto own = own_header_in(headers)) {
    ByteReader mark(*own);
    offset.topic_mark = mark.be<std::uint64_t>();
    offset.since_ms = mark.be<std::int64_t>();
    if (mark.remaining() > 0) offset.unchecked_from = Offset(mark.be<std::int64_t>());
  }
  return offset;
}

std::vector<RecordHeader> failure_headers() { return {{std::string(kHeader), std::string(kFailureMark)}}; }

bool has_failure_header(std::string_view headers) {
  const auto own = own_header_in(headers);
  return own && as_text(*own) == kFailureMark;
}

// ---- Groups ----

std::string encode_group(const StoredGroup& group) {
  ByteWriter out;
  out.be(kGroupValue);
  put_text(out, std::string_view(group.protocol_type));
  out.be(group.generation);
  put_text(out, group.protocol);
  put_text(out, group.leader);
  out.be(group.state_ms);
  out.be(static_cast<std::int32_t>(group.members.size()));
  for (const StoredMember& member : group.members) {
    put_text(out, std::string_view(member.id));
    put_text(out, member.instance);
    put_text(out, std::string_view(member.client_id));
    put_text(out, std::string_view(member.client_host));
    out.be(member.rebalance_timeout_ms);
    out.be(member.session_timeout_ms);
    put_bytes(out, member.subscription);
    put_bytes(out, member.assignment);
  }
  return text_of(out);
}

Result<StoredGroup> decode_group(std::string_view value) {
  ByteReader in(as_bytes(value));
  const auto version = in.be<std::int16_t>();
  if (!in.failed() && (version < 0 || version > kGroupValue))
    return fail(Errc::unsupported, fmt::format("a stored group has the unknown version {}", version));
  StoredGroup group;
  group.protocol_type = take_text(in);
  group.generation = in.be<std::int32_t>();
  group.protocol = take_owned(in);
  group.leader = take_owned(in);
  if (version >= 2) group.state_ms = in.be<std::int64_t>();
  const auto members = in.be<std::int32_t>();
  for (std::int32_t nth = 0; nth < members && !in.failed(); ++nth) {
    StoredMember& member = group.members.emplace_back();
    member.id = take_text(in);
    if (version >= 3) member.instance = take_owned(in);
    member.client_id = take_text(in);
    member.client_host = take_text(in);
    if (version >= 1) member.rebalance_timeout_ms = in.be<std::int32_t>();
    member.session_timeout_ms = in.be<std::int32_t>();
    if (version < 1) member.rebalance_timeout_ms = member.session_timeout_ms;
    member.subscription = take_bytes(in);
    member.assignment = take_bytes(in);
  }
  if (in.failed()) return broken("group");
  return group;
}

}  // namespace sluice::broker
