// Publishing. A message is encoded at once into the batch for its partition. The batch is sent
// as soon as the connection has room for it, and its outcome is reported when the node has
// answered. Retries keep the order. They make no duplicates unless idempotence is switched off.
// Thread safety: any thread may call any function. Copies are handles of one producer.
#pragma once

#include <sluice/pending.h>
#include <sluice/record.h>

#include <chrono>
#include <concepts>
#include <cstddef>

namespace sluice {

enum class Acks : std::uint8_t {
  all,     ///< on stable storage of a majority of the replicas
  leader,  ///< in the leader's journal
  none,    ///< no acknowledgement; failures are counted
};
enum class Compression : std::uint8_t { none, lz4, zstd };
enum class WhenFull : std::uint8_t {
  block,        ///< the caller waits (in a callback of the library: as `fail`)
  fail,         ///< the call fails with buffer_full
  drop_oldest,  ///< the oldest unsent messages are dropped, reported as `dropped`, and counted
};

/// The outcome of the messages in one batch. Messages that the node refuses get a report of their own.
struct DeliveryReport {
  std::string_view topic = {};
  std::int32_t partition = 0;
  std::int64_t first_offset = -1;  ///< of the first message; the others follow. -1 with an error or without acks
  std::size_t count = 0;
  std::span<const std::uint64_t> tags = {};  ///< as passed to send(), in order
  std::int64_t append_time_ms = 0;           ///< if the topic stamps records when they are appended
  bool memory = false;                       ///< a memory topic has the messages: they are not on disk
  const Error* error = nullptr;              ///< the messages were not published, or that is unknown (outcome_unknown)
};

/// How a producer publishes. The defaults lose no message and make no duplicates.
struct ProducerOptions {
  Acks acks = Acks::all;
  Compression compression = Compression::none;
  bool idempotent = true;  ///< not with Acks::none
  WhenFull when_full = WhenFull::block;
  std::size_t buffer_bytes = std::size_t{32} << 20;
  std::size_t batch_bytes = std::size_t{256} << 10;  ///< closes a batch; a larger message gets its own
  /// How long to wait for more messages before sending. With 0 the producer
  /// sends at once; more messages gather while that batch is in flight.
  std::chrono::milliseconds linger{0};
  /// Only without acks: the shortest time between frames, in which more messages gather. A frame
  /// goes earlier if many messages wait already, and a message after a pause goes at once. With
  /// 0 nothing waits. A longer time needs less CPU, above all at the node, and adds latency.
  std::chrono::microseconds pace{1000};
  /// The longest time from send() to the outcome.
  std::chrono::milliseconds delivery_timeout{120'000};
  bool create_topics = true;  ///< creates missing topics, if the node allows it
  /// For copies of records: keeps timestamps below 0 as they are. -1
  /// then means a record without a time, and not the present time.
  bool keep_times = false;
  /// Gets the outcomes of all messages, one call for each batch, on the library's thread.
  Callback<void(const DeliveryReport&)> on_delivery = {};
};

/// The place of a published message.
struct Published {
  std::int32_t partition = 0;
  std::int64_t offset = -1;
  std::int64_t append_time_ms = 0;
  bool memory = false;
};

/// Counters since the producer was made. The last two are present values.
struct ProducerStatistics {
  std::uint64_t sent = 0;       ///< messages accepted by send() and publish()
  std::uint64_t delivered = 0;  ///< messages delivered; without acks: handed to the connection
  std::uint64_t failed = 0;     ///< messages that failed, including dropped ones
  std::uint64_t dropped = 0;    ///< messages dropped by WhenFull::drop_oldest
  std::uint64_t retries = 0;    ///< batches that were sent again
  std::uint64_t batches = 0;
  std::uint64_t buffered_bytes = 0;
  std::uint64_t waiting = 0;  ///< messages without an outcome
};

/// The result of closing a producer or a client.
struct CloseReport {
  /// Messages without an outcome, and failed ones that were never reported,
  /// because they came by send() and the producer has no on_delivery.
  std::uint64_t undelivered = 0;
};

/// Publishes messages. Copies are handles of one producer. After the last one is destroyed, the producer
/// accepts no message, and ends when all earlier messages have an outcome. Call close() to learn that.
class Producer {
 public:
  /// An object without a client. Client::producer() makes usable ones.
  Producer() = default;

  /// Hands over a message. on_delivery gets its outcome with `tag`, and it is counted.
  /// Without on_delivery, flush() returns the first failure, the log has them (ClientOptions::log), and close()
  /// returns their number. Errors: buffer_full, closed, too_large, invalid_argument.
  Result<void> send(std::string_view topic, const Message& message, std::uint64_t tag = 0) const;
  /// The same, but returns the outcome of this message.
  Pending<Published> publish(std::string_view topic, const Message& message) const;
  /// The same, but calls `done` with the outcome on the library's
  /// thread, even if the producer cannot accept the message.
  void publish(std::string_view topic, const Message& message, Callback<void(Result<Published>)> done) const;
  /// send() for a message that has only a value.
  template <std::convertible_to<std::string_view> Value>
  Result<void> send(std::string_view topic, const Value& value, std::uint64_t tag = 0) const {
    return send(topic, Message{.value = std::string_view(value)}, tag);
  }
  /// publish() for a message that has only a value.
  template <std::convertible_to<std::string_view> Value>
  Pending<Published> publish(std::string_view topic, const Value& value) const {
    return publish(topic, Message{.value = std::string_view(value)});
  }
  /// Publishes the message only if its key has no record at or after the offset `unchanged_since`. Pass how far you have
  /// read the key's partition. A conflict can be false, so read on to the end, and try again. It needs Acks::all and a
  /// topic on disk. Errors: conflict, offset_out_of_range, unsupported (an old broker), and those of publish().
  Pending<Published> publish_if(std::string_view topic, const Message& message, std::int64_t unchanged_since) const;
  /// Like send(), but never blocks: if the buffer is full, it fails with buffer_full, whatever the policy.
  Result<void> try_send(std::string_view topic, const Message& message, std::uint64_t tag = 0) const;
  /// Completes when there is room in the buffer again.
  Pending<void> room(std::chrono::milliseconds timeout = {}) const;
  /// Completes when all messages that were handed over before have an outcome. Without on_delivery, it returns the
  /// first failure of send() since the last flush, except for the drops of WhenFull::drop_oldest.
  /// Errors: that failure; timed_out (messages still wait).
  Pending<void> flush(std::chrono::milliseconds timeout = {}) const;
  /// Closes the producer: accepts no more messages and waits for
  /// outcomes. It then gives up the rest, and returns their number.
  Pending<CloseReport> close(std::chrono::milliseconds timeout = {}) const;
  /// Returns the producer's counters.
  ProducerStatistics statistics() const;

  struct Impl;
  explicit Producer(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice
