// The producer. Callers encode messages into the open batch of their partition under one short lock; the loop's thread
// takes batches from there, sends them, and tells what became of them.
//
//   caller: lock, encode, unlock --> waiting (a queue a partition) --> loop: seal, PUBLISH --> in flight --> outcome
//
// Batches grow while others are under way. A full batch is sent at once, up to kMostInFlight of a partition. Any other
// batch is sent when no batch of its partition is under way. Without acks no batch is ever under way, so a small batch
// waits for the end of its pace. The loop is woken once for all messages that arrive while it is busy.
//
// Invariants:
// - Batches of a partition are sent and appended in order.
// - A batch gets its sequence when it is first sent, and keeps it across connections until its outcome is known. So a
//   retry appends once.
// - The producer may give up a batch without knowing whether it was appended. It then also gives up all later batches
//   in the same state, and the partition continues with the producer's next epoch.
// - A conditional batch is the only one of its partition in flight.
// - Bytes that wait or are in flight are counted once. They exceed buffer_bytes by one message at most.
//
// Thread safety: the mutex guards members marked `lock`. The others belong to the loop's thread.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <unordered_map>

#include "client/core/core.h"
#include "client/core/producer/outgoing_batch.h"
#include "protocol/base/line_budget.h"
#include "protocol/base/partitioner.h"

namespace sluice {

using OutgoingBatchPtr = std::shared_ptr<OutgoingBatch>;

struct Producer::Impl final : ClusterObserver, std::enable_shared_from_this<Producer::Impl> {
  Impl(std::shared_ptr<Core> on, ProducerOptions chosen);

  static constexpr std::size_t kMostInFlight = 5;
  static constexpr std::size_t kPacedBytes = std::size_t{16} << 10;  ///< so much does not wait
  static constexpr std::uint32_t kBatchesInARow = 16;                ///< of messages without a key, for one partition
  static constexpr std::size_t kFrameSlack = std::size_t{4} << 10;   ///< for the header of a frame that one batch fills

  struct Topic;
  struct Partition {
    Topic* topic = nullptr;
    std::int32_t index = 0;
    std::deque<OutgoingBatchPtr> waiting;  ///< lock; the last one is open
    bool listed = false;                   ///< lock: the loop will look at it, now or when an answer comes
    bool added = false;                    ///< lock: something was, since the loop last began to look
    bool paced = false;                    ///< lock: a timer brings the loop back, whatever was added
    std::deque<OutgoingBatchPtr> in_flight;
    SteadyTime paced_until{0};
    std::size_t outstanding = 0;
    ProducerId producer{-1};  ///< with the epoch, under which next_sequence counts
    std::int16_t epoch = -1;
    std::int32_t next_sequence = 0;
    std::optional<TopicId> counted_in;  ///< the topic in which next_sequence counts
    bool must_renew = false;            ///< it goes on with the next epoch only
    SteadyTime retry_at{0};
    Nanos pause{0};
    std::string trouble;        ///< why the last attempt failed, empty when it did not
    bool disk_is_full = false;  ///< that is why
  };
  struct Unplaced {
    Message message;  ///< its views are into `bytes`
    std::string bytes;
    std::vector<Header> headers;
    std::int64_t timestamp_ms = 0;
    std::uint64_t tag = 0;
    std::uint64_t generation = 0;
    std::uint64_t number = 0;  ///< as a batch's
    std::uint64_t look = 0;    ///< the first look that tells whether its partition exists; 0: not known yet
    bool charged = true;       ///< its bytes count as buffered
    SteadyTime at{0};
    Callback<void(Result<Published>)> call;
    OutgoingBatchPtr conditional;  ///< the batch that begins with the message
  };
  struct Topic {
    std::string name;
    std::vector<std::unique_ptr<Partition>> partitions;  ///< lock; also those of a larger topic that had the name
    std::size_t most_batch = SIZE_MAX;                   ///< lock: that it takes
    std::int32_t count = 0;                              ///< lock: partitions that it has; 0 while that is not known
    std::deque<std::unique_ptr<Unplaced>> unplaced;      ///< lock; for partitions that are not known
    std::vector<std::int32_t> unserved;                  ///< lock: as in TopicLayout
    std::int32_t sticky = -1;                            ///< lock: where messages without a key go now
    std::uint32_t begun = 0;                             ///< lock: batches that were begun there since then
    std::uint64_t look = 0;     ///< the first look after the topic was found missing; 0: it is there
    std::optional<Error> gone;  ///< why it is missing, as that look or a later one found
    /// Whether it is known to have the partition that a message names; -1 is any.
    bool has(std::int32_t partition) const { return count != 0 && partition < count; }
    /// Whether `sticky` has no leader, while another partition has one.
    bool is_stuck() const;
    /// Takes the next partition for messages without a key.
    void move_on();
  };

