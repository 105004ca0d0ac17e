// DescribeTransactions and ListTransactions: transactional ids as tools see them. Both run on the thread of long
// requests, because a short request may have a very long answer.
#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "broker/api/transaction_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/describe_transactions.h"
#include "protocol/kafka/list_transactions.h"

namespace sluice::broker {
namespace {

/// In the order of TransactionState.
constexpr std::array<std::string_view, 6> kKafkaTransactionStates = {"Empty",        "Ongoing",        "PrepareCommit",
                                                                     "PrepareAbort", "CompleteCommit", "CompleteAbort"};

std::string_view kafka_name_of(TransactionState state) {
  return kKafkaTransactionStates.at(static_cast<std::size_t>(state));
}

/// Kafka has two more states, which no id has here.
bool is_kafka_transaction_state(std::string_view name) {
  return name == "Dead" || name == "PrepareEpochFence" || std::ranges::count(kKafkaTransactionStates, name) > 0;
}

TransactionFilter transaction_filter_of(const kafka::ListTransactionsRequest& request) {
  TransactionFilter filter{.producers = request.producer_id_filters,
                           .id_expression = std::string(request.transactional_id_pattern.value_or(""))};
  for (std::size_t nth = 0; nth < kKafkaTransactionStates.size(); ++nth)
    if (std::ranges::count(request.state_filters, kKafkaTransactionStates[nth]) > 0)
      filter.states.push_back(static_cast<TransactionState>(nth));
  if (request.duration_filter >= 0) filter.longer_than = Millis(request.duration_filter);
  return filter;
}

kafka::DescribedTransaction described_transaction(const TransactionDescription& transaction, const KafkaCall& call) {
  kafka::DescribedTransaction entry;
  entry.transactional_id = transaction.id;
  if (transaction.error) {
    entry.error_code = call.code(*transaction.error);
    return entry;
  }
  entry.transaction_state = kafka_name_of(transaction.state);
  entry.transaction_timeout_ms = static_cast<std::int32_t>(transaction.timeout.count());
  entry.transaction_start_time_ms = transaction.start_ms;
  entry.producer_id = transaction.producer.id;
  entry.producer_epoch = transaction.producer.epoch;
  std::map<std::string_view, std::vector<PartitionIndex>> topics;
  for (const TransactionPart& part : transaction.partitions) topics[part.topic].push_back(part.partition);
  for (auto& [name, partitions] : topics) entry.topics.push_back({std::string(name), std::move(partitions)});
  return entry;
}

}  // namespace

void handle_describe_transactions(CallPtr call) {
  if (call->offloaded()) return;
  const auto request = call->decode<kafka::DescribeTransactionsRequest>();
  if (!request) return;
  // A repeated id is described once, because each description may have thousands of partitions.
  std::vector<std::string> ids;
  for (std::set<std::string_view> seen; const std::string_view id : request->transactional_ids)
    if (seen.insert(id).second) ids.emplace_back(id);
  if (ids.empty()) return call->reply(kafka::DescribeTransactionsResponse());
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.describe(caller, std::move(ids),
                        [call = std::move(call)](const std::vector<TransactionDescription>& described) {
                          kafka::DescribeTransactionsResponse response;
                          for (const TransactionDescription& one : described)
                            response.transaction_states.push_back(described_transaction(one, *call));
                          call->reply(response);
                        });
}

void handle_list_transactions(CallPtr call) {
  if (call->offloaded()) return;
  const auto request = call->decode<kafka::ListTransactionsRequest>();
  if (!request) return;
  kafka::ListTransactionsResponse response;
  for (const std::string_view name : request->state_filters)
    if (!is_kafka_transaction_state(name)) response.unknown_state_filters.push_back(name);
  TransactionFilter filter = transaction_filter_of(*request);
  if (filter.states.empty() && !request->state_filters.empty()) return call->reply(response);
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.list(
      caller, std::move(filter),
      [call = std::move(call), response = std::move(response)](TransactionList list) mutable {
        if (list.error) response.error_code = call->code(*list.error);
        for (TransactionDescription& one : list.transactions)
          response.transaction_states.push_back({std::move(one.id), one.producer.id, kafka_name_of(one.state)});
        call->reply(response);
      });
}

}  // namespace sluice::broker
