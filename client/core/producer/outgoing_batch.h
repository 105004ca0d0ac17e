// A record batch while it is built, sent and waited for. Records are encoded straight into its buffer behind room for
// the header, which seal() fills in; so a message is copied once between the caller and the socket. Invariants: nothing
// is added behind seal(); a batch that is sent again is the same bytes, but where reseal() gave it another producer's
// epoch. Owner: ProducerBuffer while it waits, and then the loop's thread alone.
#pragma once

#include <sluice/producer.h>

#include <array>
#include <memory>

#include "protocol/base/clock.h"
#include "protocol/base/record_batch.h"

namespace sluice {

class OutgoingBatch {
 public:
  /// Bytes that a message will take at most.
  static std::size_t most_bytes(const Message& message);
  void add(const Message& message, std::int64_t timestamp_ms);
  std::size_t bytes() const { return used_; }
  std::int32_t count() const { return count_; }
  bool empty() const { return count_ == 0; }
  std::int32_t keyless() const { return keyless_; }
  bool has_one_time() const { return has_one_time_; }
  bool has_waited(Nanos time, SteadyTime now) const { return first_at != SteadyTime(0) && now - first_at >= time; }

  struct Identity {
    ProducerId id{-1};
    std::int16_t epoch = -1;
    std::int32_t sequence = -1;
    bool transactional = false;
  };
  /// Fills in the header and compresses. What wire() gives is valid from here on.
  void seal(Codec codec, Identity identity);
  void reseal(Identity identity);
  /// Whether messages may be added.
  bool is_open() const { return !sealed_ && !condition; }
  const Identity& identity() const { return identity_; }
  /// `self` keeps it alive.
  static SharedBytes wire(const std::shared_ptr<OutgoingBatch>& self);
  void reuse();

  enum class Division : std::uint8_t { in_halves, keyed_and_keyless };
  using Parts = std::array<std::shared_ptr<OutgoingBatch>, 2>;
  /// Copies the messages into two new batches, which also take their tags and calls.
  Parts divide(Division how);

  struct Condition {
    std::int64_t unchanged_since = 0;
    std::optional<TopicId> topic = {};  ///< the offset means nothing in another topic with the same name
    std::uint32_t most_partitions = 0;  ///< of the topic; 0: any number
    bool follows_key = false;           ///< `most_partitions` becomes the number that has placed the key
  };
  std::optional<Condition> condition;
  // Its messages' outcomes.
  std::vector<std::uint64_t> tags;
  std::vector<std::pair<std::int32_t, Callback<void(Result<Published>)>>> calls;  ///< by place in the batch
  // Its way.
  std::uint64_t number = 0;      ///< ascends as batches are begun
  std::uint64_t generation = 0;  ///< flushes before it was begun
  SteadyTime first_at{0};        ///< when the loop first saw it
  bool bound = false;            ///< a message has a key or names the partition
  bool ambiguous = false;        ///< it may have been appended
  bool outstanding = false;      ///< an answer is waited for
  bool charged = true;           ///< its bytes count as buffered
  bool overtaken = false;        ///< a later batch was acknowledged before it
  std::int8_t remoteness = 0;    ///< ProducerBuffer::remoteness_of() each of its messages
  std::uint32_t attempts = 0;
  std::optional<Error> refusal;  ///< of its last attempt, if one of its messages may be the cause

 private:
  std::byte* room(std::size_t size);
  /// Adds a record up to its key, and returns the place of the `payload` bytes that follow.
  std::byte* begin_record(std::int64_t timestamp_ms, bool has_key, std::size_t payload);
  void stamp();

  std::unique_ptr<std::byte[]> buffer_;
  std::size_t capacity_ = 0, used_ = 0;
  std::vector<std::byte> compressed_;  ///< the whole batch, where that is smaller
  std::int32_t count_ = 0, keyless_ = 0;
  std::int64_t base_ms_ = 0, max_ms_ = -1;
  Codec codec_ = Codec::none;
  Identity identity_;
  bool sealed_ = false, has_one_time_ = true;
};

using OutgoingBatchPtr = std::shared_ptr<OutgoingBatch>;

}  // namespace sluice
