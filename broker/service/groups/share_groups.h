// The queues whose names belong to one partition of `__consumer_offsets`: their claims of the names, and Kafka's members.
//
// Invariants: a name belongs to a queue or to a consumer group, never to both. A claim holds from the moment at which its
// write begins. The timer runs only while there are members. Owner: GroupCoordinator. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/groups/share_group.h"
#include "broker/service/groups/group_coordinator.h"

namespace sluice::broker {

class ShareGroups {
 public:
  /// `is_taken` tells whether a consumer group has a name.
  ShareGroups(GroupsOfShard& shard, GroupHost& host, const LatestRecords& records,
              UniqueFunction<bool(std::string_view)> is_taken);
  ~ShareGroups();
  ShareGroups(const ShareGroups&) = delete;
  ShareGroups& operator=(const ShareGroups&) = delete;

  /// The error of a consumer group's request, if a queue has the name.
  std::optional<Error> refusal(std::string_view name, Errc code = Errc::unknown_group) const;

  /// Errors: name_taken, and those of a write.
  void claim(const std::string& name, Term controller, UniqueFunction<void(Result<void>)> done);
  /// Drops the claim and the members. Errors: unknown_queue, not_leader (a later controller has claimed the name).
  void release(const std::string& name, Term controller, UniqueFunction<void(Result<void>)> done);

  void beat(const std::string& name, const ConsumerBeat& request, UniqueFunction<void(ShareBeatReply)> done);
  std::size_t member_count(std::string_view name) const;
  ConsumerGroupDescription describe(const std::string& name) const;
  std::vector<ListedGroup> list() const;

 private:
  Result<ShareGroup*> find_or_add(const std::string& name);
  /// To be called after whatever may have changed the members.
  void recount(std::size_t before, const ShareGroup& group);
  void remove_silent();

  GroupsOfShard& shard_;
  GroupHost& host_;
  const LatestRecords& records_;
  UniqueFunction<bool(std::string_view)> is_taken_;
  std::map<std::string, ShareGroup, std::less<>> groups_;
  std::size_t members_ = 0;
  Clock::TimerId timer_ = 0;
};

}  // namespace sluice::broker
