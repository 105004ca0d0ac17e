// The records that one transaction has consumed, as a range for each partition.
//
// A range has a pin: an Inbox::Held at its first record. To the member it looks like a batch that the application still
// has. So the partition goes to no other member, and a seek or the loss of the partition makes the pin stale.
//
// Invariants:
// - A transaction with a stale pin does not ask to commit.
// - After committed(), no record of a range is polled again. After give_back(), all of them are.
//
// Thread safety: one thread at a time. Owner: Transaction::Impl.
#pragma once

#include <map>

#include "client/core/subscriber/consumer_group_member.h"
#include "client/core/subscriber/poller.h"

namespace sluice {

class ConsumedPositions {
 public:
  using MemberPtr = std::shared_ptr<ConsumerGroupMember>;
  struct Range {
    MemberPtr member;
    Inbox::Held pin;
    std::int64_t to = 0;  ///< the position to commit
    std::size_t records = 0;
  };

  explicit ConsumedPositions(const Core& core) : core_(core) {}
  ~ConsumedPositions() { give_back(); }

  /// Adds the first `count` records. Errors: invalid_argument, aborted (they come again, or went to another member).
  Result<void> add(Poller::Held& held, std::size_t count);
  const std::list<Range>& ranges() const { return ranges_; }
  const std::vector<MemberPtr>& members() const { return members_; }
  /// Whether another member waits for one of the partitions.
  bool is_awaited() const;
  /// On the loop's thread: returns the GROUP_COMMIT for one of members(). Errors: as for add().
  Result<std::shared_ptr<native::pb::GroupCommit>> commit_of(const ConsumerGroupMember& member) const;

  // Each of these ends all ranges:
  void committed() { release(true); }
  void give_back() { release(false); }
  /// On the loop's thread: nobody knows the outcome, so the members have to ask their groups for the positions.
  void doubt(const Error& why);

 private:
  Range& range_for(const MemberPtr& member, const Inbox::Slice& slice) REQUIRES(&Inbox::mutex);
  void release(bool has_committed);

  const Core& core_;
  std::list<Range> ranges_;
  std::map<const Inbox::Part*, Range*> by_part_;
  std::vector<MemberPtr> members_;
};

}  // namespace sluice
