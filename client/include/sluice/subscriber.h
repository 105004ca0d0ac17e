// Subscribing. The node pushes records as far as the subscriber's credit allows. Destroying
// a Batch returns its credit. After a lost connection a subscriber continues where it was.
// Records that it could not get are reported as a reset, and never skipped silently.
//
// Thread safety: any thread may call any function, but only one at a time may use a
// Batch. Copies are handles of one subscriber. It ends when the last one is destroyed.
// A subscriber with on_record or on_batch continues until close(), or until the client closes.
#pragma once

#include <sluice/batch.h>
#include <sluice/handler.h>
#include <sluice/pending.h>
#include <sluice/record.h>

#include <chrono>
#include <cstddef>
#include <string_view>

namespace sluice {

/// A change of the subscription that the program did not request.
struct SubscriptionNotice {
  /// The kinds of changes.
  enum class Kind : std::uint8_t {
    joined,     ///< the subscriber reads another partition, from `to` on
    gone,       ///< the subscriber no longer reads a partition: see `why`
    reset,      ///< the records from `from` to `to` are not delivered: see `why`
    corrupt,    ///< a batch has a wrong CRC: the records from `from` to
                ///< `to` are missing, and reading continues behind them
    suspended,  ///< the connection is lost; reading continues with the next one
    resumed,
    /// In a consumer group, another member is to read this partition. With `commit_every` 0, call
    /// commit() for what you have processed of it. The library waits 2 seconds for that, from when you hold no batch
    /// of the partition. `gone` follows.
    leaving,
  };
  Kind kind{};
  TopicPartition partition = {};
  std::int64_t from = -1, to = -1;
  std::optional<Error> why = {};

