// The members of one of Kafka's share groups, which is a queue. Each member gets all partitions of its topics once they are
// attached, so nothing rebalances.
//
// Invariants: a member's epoch rises whenever its topics or partitions change. The group's row exists as long as the queue
// claims the name. Pure: the calls add the rows that have to be written. Owner: ShareGroups (broker/service/groups).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/groups/consumer_group.pb.h"
#include "broker/core/groups/group_host.h"
#include "broker/core/groups/group_members.h"

namespace sluice::broker {

struct ShareBeatReply : ConsumerBeatReply {
  std::vector<std::string> unattached;  ///< the member's topics that exist, and that the queue lacks
};

/// Errors: invalid_argument.
Result<void> check_share_beat(const ConsumerBeat& request);

class ShareGroup {
 public:
  using Rows = std::vector<MembersRow>;

  ShareGroup(std::string name, const GroupHost& host, const GroupLimits& limits)
      : name_(std::move(name)), host_(host), limits_(limits) {}

  /// These two take stored values. They return false if a value can't be read.
  bool load(std::string_view value) { return row_.ParseFromString(value); }
  bool load_member(std::string_view value);

  Term claimed_in() const { return Term(row_.claimed_in()); }
  void claim(Term controller, Rows& rows);
  /// The request has passed check_share_beat(). Errors: unknown_member, fenced_member_epoch, group_full.
  ShareBeatReply beat(const ConsumerBeat& request, Rows& rows);
  void remove_silent(Rows& rows);
  void remove_all(Rows& rows);

  std::size_t member_count() const { return members_.size(); }
  std::string state_name() const { return members_.empty() ? "Empty" : "Stable"; }
  ConsumerGroupDescription describe() const;

 private:
  struct Member {
    pb::ShareMemberRow row;
    SteadyTime heard{0};
    std::size_t bytes = 0;  ///< of its subscription
  };
  using Members = std::map<std::string, Member, std::less<>>;

  Result<void> admit(const ConsumerBeat& request) const;
  /// Returns whether the topics have changed.
  bool subscribe(Member& member, std::vector<std::string> topics);
  Members::iterator remove(Members::iterator member, Rows& rows);
  void next_epoch(Rows& rows);

  const std::string name_;
  const GroupHost& host_;
  const GroupLimits& limits_;
  pb::ShareGroupRow row_;
  Members members_;
  std::size_t bytes_ = 0;  ///< of all subscriptions
};

}  // namespace sluice::broker
