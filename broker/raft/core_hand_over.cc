// A leader hands its group over (rule 13). The core would send TimeoutNow at the successor's next acknowledgement of any
// entry. A successor that is still writing drops it, and nothing repeats it. So the leader stops submitting, and tells the
// core only when the successor has the whole log. That needs no write of the leader. Owner: RaftGroup.
#include <optional>
#include <string>

#include "broker/raft/core.h"

namespace sluice::broker {

Result<void> RaftGroup::Core::transfer_leadership(NodeId to, Millis now) {
  if (role() != RaftRole::leader) return fail(Errc::not_leader, "not the leader of the Raft group");
  if (hands_over()) return fail(Errc::busy, "leadership is being handed over already");
  std::optional<NodeId> best;
  for (const RaftServer& server : configurations_.latest()->configuration) {
    if (server.role != ServerRole::voter || server.id == self_ || (to != NodeId() && server.id != to)) continue;
    if (!best || acknowledged_by(server.id) > acknowledged_by(*best)) best = server.id;
  }
  if (!best)
    return fail(Errc::invalid_argument, "node " + std::to_string(to.value) + " is no other voter of the Raft group");
  hand_over_ = {*best, term(), now};
  continue_hand_over(now);
  return {};
}

void RaftGroup::Core::continue_hand_over(Millis now) {
  if (hand_over_.term != term() || role() != RaftRole::leader) return;
  const Millis waited = now - hand_over_.began;
  const LogIndex acknowledged = acknowledged_by(hand_over_.to).value_or(LogIndex());
  // A change of members is sent only when it is durable here. If the disk hangs, the successor takes over without it.
  if (acknowledged.next() == unwritten_change() && waited >= Millis(options_.election_timeout_ms)) {
    RaftMessage order;
    order.kind = RaftMessage::Kind::timeout_now;
    order.from = self_;
    order.to = hand_over_.to;
    order.term = term();
    order.last_log_index = acknowledged;
    order.last_log_term = term_at(acknowledged);
    hand_over_ = {};
    return send(std::move(order));
  }
  if (acknowledged != last_index()) {
    if (waited >= 2 * Millis(options_.election_timeout_ms)) hand_over_ = {};
    return;
  }
  // The writers of entries that are not applied here get an error, and may write twice. But the own disk may hang.
  if (applied_ < last_index() && waited < Millis(options_.heartbeat_ms)) return;
  raft_event transfer = event(RAFT_TRANSFER, now);
  transfer.transfer.server_id = static_cast<raft_id>(hand_over_.to.value);
  hand_over_ = {};
  step(transfer, {});  // after a refusal this node goes on leading
}

}  // namespace sluice::broker
