// One queue group on its home shard: its position in each partition, and which member gets which records.
//
// Most batches go to a member as they were read. A batch with more records than the member has credit for is split. A
// member that claims records (CLAIM in docs/internals/protocol.md) gives back its unclaimed ones when it leaves. These records
// lie below the group's position. So the group reads again from there, and skips records that other members have.
// Invariants: at most one member has a record. All records below `end` that are not in `returned`
// went to some member. One batch at a time is split. Owner: QueueGroups. Thread: the shard's.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "broker/core/partition/offset_ranges.h"
#include "broker/service/subscriptions/queue_groups.h"
#include "broker/service/subscriptions/split_batch.h"

namespace sluice::broker {

class QueueGroups::Group final : public SubscriptionSink, public std::enable_shared_from_this<Group> {
 public:
  /// `lineage` names the group at all its leaders.
  Group(QueueGroups& all, std::string name, std::string lineage)
      : all_(all), name_(std::move(name)), lineage_(std::move(lineage)), born_(all.context_.clock.steady()) {}
  ~Group();

  const std::string& name() const { return name_; }
  bool empty() const { return members_.empty(); }
  bool superseded() const { return superseded_; }
  bool failed() const { return failed_.has_value(); }
  std::shared_ptr<const std::size_t> size() const { return size_; }

  void begin(Result<SubscribeResult> result, const std::vector<QueueNote>& notes);
  /// The last member has left, so no other leader is to continue the group.
  void end_notes();
  /// `id` is the number that the member chose; 0: it does not claim
  /// records. `known` is its knowledge of the group's positions.
  void add(const MemberKey& key, std::uint64_t id, std::vector<GroupPosition> known);
  /// `by_itself`: the member does not come back. `unclaimed` are the
  /// records of its last claim that its application did not get.
  void remove(const MemberKey& key, bool by_itself, const std::vector<RecordRange>& unclaimed);
  void give(const MemberKey& key, const Gift& gift);
  void claim(const MemberKey& key, const std::vector<RecordRange>& records);
  /// Whether a member lost its connection a while ago, and may come back.
  bool expects_members() const;

  // SubscriptionSink
  std::size_t room() override;
  void deliver(Delivery delivery) override;
  void delivered() override;
  void joined(SubscribedPartition partition) override;
  void gone(std::uint32_t handle, const Error& why) override;
  void reset(std::uint32_t handle, Offset from, Offset to, const std::optional<Error>& why) override;
  void sought(std::vector<SeekResult> results) override;

 private:
  static constexpr std::size_t kMostAbsent = 1000;
  using RangesByHandle = std::map<std::uint32_t, OffsetRanges>;
  struct Member {
    std::uint64_t id = 0;
    std::int64_t records = 0, bytes = 0, on_its_way = 0;
    bool begun = false, ranked = false;
    std::vector<Delivery> deliveries;  ///< given in this step
    Offset next{-1};                   ///< the offset after the last of them
    RangesByHandle unclaimed;
    std::size_t unclaimed_ranges = 0;  ///< of all handles
    RangesByHandle claimed;            ///< by its last CLAIM
  };
  /// The members that can get records, in order. The last one gets the next record.
  struct Rank {
    std::int64_t records = 0, bytes = 0;
    MemberKey key;
    friend bool operator<(const Rank& a, const Rank& b) {
      return std::tie(a.records, a.bytes, a.key) < std::tie(b.records, b.bytes, b.key);
    }
  };
  struct Partition {
    SubscribedPartition about;
    Offset end{-1};         ///< all records from here on are new to the group
    OffsetRanges returned;  ///< below `end`, given back by members
    Offset reads{-1};       ///< the next offset that the subscription reads; -1: not known
    std::uint32_t generation = 0;
    bool look_due = false;
    bool inherited = false;  ///< from the note of another leader

    /// The offset of the first record that no member has.
    Offset first() const { return returned.empty() ? end : returned.first(); }
    /// The first part of `range` that no member has.
    std::optional<OffsetRange> wanted(const OffsetRange& range) const;
  };
  /// A batch whose records are being shared out.
  struct Open {
    std::uint32_t handle = 0;
    Offset next;  ///< all records before it are settled
    Offset high_watermark;
    LeaderEpoch leader_epoch;
    SplitBatch batch;
  };

  void rank(const MemberKey& key, Member& member);
  void unrank(const MemberKey& key, Member& member);
  /// The member that gets the next records; nullptr: no member can take them.
  const MemberKey* choose(bool returned) const;
  void hand(const MemberKey& key, Delivery delivery, const BatchHeader& header);
  void settle(Partition& partition, const OffsetRange& range);
  void share_out();
  void close_open_batch();
  void go_on();
  /// Makes the subscription read the next records to give, unless it will reach them soon by itself.
  void look_again(std::uint32_t handle);
  void seek(std::uint32_t handle);
  void give_back(std::uint32_t handle, const OffsetRange& range);
  void cut_off_lost(std::vector<GroupPosition>& known);
  void learn(const std::vector<GroupPosition>& known);
  void learn_from_first_members(const std::vector<QueueNote>& notes);
  void learn_late(const RangesByHandle& claimed, const std::vector<GroupPosition>& known);
  Partition* find(const GroupPosition& position, std::uint32_t& handle);
  template <class Event>
  void tell(const Event& event);
  void answer(const MemberKey& key);
  // queue_group_notes.cc
  bool sends_notes() const { return all_.context_.view.node_rows().size() > 1; }
  void changed(std::uint32_t handle);
  void renew_notes();
  void fill_note(std::uint32_t handle, const Partition& partition, QueueNote& note) const;
  void send_notes(bool has_ended);
  void inherit(const std::vector<QueueNote>& notes);

  QueueGroups& all_;
  const std::string name_, lineage_;
  const SteadyTime born_;
  std::set<std::uint32_t> unnoted_;  ///< the handles that have changed since their last notes
  std::map<MemberKey, Member> members_;
  const std::shared_ptr<std::size_t> size_ = std::make_shared<std::size_t>(0);  ///< the size of members_
  std::set<Rank> ranks_;
  std::vector<MemberKey> given_;  ///< members that got records in this step
  std::map<std::uint32_t, Partition> partitions_;
  std::map<PartitionId, std::uint32_t> handles_;
  std::optional<Open> open_;
  std::multimap<std::uint64_t, std::vector<GroupPosition>> known_;  ///< by member, before the subscription began
  /// A member that claims records and lost its connection. It may not
  /// know whether its last claim arrived. It says so when it comes back.
  struct Absent {
    SteadyTime since{0};
    RangesByHandle claimed;
  };
  std::map<std::uint64_t, Absent> absent_;
  std::unique_ptr<Subscription> subscription_;
  std::optional<Error> failed_;
  bool blocked_ = false, renews_ = false;
  bool superseded_ = false;  ///< leaders have moved, so the members go on in another group
};

}  // namespace sluice::broker
