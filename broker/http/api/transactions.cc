// Open transactions, and their abort.
#include <fmt/format.h>

#include "broker/api/transaction_api.h"
#include "broker/core/console/phrases.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {
namespace {

using ToldTransaction = native::pb::TransactionDescription;

JsonText transaction_json(const ToldTransaction& one) {
  return JsonText::object({{"id", one.id()},
                           {"state", one.state()},
                           {"owner", one.owner()},
                           {"producer_id", one.producer_id()},
                           {"producer_epoch", one.producer_epoch()},
                           {"start_ms", JsonText::known(one.start_ms())},
                           {"age_ms", JsonText::known(one.age_ms())},
                           {"timeout_ms", one.timeout_ms()},
                           {"partition_count", one.partition_count()},
                           {"held_back", one.incomplete() ? JsonText() : JsonText(one.held_back())}});
}

JsonText held_partition_json(const ToldTransaction::Partition& one) {
  return JsonText::object({{"topic", one.topic()},
                           {"partition", one.partition()},
                           {"first_offset", JsonText::known(one.first_offset())},
                           {"held_back", one.unknown() ? JsonText() : JsonText(one.held_back())}});
}

void abort_as_planned(const ApiCallPtr& call, const PlanPtr& plan, const std::string& id) {
  plan->is_logged = true;
  plan->command = fmt::format("sluice transaction abort {}{}", id.starts_with('-') ? "-- " : "", shell_word(id));
  plan->depends_on(plan->command);
  plan->effects.emplace_back("The transaction's records and positions are discarded, and readers go on.");
  plan->effects.emplace_back(
      "Its writer is fenced. Flink counts an open transaction as written, so it may lose these records.");
  if (plan->goes_ahead(*call))
    call->broker.transactions().abort(call->caller, id,
                                      [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
}

}  // namespace

void get_transactions(const ApiCallPtr& call) {
  const ListPage page(call->given);
  if (call->refuses_arguments()) return;
  call->console.inspection().transactions(call->caller, page.find,
                                          [call, page](const native::pb::TransactionList& list) {
                                            JsonText items = JsonText::list();
                                            std::size_t listed = 0;
                                            for (const ToldTransaction& one : list.transactions())
                                              if (page.has(listed++)) items.add(transaction_json(one));
                                            call->reply(JsonText::object({{"items", items},
                                                                          {"total", listed},
                                                                          {"left_out", list.total() - listed},
                                                                          {"complete", !list.incomplete()}}));
                                          });
}

void get_transaction(const ApiCallPtr& call) {
  const std::string id = call->given.text("id");
  if (call->refuses_arguments() || call->lacks(Resource::transactional_id, Operation::describe, id)) return;
  call->console.inspection().transaction(call->caller, id, [call](const Result<ToldTransaction>& told) {
    if (call->refuses(told)) return;
    call->reply(transaction_json(*told).add("partitions", JsonText::list(told->partitions(), held_partition_json)));
  });
}

void post_transaction_abort(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id");
  const bool alters_cluster = call->rights().allows({Resource::cluster, Operation::alter}, kClusterName);
  if (call->refuses_arguments() || (!alters_cluster && call->lacks(Resource::transactional_id, Operation::write, id)))
    return;
  if (!call->rights().allows(kToDescribeTransactions, id)) return abort_as_planned(call, plan, id);
  call->console.inspection().transaction(call->caller, id, [call, plan](const Result<ToldTransaction>& told) {
    if (call->refuses(told)) return;
    if (told->state() != "open")
      return call->fail(
          {Errc::invalid_transaction_state, "the id has no open transaction; its state is " + told->state()},
          "sluice transaction list");
    // The plan does not hold for the writer's next transaction.
    plan->depends_on(fmt::format("{} {}", told->producer_epoch(), told->start_ms()));
    plan->effects = {fmt::format("The transaction of {} ends after {}, in {}.", told->owner(),
                                 phrase::duration(told->age_ms()),
                                 phrase::count(told->partition_count(), "partition"))};
    abort_as_planned(call, plan, told->id());
  });
}

}  // namespace sluice::broker
