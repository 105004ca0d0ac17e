#include "broker/service/search/cursors.h"

#include <algorithm>

#include "protocol/base/bytes.h"
#include "protocol/sasl/base64url.h"

namespace sluice::broker {
namespace {

tl::unexpected<Error> no_cursor() {
  return fail(Errc::invalid_argument, "the cursor is not one that an earlier answer gave; begin without one");
}

ByteWriter cursor_of(const TopicId& topic) {
  ByteWriter out;
  out.raw(std::as_bytes(std::span(topic.bytes)));
  return out;
}

TopicId topic_in(ByteReader& in) {
  TopicId topic;
  for (std::uint8_t& byte : topic.bytes) byte = in.le<std::uint8_t>();
  return topic;
}

}  // namespace

std::string cursor_text(const BackCursor& cursor) {
  ByteWriter out = cursor_of(cursor.topic);
  out.le(cursor.from_ms);
  out.le(cursor.to_ms);
  out.le(cursor.kib);
  out.le(cursor.partition);
  out.le(cursor.offset);
  return sasl::to_base64url(as_text(out.span()));
}

std::string cursor_text(const LiveCursor& cursor) {
  ByteWriter out = cursor_of(cursor.topic);
  for (const std::int64_t end : cursor.ends) out.varint64(static_cast<std::uint64_t>(end));
  return sasl::to_base64url(as_text(out.span()));
}

Result<BackCursor> parse_back_cursor(std::string_view text) {
  const std::string bytes = sasl::from_base64url(text).value_or("");
  ByteReader in(as_bytes(bytes));
  const BackCursor cursor{topic_in(in),           in.le<std::int64_t>(), in.le<std::int64_t>(),
                          in.le<std::uint32_t>(), in.le<std::int32_t>(), in.le<std::int64_t>()};
  if (in.failed() || in.remaining() != 0 || cursor.from_ms < 0 || cursor.to_ms < cursor.from_ms ||
      cursor.partition < 0 || cursor.offset < -1)
    return no_cursor();
  return cursor;
}

Result<LiveCursor> parse_live_cursor(std::string_view text) {
  const std::string bytes = sasl::from_base64url(text).value_or("");
  ByteReader in(as_bytes(bytes));
  LiveCursor cursor{topic_in(in)};
  while (!in.failed() && in.remaining() > 0 && cursor.ends.size() < LiveCursor::kMostPartitions)
    cursor.ends.push_back(static_cast<std::int64_t>(in.varint64()));
  if (in.failed() || in.remaining() != 0 || cursor.ends.empty() || std::ranges::min(cursor.ends) < 0)
    return no_cursor();
  return cursor;
}

}  // namespace sluice::broker
