#include "broker/service/balance/balance_loop.h"

#include <algorithm>
#include <utility>

#include "broker/core/balance/balance_state_key.h"
#include "broker/service/balance/balance_codec.h"
#include "broker/service/balance/balance_service.h"
#include "broker/service/cluster/peers.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// The greatest age of reports during a move, after a change, and for an operator.
constexpr Millis kFreshReports{500};
/// An operator waits for so long for a node that hangs.
constexpr Millis kReportsWithin{300};
constexpr std::size_t kMostBalanceAskers = 1'024;

}  // namespace

BalanceLoop::BalanceLoop(ServiceContext& context, Term term)
    : context_(context),
      term_(term),
      watch_(context.view, context.options.node, context.options.balance, context.clock.steady()) {
  if (const TableRow* const row = state_row()) watch_.inherit(decode_balance_state(row->value));
}

void BalanceLoop::step() {
  const SteadyTime now = context_.clock.steady();
  if (const bool changed = watch_.look(now); std::exchange(rows_changed_, false) || changed) {
    is_outdated_ = true;
    for (auto& [node, polled] : polled_) polled.is_old = true;
  }
  poll_nodes(now);
  if (is_outdated_) plan();
  if (!askers_.empty() && (!awaits_answers(now) || now - askers_.front().since >= kReportsWithin)) answer_askers();
}

// ---- Reports ----

void BalanceLoop::poll_nodes(SteadyTime now) {
  const BalanceOptions& options = context_.options.balance;
  Millis every = std::min(options.report_every, std::max(options.calm, kFreshReports));
  if (watch_.sees_silence(now)) every = std::min(every, options.replace_after / 4);
  if (watch_.sees_moves()) every = std::min({every, kFreshReports, options.stuck_after / 4});
  every = std::max(every, Millis(50));
  std::erase_if(polled_,
                [this](const auto& one) { return !one.second.is_open && !context_.view.nodes().contains(one.first); });
  for (const auto& [node, row] : context_.view.nodes()) {
    Polled& polled = polled_[node];
    if (polled.is_open) continue;
    // All nodes are asked in the same step, so that their answers cause one plan.
    const Millis period = polled.is_old ? std::min(every, kFreshReports) : every;
    const bool is_due =
        !polled.at || now / period != *polled.at / period ||
        (!askers_.empty() && askers_.front().since - *polled.at > (polled.is_old ? Millis(0) : kFreshReports));
    if (!is_due) continue;
    polled = {now, true, false};
    poll(node);
  }
}

void BalanceLoop::poll(NodeId node) {
  auto take = [this, node, alive = std::weak_ptr(alive_)](const Result<SharedBytes>& bytes) {
    if (alive.expired()) return;
    const SteadyTime now = context_.clock.steady();
    pb::Answer answer;
    pb::NodeUsage usage;
    if (bytes && answer.ParseFromString(as_text(*bytes)) && answer.error().empty() &&
        usage.ParseFromString(answer.body()))
      watch_.take_report(node, std::move(usage), now);
    else
      polled_[node].is_old = true;
    polled_[node].is_open = false;
    is_outdated_ = true;
    if (!askers_.empty() && !awaits_answers(now)) context_.service<BalanceService>().wake();
  };
  pb::Question question;
  question.set_usage(true);
  const SharedBytes bytes = SharedBytes::copy_of(as_bytes(question.SerializeAsString()));
  if (node == context_.options.node) return context_.service<QuestionHandlers>().answer(bytes, std::move(take));
  context_.nodes->ask(node, kControllerGroup, bytes, std::move(take));
}

bool BalanceLoop::awaits_answers(SteadyTime now) const {
  return std::ranges::any_of(
      polled_, [now](const auto& one) { return one.second.is_open && now - *one.second.at < kReportsWithin; });
}

// ---- Plans ----

const TableRow* BalanceLoop::state_row() const {
  return context_.shard->replica(kControllerGroup)->table(kClusterTable)->find(kBalanceStateKey);
}

ClusterFacts BalanceLoop::facts() {
  const TableRow* const state = state_row();
  ClusterFacts known =
      watch_.facts(context_.clock.steady(), state != nullptr ? decode_balance_state(state->value) : BalanceState());
  known.now = context_.cluster_time();
  return known;
}

void BalanceLoop::plan() {
  const ClusterFacts known = facts();
  ClusterPlan next = plan_cluster(known);
  is_outdated_ = (next.waits_a_moment && !next.report.balanced) || known.awaits_reports;
  // The rows of a write under way are not in the view yet.
  next.report.balanced &= !writes_;
  if (!writes_ && (!next.rows.empty() || next.state != known.state)) write(next);
  report_ = std::move(next.report);
}

void BalanceLoop::write(const ClusterPlan& plan) {
  const TableRow* const state = state_row();
  WriteTableCommand command{std::string(kClusterTable), {}};
  if (std::string value = encode_balance_state(plan.state); state == nullptr || state->value != value)
    command.writes.push_back({std::string(kBalanceStateKey), std::move(value), state != nullptr ? state->revision : 0});
  std::map<RaftGroupId, GroupRow> moved;
  for (const auto& [group, row] : plan.rows) {
    command.writes.push_back({group_row_key(group), encode_group_row(row), row.revision});
    const GroupRow* const before = context_.view.group_row(group);
    if (before != nullptr && before->members != row.members && row.from != NodeId() && row.to != NodeId())
      moved.emplace(group, row);
  }
  writes_ = true;
  context_.shard->replica(kControllerGroup)
      ->submit(std::move(command), [this, alive = std::weak_ptr(alive_), moved = std::move(moved),
                                    given_up = plan.given_up](const Result<std::uint64_t>& written) {
        if (alive.expired()) return;
        writes_ = false;
        is_outdated_ = true;
        if (!written) return;
        for (const NodeId node : given_up) {
          log_warn("a move to node {} makes no progress, and gets another target", node.value);
          watch_.shun(node, context_.clock.steady());
        }
        for (const auto& [group, row] : moved)
          log_info("group {} moves from node {} to node {}", group.value, row.from.value, row.to.value);
      });
}

// ---- Operators ----

void BalanceLoop::ask(const pb::BalanceQuestion& question, QuestionHandlers::Reply reply) {
  if (askers_.size() >= kMostBalanceAskers)
    return reply(refusing_answer({Errc::busy, "many questions wait for the balancer; retry"}));
  askers_.push_back({NodeId(question.check_removal()), context_.clock.steady(), std::move(reply)});
}

void BalanceLoop::answer_askers() {
  BalanceReport report = report_;
  watch_.complete(report, context_.clock.steady());
  const std::string body = encode_balance_report(report);
  for (Asker& asker : std::exchange(askers_, {})) {
    pb::Answer answer;
    if (asker.removes == NodeId())
      answer.set_body(body);
    else if (const auto placed = check_removal(facts(), asker.removes); !placed)
      set_error(answer, placed.error());
    asker.reply(std::move(answer));
  }
}

void BalanceLoop::end() {
  for (Asker& asker : std::exchange(askers_, {}))
    asker.reply(refusing_answer({Errc::not_ready, "the controller has changed; retry"}));
}

}  // namespace sluice::broker
