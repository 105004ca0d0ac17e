// The requests of a group's members, and the answers to them, for Kafka's classic group protocol. Plain values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/core/groups/group_facts.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

/// Who asks. A static member also has an instance id, which its next process will have, too.
struct MemberName {
  std::string member;  ///< empty: it has no id yet
  std::optional<std::string> instance;
};

/// Tells whether a member's connection has ended. The default one watches nothing.
class ConnectionWatch {
 public:
  ConnectionWatch() = default;
  explicit ConnectionWatch(std::weak_ptr<const void> connection) : connection_(std::move(connection)) {}
  bool watches() const { return connection_.has_value(); }
  bool ended() const { return connection_ && connection_->expired(); }
  /// The state of a member on this connection, whose last heartbeat is `silence` ago.
  Contact contact(Nanos silence, Millis session) const {
    if (!watches()) return Contact::unknown;
    if (ended()) return Contact::ended;
    return silence > session / 2 && silence > Millis(10'000) ? Contact::silent : Contact::open;
  }

 private:
  std::optional<std::weak_ptr<const void>> connection_;
};

/// A way to assign partitions that a member supports, and the member's subscription for it. Only members read the
/// bytes.
struct GroupProtocol {
  std::string name, metadata;
  friend bool operator==(const GroupProtocol&, const GroupProtocol&) = default;
};

struct JoinRequest {
  MemberName name;
  std::string client_id, client_host;
  Millis session_timeout{0};
  Millis rebalance_timeout{0};
  std::string protocol_type;
  std::vector<GroupProtocol> protocols;  ///< the first is the member's favourite
  bool takes_id_first = false;           ///< it is told its id by an error, and joins again with it
  bool takes_skip = false;               ///< its answer can say that the leader need not assign
  ConnectionWatch connection = {};
};
struct JoinReply {
  struct Member {
    MemberName name;
    std::string metadata;
  };
  std::optional<Error> error;
  std::int32_t generation = -1;
  std::optional<std::string> protocol_type, protocol;
  std::string leader, member;
  bool skip_assignment = false;
  std::vector<Member> members;  ///< for the leader alone
};

struct SyncRequest {
  MemberName name;
  std::int32_t generation = -1;
  std::optional<std::string> protocol_type, protocol;
  std::vector<std::pair<std::string, std::string>> assignments;  ///< by member id; of the leader alone
};
struct SyncReply {
  std::optional<Error> error;
  std::optional<std::string> protocol_type, protocol;
  std::string assignment;
};

/// Epochs with a meaning in a heartbeat.
inline constexpr std::int32_t kJoins = 0, kLeaves = -1, kLeavesForAWhile = -2;

/// The heartbeat of a member whose partitions the broker assigns. A field without a value means: as before.
struct ConsumerBeat {
  MemberName name;
  std::int32_t epoch = 0;  ///< the member's; also kJoins, kLeaves and kLeavesForAWhile
  std::optional<std::string> rack;
  std::string client_id, client_host;
  Millis rebalance_timeout{-1};
  std::optional<std::vector<std::string>> topics;
  std::optional<std::string> expression, assignor;
  std::optional<std::vector<PartitionId>> owned;  ///< that the member still reads
  bool takes_over = false;                        ///< the last process of the instance need not have left
  ConnectionWatch connection = {};
  std::string user = {};  ///< the expression matches only topics that this user may describe; empty: all topics
  bool reconnects =
      true;  ///< at once, as Sluice's own clients do. Such a member is removed soon after its connection ends
};
struct ConsumerBeatReply {
  std::optional<Error> error;
  std::string member;
  std::int32_t epoch = 0;
  Millis interval{0};                                  ///< until the next heartbeat
  std::optional<std::vector<PartitionId>> assignment;  ///< nullopt: as before
  bool established = false;                            ///< the group has been there for a while
};

/// Partitions with the names of their topics.
struct NamedPartition {
  PartitionId id;
  std::string topic;
};
using NamedPartitions = std::vector<NamedPartition>;

struct ConsumerGroupDescription {
  struct Member {
    MemberName name;
    std::optional<std::string> rack;
    std::int32_t epoch = 0;
    std::string client_id, client_host;
    std::vector<std::string> topics;
    std::string expression;
    NamedPartitions assigned, target;
    bool classic = false;
    Contact contact = Contact::unknown;
  };
  std::optional<Error> error;
  std::string group;
  std::string state;  ///< Kafka's name for it
  std::int32_t epoch = 0, target_epoch = 0;
  std::string assignor;
  std::vector<Member> members;
  GroupFacts facts = {};
};

/// A group as tools see it.
struct GroupDescription {
  struct Member {
    MemberName name;
    std::string client_id, client_host;
    std::string metadata, assignment;
    bool awaited = false;  ///< a rebalance waits for this member
    Contact contact = Contact::unknown;
  };
  std::optional<Error> error;
  std::string group;
  std::string state;  ///< Kafka's name for it
  std::string protocol_type, protocol;
  std::vector<Member> members;
  GroupFacts facts = {};
};

}  // namespace sluice::broker