  enum class Then : std::uint8_t { go_on, never_block, wait };  ///< what the caller does next, or must not
  // From every thread.
  Result<void> send(std::string_view topic, const Message& message, std::uint64_t tag,
                    Callback<void(Result<Published>)> call, Then next, OutgoingBatchPtr conditional = nullptr);
  /// Sends one batch to the partition of the first message. `call` gets that message's outcome.
  Result<void> send_if(std::string_view topic, std::span<const Message> messages, OutgoingBatch::Condition condition,
                       Callback<void(Result<Published>)> call, Then next);
  std::weak_ptr<sluice_detail::Driver> driver() const { return core_->runtime->driver(); }
  Pending<Published> pending() const { return core_->pending<Published>(); }
  bool inherited() const { return core_->runtime->inherited(); }
  Pending<void> room(std::chrono::milliseconds timeout);
  Pending<void> flush(std::chrono::milliseconds timeout);
  Pending<CloseReport> close(std::chrono::milliseconds timeout);
  ProducerStatistics statistics() const;
  /// As CloseReport counts.
  std::uint64_t undelivered() const;

  void cluster_changed() override;
  /// The client ends: gives up everything.
  void abandon();
  /// Nobody has it any more: ends once what was handed over has its outcome.
  void let_go();
  void start();

  // A producer can serve one transaction, and has no identity of its own then (producer_transaction.cc).
  struct TransactionLink {
    std::string id;
    UniqueFunction<void(const Error&)> failed;  ///< a message has; it must not call the producer
  };
  /// In place of start(). Messages wait for send_as().
  void start_within(TransactionLink transaction);
  void send_as(ProducerId id, std::int16_t epoch);
  /// Accepts no more messages, and calls `done` when all have an outcome.
  void drain(UniqueFunction<void()> done);

 private:
  std::int64_t time_of(const Message& message) const {
    return message.timestamp_ms >= 0 || options_.keep_times ? message.timestamp_ms : core_->runtime->wall_ms();
  }

  // lock
  Result<void> take(std::unique_lock<std::mutex>& lock, std::string_view topic, const Message& message,
                    std::uint64_t tag, Callback<void(Result<Published>)> call, Then next, OutgoingBatchPtr conditional);
  Topic& topic_of(std::string_view name);
  void put(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag, std::uint64_t generation,
           Callback<void(Result<Published>)> call);
  void put_off(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag,
               Callback<void(Result<Published>)> call, OutgoingBatchPtr conditional);
  void put_conditional(Topic& topic, const Message& first, OutgoingBatchPtr batch, std::uint64_t generation,
                       Callback<void(Result<Published>)> call);
  void begun(std::uint64_t generation) { ++pending_[generation]; }
  void ended(std::uint64_t generation);
  std::int32_t choose(Topic& topic, const Message& message);
  bool drop_oldest();
  void list(Partition& partition);
  void wake();

