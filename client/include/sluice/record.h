// Messages to publish, and records that were read. Keys, values and headers are bytes in string
// views, and may contain any byte, NUL included. No value (nullopt) differs from an empty one.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sluice {

/// A header of a message. A name may occur more than once.
struct Header {
  std::string_view key = {};
  std::optional<std::string_view> value = {};
};

/// The headers of a message: a view of a vector or an array, or
/// a list in place, `{{"source", "shop"}, {"attempt", "2"}}`.
class HeaderList : public std::span<const Header> {
 public:
  using std::span<const Header>::span;
  HeaderList() = default;
  HeaderList(std::span<const Header> headers) : span(headers) {}  ///< a view: keep them until the call returns
  HeaderList(std::initializer_list<Header> headers) : HeaderList(std::vector<Header>(headers)) {}  ///< a copy
  /// Keeps a temporary vector alive.
  HeaderList(std::vector<Header>&& headers)
      : HeaderList(std::make_shared<const std::vector<Header>>(std::move(headers))) {}

 private:
  explicit HeaderList(std::shared_ptr<const std::vector<Header>> kept) : span(*kept), kept_(std::move(kept)) {}

  std::shared_ptr<const std::vector<Header>> kept_;
};

/// The header for the W3C trace context: `{kTraceparent, "00-4bf9...-01"}`.
inline constexpr std::string_view kTraceparent = "traceparent";

/// A message to publish. The call copies all data that the views refer to. Name
/// the fields, as in `{.value = "created"}`, since the first one is the key. Write it into the call, because a
/// variable would outlive its temporary strings. OwnedMessage (sluice/owned_message.h) is safe in a variable.
struct Message {
  std::optional<std::string_view> key = {};
  std::optional<std::string_view> value = {};
  HeaderList headers = {};
  std::int32_t partition = -1;  ///< -1 = by the key's hash, like Java's client; any partition if there is no key
  /// Milliseconds since 1970 UTC; -1 = the present time. A record that is
  /// older than the topic's `retention.ms` is acknowledged, and deleted soon.
  std::int64_t timestamp_ms = -1;
  /// Queues begin the job at this time, in milliseconds since 1970 UTC; -1 = at once. It becomes the header
  /// `sluice-due`. Other readers see the record at once.
  std::int64_t due_ms = -1;
};

/// A record that was read. All its views refer to the Batch that it belongs to, and live as long as that.
struct Record {
  std::string_view topic = {};
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t timestamp_ms = 0;
  std::optional<std::string_view> key = {};
  std::optional<std::string_view> value = {};
  std::string_view encoded_headers = {};
  std::int32_t header_count = 0;

  /// Decodes the headers. Their views refer to the batch too.
  std::vector<Header> headers() const;
  /// Returns the value of the first header with that name.
  std::optional<std::string_view> header(std::string_view name) const;
  /// Returns the W3C trace context that the message was published with.
  std::optional<std::string_view> traceparent() const { return header(kTraceparent); }
};

/// A partition of a topic.
struct TopicPartition {
  std::string topic = {};
  std::int32_t partition = 0;
  friend bool operator==(const TopicPartition&, const TopicPartition&) = default;
};

/// A position in a partition.
struct Position {
  /// The kinds of positions.
  enum class At : std::uint8_t { start, end, offset, time, max_time };
  At at = At::end;
  std::int64_t value = 0;

  /// The oldest existing record.
  static Position start() { return {At::start, 0}; }
  /// Behind the newest existing record, or before the oldest open transaction.
  static Position end() { return {At::end, 0}; }
  /// The record with this offset.
  static Position offset(std::int64_t value) { return {At::offset, value}; }
  /// The first record with this time (ms since 1970 UTC) or a later one. If there is none, the end.
  static Position time(std::int64_t ms) { return {At::time, ms}; }
  /// The record with the largest timestamp. Only for Admin::offsets.
  static Position max_time() { return {At::max_time, 0}; }
};

}  // namespace sluice
