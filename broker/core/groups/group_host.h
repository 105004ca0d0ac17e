// The limits of a consumer group, and the services that it gets from its coordinator. Both protocols share them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/auth_view.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/core/groups/group_facts.h"
#include "protocol/base/clock.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct GroupLimits {
  Millis least_session{6'000};
  Millis most_session{1'800'000};
  /// The first rebalance waits so long for more members after each one, and `most_initial_delay` in all.
  Millis initial_delay{200};
  Millis most_initial_delay{3'000};
  Millis consumer_session{45'000};  ///< of members whose partitions the broker assigns
  Millis reconnect{5'000};          ///< a member of Sluice's own protocol has this time after its connection ended
  Millis new_id_wait{1'000};  ///< a rebalance waits so long for a member that got an id and has not joined with it
  std::size_t most_members = 5'000;
  std::size_t most_row_bytes = 4U << 20;  ///< of the subscriptions of all members, and of their assignments
};

/// A change of a group's records; nullopt deletes one.
struct MembersRow {
  std::string key;
  std::optional<std::string> value;
};

/// The coordinator offers this to a group.
class GroupHost {
 public:
  virtual SteadyTime now() const = 0;
  virtual std::int64_t wall_ms() const = 0;
  /// A new id that begins with this text.
  virtual std::string new_member_id(std::string_view beginning) = 0;
  /// The time between two heartbeats of a member whose partitions the broker assigns.
  virtual Millis beat_interval() const = 0;
  /// The topics that there are.
  virtual const ClusterView& topics() const = 0;
  /// What users may do.
  virtual const AuthView& auth() const = 0;
  /// Makes rows durable: all or none. `done` is called when they are applied, never inside this call.
  virtual void write(std::string_view group, std::vector<MembersRow> rows, UniqueFunction<void(Result<void>)> done) = 0;
  /// Adds to the group's history.
  virtual void note(std::string_view group, MemberEvent event) = 0;

 protected:
  ~GroupHost() = default;
};

/// Notes the change of a member of either protocol.
template <class Member>
void note_member(GroupHost& host, std::string_view group, const Member& member, MemberChange change) {
  host.note(group,
            {host.wall_ms(), change, member.instance.value_or(member.client_id.empty() ? member.id : member.client_id),
             member.client_host});
}

}  // namespace sluice::broker