  /// The message in `why` if leader_changed().
  static constexpr std::string_view kLeaderChanged =
      "the leader of this memory topic changed or restarted, so unread records may be lost";
  /// Whether this is the `reset` of a memory topic with a new leader. That leader skips millions of unused offsets, so
  /// `to - from` is no number of records.
  bool leader_changed() const { return why && why->message == kLeaderChanged; }
};

/// A partition, and the position where reading begins.
struct PartitionStart {
  TopicPartition partition = {};
  Position from = {};
};

/// The topics to read, the position where reading begins, and how much may arrive at a time.
struct SubscribeOptions {
  /// Names, or patterns such as `orders.*` or `orders.>` (one more word, or several).
  std::vector<std::string> topics = {};
  /// Single partitions, or the start of one partition of the topics above.
  std::vector<PartitionStart> partitions = {};
  /// Where reading begins in all other partitions, and if a position in `partitions` or seek() lies beyond the end.
  /// Partitions that join later begin at their start, also in a group.
  /// The default is the end. A new group warns if that default skips records, and Position::end() does not warn.
  Position from = {Position::At::end, -1};
  /// Shares records with the other subscribers that have this group name and the same topics. Each
  /// record goes to one of them, at most once. If a member leaves or loses its connection, records that
  /// poll() had not returned go to the others. After the last member lost its connection, the node
  /// keeps the group's position for a minute. It forgets the position when the last member closes.
  /// In a cluster, the last records before a node's failure may come twice.
  std::string queue_group = {};
  /// Makes the subscriber a member of this consumer group. The members share the partitions of the topics, and Kafka's
  /// clients can be among them. The group keeps its position in each partition for a week after its last member: the
  /// next member continues there. `from` counts only where the group has no position. If a member dies, others get the
  /// records that it had not committed, about 6 seconds after its connection ended. If it only falls silent, that
  /// takes 45 seconds (the broker's `groups.session_timeout_ms`). Not together with `partitions` or `queue_group`.
  std::string group = {};
  /// A name of this process within the group, which its next process will also have. If that one comes within 45
  /// seconds, it gets the same partitions at once, and no others move. Of two processes with one name, the older one's
  /// subscription ends with `fenced_instance` at its next heartbeat. Until then both get the records.
  std::string instance = {};
  /// How often positions are committed. A crash repeats the records of this time. 0: only commit() does it.
  std::chrono::milliseconds commit_every{1'000};
  /// How long the program may hold a batch of a partition that another member is to read. After that, the other member
  /// gets its records, and releasing the batch has no effect. A member that finishes no record for this time,
  /// although records wait, loses all its partitions. It joins again when it asks for records.
  std::chrono::milliseconds max_hold{300'000};
  std::uint64_t credit_records = 200'000;  ///< the most records that may be in transit or unread
  std::uint64_t credit_bytes = std::uint64_t{16} << 20;
  std::uint32_t max_deliver_bytes = 0;  ///< the largest delivery; 0 = the node's default
  bool check_crc = true;
  /// Gets notices, on the library's thread. Without this function they are
  /// logged. Copies of the options share this function and the next one.
  Callback<void(const SubscriptionNotice&)> on_notice = {};
  /// Gets the batches, on the library's thread unless there are `workers`. poll() is then not used.
  Callback<void(Batch)> on_batch = {};
  /// The same as the handler of Client::subscribe(), but it has to return a Result.
  Callback<Result<void>(const Record&)> on_record = {};
  /// The number of threads for `on_record` or `on_batch`, at most 1,024. One thread at a time works on a partition, except
  /// in a queue group. 0: one thread for `on_record`, and the library's thread for `on_batch`.
  std::uint32_t workers = 0;
  /// Runs the handler's tasks in place of own threads, up to `workers` at a time. It must only queue the task.
  Callback<void(Callback<void()>)> executor = {};
  /// The most records in a batch of a consumer group. The first batches are smaller, and so are those of a slow loop.
  std::uint32_t max_poll_records = 500;
  /// Also reads the records of open and aborted transactions. Otherwise reading waits before the oldest open transaction.
  bool uncommitted = false;
  /// poll(), next() and `on_batch` also get a batch without records if only the position has moved. See Batch::extent().
  /// Not in a consumer group or a queue group.
  bool empty_batches = false;
};

namespace sluice_detail {
using AnyRecordHandler = AnyHandler<HandlerOf::subscribe, const Record&>;
}

/// The progress of reading a partition.
struct PartitionPosition {
  TopicPartition partition = {};
  std::int64_t position = -1;  ///< of the next record that poll() returns; -1 = unknown so far
  std::int64_t high_watermark = -1;
  bool paused = false;
};

/// Counters since the subscription was made.
struct SubscriberStatistics {
  std::uint64_t records = 0, bytes = 0, batches = 0;
  std::uint64_t resets = 0, corrupt_batches = 0, reconnects = 0;
};

/// A subscription. It continues after a lost connection.
class Subscriber {
 public:
  /// An object without a subscription. Client::subscribe() makes usable ones.
  Subscriber() = default;

  class Records;
  /// Returns the records one by one, for `for (const Record& record : subscriber.records())`. A record is finished
  /// when the loop goes on to the next one. If the loop is left in any other way, the record comes again.
  /// The loop ends after `idle` without a record, at close() or Client::stop(), and with a failure().
  Records records(std::chrono::milliseconds idle = std::chrono::milliseconds::max()) const;
  /// Completes when records have arrived, or after `timeout`. A coroutine or a callback then takes them with
  /// `records(0ms)`, which does not wait for more. Errors: as for next().
  Pending<void> wait(std::chrono::milliseconds timeout = {}) const;
  /// Returns the error that ended the subscription. close() and Client::stop() are no failures.
  std::optional<Error> failure() const;

  /// Waits for records. Returns an empty batch if none came in time. Errors: closed; the error that ended
  /// the subscription; would_deadlock (in a callback of the library, where only a timeout of 0 is possible).
  Result<Batch> poll(std::chrono::milliseconds timeout) const;
  /// Like poll(), but returns a Pending. Only one such call at a time is possible.
  Pending<Batch> next(std::chrono::milliseconds timeout = {}) const;

  /// Stops reading these partitions until resume(), or until another member of a consumer group has read them. Records
  /// that have already arrived are held back too. Errors: unknown_topic (not subscribed to), unsupported (in a queue
  /// group, where other members would have to wait for these records).
  Pending<void> pause(std::vector<TopicPartition> partitions) const;
  /// Continues where pause() stopped. Ignores partitions that went to other members. Errors: as for pause().
  Pending<void> resume(std::vector<TopicPartition> partitions) const;
  /// Moves a partition to another position, and returns its offset. After that, poll() returns no record from
  /// before the seek. If the log does not have that offset, a `reset` follows, and positions() tells where reading
  /// continues. Errors: unknown_topic (not subscribed to), invalid_argument (max_time, a negative offset or time),
  /// unsupported (in a queue group), timed_out (the seek still happens as soon as the node can be asked).
  Pending<std::int64_t> seek(TopicPartition partition, Position to, std::chrono::milliseconds timeout = {}) const;
  /// In a consumer group, commits the positions behind the finished records and released batches. The call completes when
  /// they are durable. Errors: unsupported (without a group, or after Transaction::consumed()), unknown_member (others
  /// read the partitions now).
  Pending<void> commit() const;
  /// Returns the partitions that are read, and the position of poll() in each.
  std::vector<PartitionPosition> positions() const;
  /// Ends the subscription. poll() then returns `closed`. The call completes when no more records will come. In a
  /// consumer group, it first commits what was released. The others get the records of batches that the program still
  /// holds. Handlers and loops over records() finish their present record first. If one of these calls close() itself,
  /// the call only commits, and the rest follows behind its record.
  /// Errors: those of that commit; the subscription has ended all the same.
  Pending<void> close() const;
  /// Returns the subscription's counters.
  SubscriberStatistics statistics() const;

  struct Impl;
  explicit Subscriber(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  friend struct SubscriberAccess;
  std::shared_ptr<Impl> impl_;
};

/// A loop over single records. Each record is valid until the loop goes on. Several threads may each have a loop over one
/// subscriber; one of them at a time gets a partition.
class Subscriber::Records {
 public:
  /// The place of the loop.
  class Iterator {
   public:
    using value_type = Record;               ///< for the standard library
    using difference_type = std::ptrdiff_t;  ///< likewise
    const Record& operator*() const { return *at_; }
    const Record* operator->() const { return at_; }
    /// Finishes the present record, and waits for the next one.
    Iterator& operator++() {
      progress_->at.store(++at_, std::memory_order_release);
      if (at_ >= progress_->until.load(std::memory_order_relaxed)) *this = loop_->begin();
      return *this;
    }
    void operator++(int) { ++*this; }
    bool operator==(std::default_sentinel_t) const { return at_ == nullptr; }

   private:
    friend class Records;
    const Record* at_ = nullptr;
    sluice_detail::Progress* progress_ = nullptr;
    Records* loop_ = nullptr;
  };

  Records(Records&&) noexcept = default;
  Records& operator=(Records&&) noexcept = default;
  ~Records() = default;
  /// Waits for the first record that is not finished.
  Iterator begin();
  /// See begin().
  static std::default_sentinel_t end() { return {}; }

 private:
  friend class Subscriber;
  Records(std::shared_ptr<Impl> impl, std::chrono::milliseconds idle) : impl_(std::move(impl)), idle_(idle) {}

  std::shared_ptr<Impl> impl_;
  std::chrono::milliseconds idle_;
  std::shared_ptr<void> held_;
};

}  // namespace sluice
