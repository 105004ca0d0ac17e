// Reads all partitions of a topic for a view, and hands over only their true states.
//
// Compaction may replace a record that the reader has not reached by a later one. So the records up to some offset
// need not be a state that the partition ever had. They are one when a delivery reaches the stable offset of its moment.
//
// Invariants:
// - A partition is read from its start again if the reader may have missed a removal: tombstones were purged, the log's
//   start has passed the reader, or the broker was recovered without records.
// - If the tombstones of a load do not fit, and a key may be in several partitions, a second load follows. All values are
//   known then, so it keeps only the tombstones that hide one.
// - The subscription names the topic by its id, so positions never apply to another topic with the same name.
// - A topic counts as deleted when both a leader and the layout lack it, because one node may lag.
// - After any other irregularity it subscribes again, at its positions.
//
// It is no Subscriber, because writes wait for it: it must go on after Client::stop(), and beside slow callbacks.
// Thread safety: the loop's thread. Owner: KeyValue::Impl, which calls stop() before its own end.
#pragma once

#include <sluice/key_value.h>

#include <map>

#include "client/core/core.h"
#include "client/core/key_value/staged_records.h"
#include "client/core/subscriber/purge_watch.h"
#include "client/core/subscriber/subscriber_sessions.h"
#include "protocol/base/record_batch.h"

namespace sluice {

/// The error of a view that needs more than `max_bytes`.
Error view_too_large(const std::string& topic, std::size_t max_bytes);

class TopicFollower final : public ClusterObserver,
                            public SubscriberSessions::Events,
                            public std::enable_shared_from_this<TopicFollower> {
 public:
  /// Each function may call stop().
  class Owner {
   public:
    virtual void show(std::int32_t partition, PartitionUpdate update) = 0;
    virtual bool has_copy(std::string_view key) const = 0;
    virtual void topic_grew() = 0;
    virtual void topic_deleted() = 0;
    virtual void end(const Error& why) = 0;

   protected:
    ~Owner() = default;
  };

  TopicFollower(Owner& owner, Core& core, std::string topic, KeyValueOptions options)
      : owner_(owner), core_(core), topic_(std::move(topic)), options_(std::move(options)) {}

  /// A node has described the topic. Returns false while another topic with this name is followed.
  bool follow(const TopicId& id, std::size_t partitions);
  void stop();
  /// The owner has forgotten tombstones before it had the values of all partitions.
  void forgot_tombstones() { lacks_tombstones_ = true; }

  /// nullopt: the topic does not exist.
  const std::optional<TopicId>& id() const { return id_; }
  std::int32_t partitions() const { return static_cast<std::int32_t>(cursors_.size()); }
  /// The offset of the partition's last true state; -1: the partition is being loaded.
  std::int64_t position(std::int32_t partition) const;
  /// Whether each partition has had a true state in the present subscription. Any thread may call this.
  bool is_current() const { return is_current_; }

 private:
  struct Cursor {
    std::int64_t next = -1;           ///< to read; -1: the log's start
    std::int64_t shown = -1;          ///< see position()
    std::int64_t end = 0;             ///< the highest stable offset that a node has named
    std::int64_t start = 0;           ///< of the log, as its leader has reported it
    std::int64_t subscribed_end = 0;  ///< the stable offset when the subscription began
    std::int64_t damaged_at = -1;
    LeaderEpoch epoch{-1};
    PurgeWatch purges;
  };

  void cluster_changed() override;
  void subscribed(const native::pb::Subscribed& told) override;
  void event(const native::pb::SubscriptionEvent& told) override;
  void delivered(const base::Result<std::vector<native::DeliveredPart>>& parts) override;
  void refused(const Error& error, const std::string& denied_topic) override;
  void sought(const native::pb::Sought&) override {}
  void claimed() override {}
  void unsubscribed() override {}

  void adopt(const TopicId& id, std::size_t partitions);
  void forget_topic();
  void open();
  void drop_sessions();
  void reopen_later();
  void reload(std::int32_t partition);
  void take(std::int32_t partition, const native::DeliveredPart& part);
  base::Result<void> stage(std::int32_t partition, ByteSpan batches);
  void show_if_true(std::int32_t partition, std::int64_t stable_offset);
  bool is_in_doubt() const { return lacks_tombstones_ && has_misplaced_key_; }
  bool may_hide_others(std::int32_t partition, std::string_view key, const RecordView& tombstone) const;
  bool make_room();
  void end_load();
  Cursor& cursor_of(std::int32_t partition) { return cursors_[static_cast<std::size_t>(partition)]; }

  Owner& owner_;
  Core& core_;
  const std::string topic_;
  const KeyValueOptions options_;
  std::optional<TopicId> id_;
  std::vector<Cursor> cursors_;
  StagedRecords staged_;
  bool lacks_tombstones_ = false, has_misplaced_key_ = false;
  std::map<std::int32_t, std::int64_t> first_load_ends_;  ///< by partition; empty unless the second load runs

  SubscriberSessions sessions_;
  std::map<std::uint32_t, std::int32_t> partition_by_handle_;
  std::set<std::int32_t> behind_;                    ///< partitions without a true state in this subscription
  std::uint64_t owed_records_ = 0, owed_bytes_ = 0;  ///< of the credit
  Clock::TimerId reopen_timer_ = 0;
  Nanos pause_{0};
  bool running_ = false;
  bool missing_ = false;  ///< a leader lacks the topic
  std::atomic<bool> is_current_ = false;
};

}  // namespace sluice
