// Cluster, when a node hangs or is cut off from the others. Such a node closes no connection, and tells of no new leader.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/core/cluster.h"

namespace sluice {

namespace {

constexpr Nanos kAskAnotherAfter = std::chrono::milliseconds(250);
constexpr Nanos kPingSourceEvery = std::chrono::seconds(1), kPongOfNodeWithin = std::chrono::milliseconds(500);

}  // namespace

void Cluster::judge_nodes(NodeId source) {
  if (group_leaders_.empty()) return;
  if (!std::exchange(pings_source_, true)) ping_source();
  if (group_leaders_.front() == NodeId()) return leave_node_without_controller(source);
  // A node that is only slow keeps its connection, because the other nodes still reach it.
  for (const ConnectionPtr& connection : connections())
    if (std::ranges::count(nodes_, connection->node()) == 0) leave_if_it_fails(connection);
}

/// A node fails if it is silent, or knows no controller.
void Cluster::leave_if_it_fails(const ConnectionPtr& connection) {
  connection->ask(
      native::FrameKind::layout, native::pb::Layout(), {}, runtime_.clock().steady() + kPongOfNodeWithin,
      [weak = std::weak_ptr(alive_), asked = std::weak_ptr(connection)](const Result<native::Frame>& answer) {
        const ConnectionPtr failing = asked.lock();
        native::pb::LayoutReply told;
        const bool fails =
            answer ? parse_header(*answer, told) && told.group_leaders_size() > 0 && told.group_leaders(0) == 0
                   : answer.error().code == ErrorCode::timed_out;
        if (fails && failing && !weak.expired())
          failing->give_up(make_error(ErrorCode::connection_lost,
                                      fmt::format("node {} is down, or cut off from the others", failing->node().value),
                                      true));
      });
}

void Cluster::shun(NodeId node) {
  if (links_.size() < 2) return;
  shunned_until_ = runtime_.clock().steady() + kPongOfNodeWithin;
  runtime_.clock().call_at(shunned_until_, [this, weak = std::weak_ptr(alive_)] {
    if (weak.expired()) return;
    tell_observers();
    serve_waiters();
  });
  ask_another_than(node);
}

void Cluster::ping_source() {
  runtime_.clock().call_after(kPingSourceEvery, [this, weak = std::weak_ptr(alive_)] {
    if (weak.expired()) return;
    ping_source();
    if (const ConnectionPtr source = layout_source_.lock(); source && source->ready())
      unless_it_answers(source, [this](Connection& silent) {
        silent.note_silence();
        ask_another_than(silent.node());
      });
  });
}

void Cluster::unless_it_answers(const ConnectionPtr& connection, UniqueFunction<void(Connection&)> then) {
  connection->ask(native::FrameKind::ping, native::pb::Ping(), {}, runtime_.clock().steady() + kPongOfNodeWithin,
                  [weak = std::weak_ptr(alive_), asked = std::weak_ptr(connection),
                   then = std::move(then)](const Result<native::Frame>& pong) mutable {
                    const ConnectionPtr silent = asked.lock();
                    if (!pong && pong.error().code == ErrorCode::timed_out && silent && !weak.expired()) then(*silent);
                  });
}

void Cluster::leave_node_without_controller(NodeId node) {
  if (std::exchange(asks_another_, true)) return;
  runtime_.clock().call_after(kAskAnotherAfter, [this, node, weak = std::weak_ptr(alive_)] {
    if (weak.expired()) return;
    asks_another_ = false;
    if (!group_leaders_.empty() && group_leaders_.front() == NodeId()) ask_another_than(node);
  });
}

void Cluster::ask_another_than(NodeId node) {
  avoided_ = node;
  for (std::size_t nth = 0; nth < links_.size(); ++nth)
    if (links_[nth]->node != node) dial(*links_[nth]);
  abandon_avoided_question();
  ask_layout();
}

void Cluster::abandon_avoided_question() {
  const ConnectionPtr source = layout_source_.lock();
  if (!asking_layout_ || !source || source->node() != avoided_ || connections().size() < 2) return;
  ++layout_round_;
  asking_layout_ = false;
}

}  // namespace sluice
