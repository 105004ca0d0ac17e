#include "broker/service/balance/balance_codec.h"

#include "broker/service/balance/balance.pb.h"

namespace sluice::broker {

std::string encode_balance_report(const BalanceReport& report) {
  pb::BalanceAnswer answer;
  for (const auto& [id, node] : report.nodes) {
    pb::BalanceAnswer::Node& to = *answer.add_nodes();
    to.set_id(id.value);
    to.set_replica_bytes(node.replica_bytes);
    to.set_disk_bytes(node.disk_bytes);
    to.set_free_bytes(node.free_bytes);
    to.set_load(node.load);
  }
  for (const BalanceReport::Move& move : report.moves) {
    pb::BalanceAnswer::Move& to = *answer.add_moves();
    to.set_group(move.group.value);
    to.set_from(move.from.value);
    to.set_to(move.to.value);
    to.set_reason(static_cast<std::uint32_t>(move.reason));
    to.set_begun(move.begun);
    to.set_bytes(move.bytes);
    to.set_copied_bytes(move.copied_bytes);
    to.set_stuck(move.stuck);
    to.set_blocked_by(move.blocked_by);
  }
  for (const std::string& note : report.notes) answer.add_notes(note);
  answer.set_bytes_to_go(report.bytes_to_go);
  answer.set_ms_to_go(report.time_to_go.value_or(Millis(0)).count());
  answer.set_paused(report.paused);
  answer.set_balanced(report.balanced);
  return answer.SerializeAsString();
}

Result<BalanceReport> decode_balance_report(const std::string& bytes) {
  pb::BalanceAnswer answer;
  if (!answer.ParseFromString(bytes)) return fail(Errc::malformed, "the controller's list of moves can't be read");
  BalanceReport report;
  for (const auto& node : answer.nodes())
    report.nodes[NodeId(node.id())] = {node.replica_bytes(), node.disk_bytes(), node.free_bytes(), node.load()};
  for (const auto& move : answer.moves()) {
    const bool knows_reason = move.reason() <= static_cast<std::uint32_t>(MoveReason::bytes);
    report.moves.push_back({RaftGroupId(move.group()), NodeId(move.from()), NodeId(move.to()),
                            knows_reason ? static_cast<MoveReason>(move.reason()) : MoveReason::none, move.begun(),
                            move.bytes(), move.copied_bytes(), move.stuck(), move.blocked_by()});
  }
  report.notes.assign(answer.notes().begin(), answer.notes().end());
  report.bytes_to_go = answer.bytes_to_go();
  if (answer.ms_to_go() > 0) report.time_to_go = Millis(answer.ms_to_go());
  report.paused = answer.paused();
  report.balanced = answer.balanced();
  return report;
}

std::string encode_balance_state(const BalanceState& state) {
  pb::BalanceRow row;
  for (const NodeId node : state.members) row.add_members(node.value);
  row.set_changed_ms(state.changed_ms);
  row.set_reshaping(state.reshaping);
  row.set_evens_bytes(state.evens_bytes);
  std::string had_topics;
  for (const bool had : state.had_topics) had_topics += had ? '1' : '0';
  row.set_had_topics(had_topics);
  return row.SerializeAsString();
}

BalanceState decode_balance_state(const std::string& bytes) {
  pb::BalanceRow row;
  if (!row.ParseFromString(bytes)) return {};
  BalanceState state{{}, row.changed_ms(), row.reshaping(), row.evens_bytes()};
  for (const std::int32_t node : row.members()) state.members.emplace_back(node);
  std::ranges::sort(state.members);
  for (const char had : row.had_topics()) state.had_topics.push_back(had == '1');
  return state;
}

}  // namespace sluice::broker
