// The facts of a consumer group that only operators need: connections, history and missing topics. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/ids.h"

namespace sluice::broker {

/// The state of a member's connection to its coordinator. Nodes send each other these numbers.
enum class Contact : std::uint8_t {
  unknown,  ///< the coordinator is new, and has not heard the member yet
  open,
  silent,  ///< it is open, but the heartbeats are overdue
  ended,
  closed,  ///< a static member has said that its next process will come
};
std::string_view contact_name(Contact contact);
inline bool is_gone(Contact contact) { return contact == Contact::ended || contact == Contact::closed; }

/// A member has joined, or has left for one of these reasons. Nodes send each other these numbers.
enum class MemberChange : std::uint8_t {
  joined,
  left,
  closed,
  disconnected,
  timed_out,
  too_slow,
  replaced,
  removed,
  moved
};
std::string_view member_change_name(MemberChange change);
/// `left: its connection ended`
std::string_view member_change_text(MemberChange change);

struct MemberEvent {
  std::int64_t time_ms = 0;
  MemberChange change = MemberChange::joined;
  std::string member, host;  ///< `member` is the instance, or else the client's name, or else the id
  bool is_restart = false;   ///< a join that follows the end of another member
};

/// How often members came and went within the last kMinutes.
struct Turnover {
  static constexpr std::int64_t kMinutes = 15;
  std::uint32_t joins = 0, leaves = 0;
  std::uint32_t failures = 0;  ///< the leaves that neither the member nor an operator has asked for
  std::vector<std::int64_t> restarts_ms = {};
};

/// The producers whose open transactions hold positions of a group, with the time of one such commit.
using PendingCommits = std::map<ProducerId, std::int64_t>;

/// The records that were deleted before a group's commit passed them.
struct PassedLoss {
  std::uint64_t records = 0;
  std::string topic = {};  ///< of the latest ones
};

struct GroupFacts {
  bool muted = false;
  std::vector<std::string> missing_topics = {};  ///< members name them, but they don't exist
  Turnover turnover = {};
  std::vector<MemberEvent> history = {};  ///< the newest first
  bool self_assigned = false;             ///< consumers that are no members have committed within the last minute
  PendingCommits pending = {};            ///< only with the history
  PassedLoss loss = {};                   ///< it ends an hour after the latest records
  bool last_member_failed = false;        ///< it is stored, and means something only while the group has no members
};

}  // namespace sluice::broker
