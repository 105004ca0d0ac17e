// The place where the program's threads and the loop meet. Callers encode their messages into the open batch of a
// partition, under one short lock. A message whose partition is not known yet is 'unplaced', and waits as a copy.
//
// Invariants:
// - Bytes that wait or are in flight are counted once. They exceed buffer_bytes by one message at most.
// - The loop is woken once for all messages that arrive while it is busy.
// - No code of the program runs under the mutex.
//
// Thread safety: see the groups of functions. Owner: Producer::Impl.
#pragma once

#include <map>
#include <unordered_map>

#include "client/core/mutex.h"
#include "client/core/producer/context.h"
#include "client/core/producer/window.h"

namespace sluice {

class ProducerBuffer {
 public:
  using Call = Callback<void(Result<Published>)>;
  static constexpr std::size_t kMostSpare = 64;  ///< batches that are kept for reuse

  struct Topic;
  struct Partition {
    Topic* topic = nullptr;
    std::int32_t index = 0;
    SendWindow window;

   private:
    friend ProducerBuffer;
    std::deque<OutgoingBatchPtr> waiting GUARDED_BY(&ProducerBuffer::mutex_);  ///< the last one is open
    bool listed GUARDED_BY(&ProducerBuffer::mutex_) = false;  ///< the loop will look at it, now or after an answer
    bool added GUARDED_BY(&ProducerBuffer::mutex_) = false;   ///< it got a message since the turn began
    bool paced GUARDED_BY(&ProducerBuffer::mutex_) = false;   ///< a timer brings the loop back in any case
  };
  struct Unplaced {
    Message message;  ///< its views are into `bytes`
    std::string bytes;
    std::vector<Header> headers;
    std::int64_t timestamp_ms = 0;
    std::uint64_t tag = 0;
    std::uint64_t generation = 0, number = 0;  ///< as in a batch
    std::uint64_t look = 0;  ///< the first look that tells whether its partition exists; 0: not known yet
    bool charged = true;     ///< its bytes count as buffered
    SteadyTime at{0};
    Call call;
    OutgoingBatchPtr conditional;  ///< the batch that begins with the message
  };
  using UnplacedPtr = std::unique_ptr<Unplaced>;
  struct Topic {
    std::string name;
    // The loop's thread.
    std::uint64_t look = 0;     ///< the first look after the topic was found missing; 0: it is there
    std::optional<Error> gone;  ///< why it is missing, as that look or a later one found
    std::size_t max_message_bytes() const { return without_lock(most_batch); }

   private:
    friend ProducerBuffer;
    /// It includes those of a larger topic that had the name.
    std::vector<std::unique_ptr<Partition>> partitions GUARDED_BY(&ProducerBuffer::mutex_);
    std::int32_t count GUARDED_BY(&ProducerBuffer::mutex_) = 0;  ///< of its partitions; 0 while that is not known
    std::size_t most_batch GUARDED_BY(&ProducerBuffer::mutex_) = SIZE_MAX;
    std::deque<UnplacedPtr> unplaced GUARDED_BY(&ProducerBuffer::mutex_);
    std::vector<std::int32_t> unserved GUARDED_BY(&ProducerBuffer::mutex_);  ///< as in TopicLayout
    std::int32_t sticky GUARDED_BY(&ProducerBuffer::mutex_) = -1;            ///< where messages without a key go now
    std::uint32_t begun GUARDED_BY(&ProducerBuffer::mutex_) = 0;             ///< batches that were begun there
  };

  explicit ProducerBuffer(ProducerContext& context)
      : context_(context), options_(context.options), most_batch_(options_.batch_bytes) {}

  // ---- Any thread (buffer.cc) ----
  enum class Then : std::uint8_t { go_on, never_block, wait };  ///< what the caller does next, or must not do
  /// `conditional` is a whole batch that begins with the message.
  Result<void> add(std::string_view topic, const Message& message, std::uint64_t tag, Call call, Then next,
                   OutgoingBatchPtr conditional) EXCLUDES(mutex_);
  std::int64_t time_of(const Message& message) const {
    return message.timestamp_ms >= 0 || options_.keep_times ? message.timestamp_ms : context_.core->runtime->wall_ms();
  }
  /// Accepts no more messages. Returns false if it was closed already.
  bool close() EXCLUDES(mutex_);
  /// Batches don't linger until end_flush(). Returns the generation of the last message.
  std::uint64_t begin_flush() EXCLUDES(mutex_);
  void end_flush() EXCLUDES(mutex_);
  /// Whether all messages up to this generation have an outcome.
  bool is_settled(std::uint64_t generation = UINT64_MAX) const EXCLUDES(mutex_);
  ProducerStatistics statistics() const EXCLUDES(mutex_);