  // The loop's thread.
  struct Waiter {
    std::uint64_t generation = 0;
    bool for_room = false;
    UniqueFunction<void(Result<void>)> done;
    SteadyTime deadline{0};
  };
  struct Sent {
    Partition* partition;
    OutgoingBatchPtr batch;
  };
  void pump();
  // producer_placing.cc
  void follow(Topic& topic);
  bool refuse_unplaced(Topic& topic);
  void place(Topic& topic);
  void adopt(Topic& topic, const TopicLayout& layout);  ///< lock
  void move_unbound(Topic& topic);                      ///< lock
  /// The batches that one node gets in this turn.
  struct Parcel {
    ConnectionPtr connection;
    std::vector<Sent> batches;
    std::size_t bytes = 0;
  };
  bool has_batches(const Partition& partition) const;
  void look_at(Partition& partition, std::map<std::int32_t, Parcel>& parcels);
  void take_waiting(Partition& partition, Parcel& parcel);
  void send_again(Partition& partition, Parcel& parcel);
  void tell_dropped();
  void add_waiter(Waiter waiter);
  void expire(Partition& partition, SteadyTime now, const std::optional<Error>& gone);
  void send(Parcel& parcel);
  void send_frame(Connection& connection, std::vector<Sent> batches);
  void refuse_too_large(std::vector<Sent>& batches);
  void refuse_unfit_conditions(const Connection& connection, std::vector<Sent>& batches);
  void conditional_refused(Partition& partition, const OutgoingBatchPtr& batch, const Error& error);
  void answered(std::vector<Sent> batches, Result<native::Frame> answer);
  void refused(Partition& partition, OutgoingBatch& batch, const Error& error);
  void retry_later(Partition& partition);
  void resolve(Partition& partition, const OutgoingBatchPtr& batch, const native::pb::PublishedPart* part,
               const Error* error);
  void recycle();
  void report(const Topic& topic, std::int32_t partition, OutgoingBatch& batch, const native::pb::PublishedPart* part,
              const Error* error);
  static Error no_partition(const std::string& topic, std::size_t partitions, std::int32_t index);
  void fail_unplaced(Topic& topic, const Error& error);
  void fail(const Topic& topic, std::deque<std::unique_ptr<Unplaced>> held, const Error& error);
  void complain(const Topic& topic, std::size_t messages, const Error& error);
  void ask_identity();
  void give_back_identity(UniqueFunction<void()> done);
  void follow_topic_id(Partition& partition, const TopicId& id) const;
  bool ready_to_send(Partition& partition);
  void settle_waiters();
  void wake_at(SteadyTime when);

  const std::shared_ptr<Core> core_;
  ProducerOptions options_;
  const bool idempotent_;
  std::optional<TransactionLink> transaction_;

  mutable std::mutex mutex_;
  std::condition_variable has_room_;                                // lock
  std::unordered_map<std::string, std::unique_ptr<Topic>> topics_;  // lock
  Topic* last_topic_ = nullptr;                                     // lock
  std::vector<Partition*> listed_;                                  // lock
  std::vector<OutgoingBatchPtr> spare_;                             // lock
  std::size_t buffered_ = 0;                                        // lock
  std::map<std::uint64_t, std::uint64_t> pending_;                  // lock: batches without an outcome, by generation
  std::uint64_t generation_ = 0, last_number_ = 0;                  // lock
  std::vector<std::pair<Partition*, OutgoingBatchPtr>> dropped_;    // lock: to be told
  std::vector<std::pair<Topic*, std::unique_ptr<Unplaced>>> dropped_unplaced_;  // lock: likewise
  std::size_t most_batch_;     // lock: where a batch is closed: batch_bytes, or what a frame of the node takes
  ProducerStatistics counts_;  // lock
  bool woken_ = false, closed_ = false;  // lock
  bool queued_ = false;                  // lock: and nobody was told yet
  std::size_t flushing_ = 0;             // lock
  std::uint64_t untold_ = 0;             // lock: messages that failed without anybody being told

  std::vector<OutgoingBatchPtr> finished_;  ///< to be spare when nobody holds their bytes
  std::vector<Partition*> busy_;            ///< those with something waiting or in flight, of whom the loop knows
  std::optional<OutgoingBatch::Identity> identity_;
  std::optional<Error> identity_refusal_;  ///< while the batches that waited for an identity fail with it
  bool asking_identity_ = false, pumping_ = false;
  Clock::TimerId timer_ = 0;
  SteadyTime timer_at_{0};
  std::vector<Waiter> waiters_;
  LineBudget complaints_{1, std::chrono::seconds(1)};
  std::uint64_t unlogged_ = 0;  ///< messages, of the untold ones
  bool abandoned_ = false;
};

}  // namespace sluice
