// The entries that one connection still has to send: a range for each group, and no payloads. Pure.
//
// While the core probes a follower, it names all unacknowledged entries again with each heartbeat. The queue sends them
// once, unless the follower has refused some since. In place of a repetition it sends an append without entries behind
// them, which shows whether they have arrived. Groups take turns.
// Invariants: it has one range for each group, whatever the core sends. Owner: Link.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "broker/shard/peer_host.h"

namespace sluice::broker {

class EntryQueue {
 public:
  /// Takes an append that names its entries, or none.
  void add(RaftGroupId group, const RaftMessage& append);
  /// The follower has refused entries, so those that were sent may be needed again.
  void refused(RaftGroupId group);
  /// The append whose turn it is, without `from`, `to` and `prev_term`. It stays in the queue.
  std::optional<GroupMessage> next() const;
  /// The first entries of next() are on their way, as `append` has them. Returns false if the queue has gone on to
  /// another range since next(). They must not be sent then.
  bool sent(RaftGroupId group, const RaftMessage& append);
  /// Drops the range of next(), unless the queue has gone on to another one.
  void drop(RaftGroupId group, const RaftMessage& append);

 private:
  /// The entries in (first, sent] were sent, and those in (sent, wanted] wait.
  struct Range {
    Term term;
    LogIndex first, sent, wanted, commit;
    bool refused = false;
    bool due = false;  ///< it is in `turns_`
  };
  Range* take_turn(RaftGroupId group, const RaftMessage& append);

  std::map<RaftGroupId, Range> ranges_;
  std::deque<RaftGroupId> turns_;
};

}  // namespace sluice::broker