  // ---- The loop's thread: batches and their outcomes (buffer_taking.cc) ----
  struct News {
    std::vector<Topic*> to_place;
    std::vector<std::pair<Partition*, OutgoingBatchPtr>> dropped;
    std::vector<std::pair<Topic*, UnplacedPtr>> dropped_unplaced;
  };
  /// `busy` has the partitions with batches, as far as the loop knows. These three functions keep it.
  News begin_turn(std::vector<Partition*>& busy) EXCLUDES(mutex_);
  void add_listed(std::vector<Partition*>& busy) EXCLUDES(mutex_);
  void end_turn(std::vector<Partition*>& busy) EXCLUDES(mutex_);
  void ask_for_turn() EXCLUDES(mutex_);
  bool has_waiting(const Partition& partition) const EXCLUDES(mutex_);
  /// Returns the partition's next batch if it is due, and the connection has room for it after `parcel_bytes`.
  OutgoingBatchPtr take_due(Partition& partition, SteadyTime now, const Connection& connection,
                            std::size_t parcel_bytes) EXCLUDES(mutex_);
  /// Returns the batches that have waited for the delivery timeout, or `all`.
  std::vector<OutgoingBatchPtr> take_late(Partition& partition, SteadyTime now, bool all) EXCLUDES(mutex_);
  /// These batches are sent next.
  void put_back(Partition& partition, const std::deque<OutgoingBatchPtr>& batches) EXCLUDES(mutex_);
  void count_division(const OutgoingBatch& whole, const OutgoingBatch::Parts& parts) EXCLUDES(mutex_);
  void count_sent(std::size_t batches) EXCLUDES(mutex_);
  void count_retries(std::size_t batches) EXCLUDES(mutex_);
  void count_outcome(const OutgoingBatch& batch, bool failed) EXCLUDES(mutex_);
  void count_failures(std::span<const UnplacedPtr> messages) EXCLUDES(mutex_);
  void keep_spare(OutgoingBatchPtr batch) EXCLUDES(mutex_);

  // ---- The loop's thread: layouts and unplaced messages (buffer_placing.cc) ----
  std::vector<Topic*> placed_topics() const EXCLUDES(mutex_);
  std::vector<const SendWindow*> windows() const EXCLUDES(mutex_);
  /// `layout` is null for a topic that is missing.
  void follow(Topic& topic, const TopicLayout* layout) EXCLUDES(mutex_);
  void limit_batches(std::size_t bytes) EXCLUDES(mutex_);
  bool has_unplaced(const Topic& topic) const EXCLUDES(mutex_);
  /// With a layout, it first puts each message into its partition, if that exists. It returns those of the others for
  /// which `leaves` is true. That function runs under the mutex.
  std::vector<UnplacedPtr> sort_unplaced(Topic& topic, const TopicLayout* layout,
                                         UniqueFunction<bool(Unplaced&)> leaves) EXCLUDES(mutex_);

 private:
  static constexpr std::size_t kPacedBytes = std::size_t{16} << 10;  ///< so much does not wait

  Result<void> make_room(WaitingLock& lock, std::size_t bytes, Then next) REQUIRES(mutex_);
  Result<void> admit(WaitingLock& lock, std::string_view name, const Message& message, std::size_t bytes, Then next)
      REQUIRES(mutex_);
  bool lacks_room(std::size_t bytes) const REQUIRES(mutex_) {
    return buffered_ != 0 && buffered_ + bytes > options_.buffer_bytes;
  }
  Topic& topic_of(std::string_view name) REQUIRES(mutex_);
  std::int8_t remoteness_of(const Message& message) const;
  void put(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag, std::uint64_t generation,
           Call call) REQUIRES(mutex_);
  void put_conditional(Topic& topic, const Message& first, OutgoingBatchPtr batch, std::uint64_t generation, Call call)
      REQUIRES(mutex_);
  void put_off(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag, Call call,
               OutgoingBatchPtr conditional) REQUIRES(mutex_);
  bool drop_oldest() REQUIRES(mutex_);
  void begun(std::uint64_t generation) REQUIRES(mutex_) { ++pending_[generation]; }
  void ended(std::uint64_t generation) REQUIRES(mutex_);
  void list(Partition& partition) REQUIRES(mutex_);
  void hand_over_listed(std::vector<Partition*>& busy) REQUIRES(mutex_);
  void wake() REQUIRES(mutex_);

  bool knows_partition(const Topic& topic, const Message& message) const REQUIRES(mutex_) {
    return topic.count != 0 && message.partition < topic.count;
  }
  std::int32_t choose(Topic& topic, const Message& message) REQUIRES(mutex_);
  bool is_stuck(const Topic& topic) const REQUIRES(mutex_);
  void move_on(Topic& topic) REQUIRES(mutex_);
  void adopt(Topic& topic, const TopicLayout& layout) REQUIRES(mutex_);
  void move_unbound(Topic& topic) REQUIRES(mutex_);

  ProducerContext& context_;
  const ProducerOptions& options_;

  mutable Mutex mutex_;
  std::condition_variable has_room_;
  std::unordered_map<std::string, std::unique_ptr<Topic>> topics_ GUARDED_BY(mutex_);
  Topic* last_topic_ GUARDED_BY(mutex_) = nullptr;
  std::vector<Partition*> listed_ GUARDED_BY(mutex_);
  std::vector<OutgoingBatchPtr> spare_ GUARDED_BY(mutex_);
  News news_ GUARDED_BY(mutex_);
  std::size_t buffered_ GUARDED_BY(mutex_) = 0;
  std::size_t most_batch_ GUARDED_BY(mutex_);  ///< batch_bytes, or what a frame of the node takes
  std::map<std::uint64_t, std::uint64_t> pending_ GUARDED_BY(mutex_);  ///< batches without an outcome, by generation
  std::uint64_t generation_ GUARDED_BY(mutex_) = 0;                    ///< the number of flushes so far
  std::uint64_t last_number_ GUARDED_BY(mutex_) = 0;
  std::size_t flushing_ GUARDED_BY(mutex_) = 0;
  ProducerStatistics counts_ GUARDED_BY(mutex_);
  bool closed_ GUARDED_BY(mutex_) = false;
  bool woken_ GUARDED_BY(mutex_) = false;   ///< a turn is queued,
  bool queued_ GUARDED_BY(mutex_) = false;  ///< and no caller has roused the loop yet
};

}  // namespace sluice
