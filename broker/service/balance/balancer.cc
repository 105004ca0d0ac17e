#include "broker/service/balance/balancer.h"

#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/service/balance/balance.pb.h"
#include "broker/service/balance/balance_codec.h"
#include "broker/service/cluster/members.h"
#include "broker/service/cluster/on_shard.h"

namespace sluice::broker {
namespace {

constexpr Millis kBalanceChangeWithin{30'000};

bool has_balancer(const ServiceContext& context) { return context.view.level() >= kLevelOfGroupRows; }

void ask_balancer(ServiceContext& context, const pb::BalanceQuestion& asked, QuestionHandlers::Reply done) {
  pb::Question question;
  question.set_balance(asked.SerializeAsString());
  ask_any_leader(context, kControllerGroup, std::move(question), std::move(done));
}

/// On the controller's shard, whose view has caught up.
void remove_if_placed(ServiceContext& context, NodeId node, RowAttributes author, Members::Done done) {
  const auto changed = remove_node(context.view.node_rows(), node, context.view.down());
  if (!has_balancer(context) || !changed || changed->empty())
    return context.service<Members>().remove(node, author, std::move(done));
  pb::BalanceQuestion question;
  question.set_check_removal(node.value);
  ask_balancer(context, question,
               [&context, node, author = std::move(author), done = std::move(done)](const pb::Answer& answer) mutable {
                 if (auto error = error_of(answer)) return done(fail(std::move(*error)));
                 context.service<Members>().remove(node, author, std::move(done));
               });
}

Result<std::vector<TableWrite>> pause_writes(const ServiceContext& context, const TableState& table, bool paused,
                                             const RowAttributes& author) {
  if (context.nodes == nullptr)
    return fail(Errc::invalid_argument, "a single node has nothing to balance; `sluice cluster invite` adds nodes");
  if (!has_balancer(context))
    return fail(
        Errc::invalid_argument,
        "the cluster balances only from level 2 on; upgrade all nodes, and run `sluice cluster upgrade --finish`");
  if (paused == (table.find(kBalancePausedKey) != nullptr)) return std::vector<TableWrite>();
  TableWrite write{std::string(kBalancePausedKey), {}, {}, author};
  if (paused) write.value = encode_number_row(context.cluster_time().count());
  return std::vector{std::move(write)};
}

}  // namespace

void ask_balance(ServiceContext& context, UniqueFunction<void(Result<BalanceReport>)> done) {
  if (!has_balancer(context))
    return context.defer([done = std::move(done)]() mutable {
      BalanceReport report;
      report.balanced = true;
      done(std::move(report));
    });
  pb::BalanceQuestion question;
  question.set_report(true);
  ask_balancer(context, question, [done = std::move(done)](const pb::Answer& answer) mutable {
    if (auto error = error_of(answer)) return done(fail(std::move(*error)));
    done(decode_balance_report(answer.body()));
  });
}

void pause_balance(ServiceContext& context, bool paused, RowAttributes author,
                   UniqueFunction<void(Result<void>)> done) {
  on_shard_of(
      context, kControllerGroup, kBalanceChangeWithin, std::move(done),
      [paused, author = std::move(author)](ServiceContext& there, Members::Done changed) {
        there.service<TableClient>().update(
            kClusterTable,
            [&there, paused, author](const TableState& table) { return pause_writes(there, table, paused, author); },
            [changed = std::move(changed)](const Result<std::uint64_t>& written) mutable {
              changed(written.map([](std::uint64_t) {}));
            });
      });
}

void remove_member(ServiceContext& context, NodeId node, RowAttributes author,
                   UniqueFunction<void(Result<void>)> done) {
  on_shard_of(context, kControllerGroup, kBalanceChangeWithin, std::move(done),
              [node, author = std::move(author)](ServiceContext& there, Members::Done changed) {
                there.service<Leaders>().catch_up(
                    [&there, node, author, changed = std::move(changed)](const Result<void>& newest) mutable {
                      newest ? remove_if_placed(there, node, author, std::move(changed)) : changed(newest);
                    });
              });
}

}  // namespace sluice::broker
