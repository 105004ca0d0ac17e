// The part of Inspection for transactions. The gate gives what the coordinators know, as far as the caller may see it.
// The partitions add the records that each transaction holds back.
#include <algorithm>
#include <array>
#include <functional>
#include <span>
#include <tuple>

#include "broker/api/open_transactions.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/service/console/inspection.h"
#include "broker/service/records/log_figures.h"
#include "broker/service/shard_services.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostListedTransactions = 2'000, kMostListedIdBytes = 512U << 10;
constexpr std::size_t kMostDescribedPartitions = 2'000;
constexpr Millis kHoldsLimit{2'000};
/// In the order of TransactionState.
constexpr std::array kTransactionStateWords = {"empty", "open", "committing", "aborting", "committed", "aborted"};

/// The open records of a transaction in one partition.
struct Hold {
  bool is_known = true;
  Offset first_offset{-1};
  std::uint64_t records = 0;
};
using HoldQuestions = std::vector<Result<WantedLog>>;

Hold hold_in(const Result<WantedLog>& asked, const LogFigures& log) {
  if (log.error) return {log.error->code == Errc::unknown_topic};  // a deleted topic holds nothing back
  if (log.transaction_start.value < 0) return {};
  const Offset first = std::clamp(log.transaction_start, log.start, log.end);
  // Pending positions don't hide those of other groups.
  const std::int64_t records = is_groups_topic(asked->id.topic) ? 0 : log.end.value - first.value;
  return {true, first, static_cast<std::uint64_t>(records)};
}

HoldQuestions hold_questions(const ServiceContext& context, const std::vector<TransactionDescription>& transactions) {
  HoldQuestions questions;
  for (const TransactionDescription& one : transactions)
    for (const TransactionPart& part : one.partitions)
      questions.push_back(context.route({part.topic, {}}, part.partition).map([&](const PartitionRoute& to) {
        return WantedLog{to.group, to.id, one.producer.id};
      }));
  return questions;
}

void look_up_holds(ServiceContext& context, const HoldQuestions& questions,
                   UniqueFunction<void(const std::vector<Hold>&)> done) {
  ask_routed_figures(context, questions, {.limit = kHoldsLimit},
                     [questions, done = std::move(done)](const std::vector<LogFigures>& logs) mutable {
                       std::vector<Hold> holds;
                       holds.reserve(logs.size());
                       for (std::size_t nth = 0; nth < logs.size(); ++nth)
                         holds.push_back(hold_in(questions[nth], logs[nth]));
                       done(holds);
                     });
}

native::pb::TransactionDescription summary_of_transaction(const TransactionDescription& transaction,
                                                          std::span<const Hold> holds, WallTime now) {
  const bool is_unfinished = std::ranges::count(unfinished_transactions().states, transaction.state) > 0;
  native::pb::TransactionDescription told;
  told.set_id(transaction.id);
  told.set_state(kTransactionStateWords.at(static_cast<std::size_t>(transaction.state)));
  told.set_owner(transaction.owner);
  told.set_producer_id(transaction.producer.id.value);
  told.set_producer_epoch(transaction.producer.epoch);
  told.set_start_ms(transaction.start_ms);
  told.set_age_ms(is_unfinished ? age_ms_of(transaction, now) : -1);
  told.set_timeout_ms(static_cast<std::uint64_t>(transaction.timeout.count()));
  told.set_partition_count(static_cast<std::uint32_t>(holds.size()));
  for (const Hold& hold : holds) told.set_held_back(told.held_back() + hold.records);
  told.set_incomplete(!std::ranges::all_of(holds, &Hold::is_known));
  return told;
}

void add_largest_holds(const std::vector<TransactionPart>& parts, std::span<const Hold> holds,
                       native::pb::TransactionDescription& into) {
  std::vector<std::tuple<std::uint64_t, std::string_view, std::int32_t, std::size_t>> order;
  for (std::size_t nth = 0; nth < parts.size(); ++nth)
    order.emplace_back(~holds[nth].records, parts[nth].topic, parts[nth].partition.value, nth);
  std::ranges::sort(order);
  order.resize(std::min(order.size(), kMostDescribedPartitions));
  for (const auto& [rank, topic, partition, nth] : order) {
    auto& told = *into.add_partitions();
    told.set_topic(std::string(topic));
    told.set_partition(partition);
    told.set_first_offset(holds[nth].first_offset.value);
    told.set_held_back(holds[nth].records);
    told.set_unknown(!holds[nth].is_known);
  }
}

void keep_oldest(std::vector<TransactionDescription>& transactions) {
  std::ranges::sort(transactions, {}, [](const TransactionDescription& one) { return std::tie(one.start_ms, one.id); });
  std::size_t kept = 0;
  for (std::size_t bytes = 0;
       kept < std::min(transactions.size(), kMostListedTransactions) && bytes < kMostListedIdBytes; ++kept)
    bytes += transactions[kept].id.size();
  transactions.resize(kept);
}

TransactionApi& checked_transactions(ServiceContext& context) {
  return context.service<ShardServices>().gate().transactions();
}

}  // namespace

void Inspection::transactions(const CallerPtr& caller, std::string_view find,
                              UniqueFunction<void(native::pb::TransactionList)> done) {
  auto measure = [this, alive = std::weak_ptr(alive_), wanted = lower_cased(find),
                  done = std::move(done)](TransactionList list) mutable {
    if (alive.expired()) return;
    std::erase_if(list.transactions, [&](const TransactionDescription& one) {
      return lower_cased(one.id + '\n' + one.owner).find(wanted) == std::string::npos;
    });
    const std::size_t total = list.transactions.size();
    keep_oldest(list.transactions);
    const HoldQuestions questions = hold_questions(context_, list.transactions);
    auto answer = [alive, total, now = access_.now(), list = std::move(list),
                   done = std::move(done)](const std::vector<Hold>& holds) mutable {
      native::pb::TransactionList told;
      told.set_total(total);
      told.set_incomplete(list.error.has_value());
      for (std::span rest(holds); const TransactionDescription& one : list.transactions) {
        *told.add_transactions() = summary_of_transaction(one, rest.first(one.partitions.size()), now);
        rest = rest.subspan(one.partitions.size());
      }
      if (!alive.expired()) done(std::move(told));
    };
    look_up_holds(context_, questions, std::move(answer));
  };
  checked_transactions(context_).list(caller, unfinished_transactions(), std::move(measure));
}

void Inspection::transaction(const CallerPtr& caller, const std::string& id,
                             UniqueFunction<void(Result<native::pb::TransactionDescription>)> done) {
  auto measure = [this, alive = std::weak_ptr(alive_),
                  done = std::move(done)](const std::vector<TransactionDescription>& found) mutable {
    if (alive.expired()) return;
    if (found.front().error) return done(fail(*found.front().error));
    auto answer = [alive, now = access_.now(), one = found.front(),
                   done = std::move(done)](const std::vector<Hold>& holds) mutable {
      native::pb::TransactionDescription told = summary_of_transaction(one, holds, now);
      add_largest_holds(one.partitions, holds, told);
      if (!alive.expired()) done(std::move(told));
    };
    look_up_holds(context_, hold_questions(context_, found), std::move(answer));
  };
  checked_transactions(context_).describe(caller, {id}, std::move(measure));
}

}  // namespace sluice::broker
