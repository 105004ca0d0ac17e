// AddPartitionsToTxn, AddOffsetsToTxn and EndTxn: a producer's requests to the coordinator of its transaction.
#include "broker/api/transaction_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/add_offsets_to_txn.h"
#include "protocol/kafka/add_partitions_to_txn.h"
#include "protocol/kafka/end_txn.h"

namespace sluice::broker {

void handle_add_partitions_to_txn(CallPtr call) {
  const auto request = call->decode<kafka::AddPartitionsToTxnRequest>();
  if (!request) return;
  kafka::AddPartitionsToTxnResponse response;
  std::vector<TransactionPart> parts;
  for (const kafka::AddPartitionsToTxnTopic& topic : request->topics) {
    kafka::AddPartitionsToTxnTopicResult& to = response.results_by_topic.emplace_back();
    to.name = topic.name;
    for (const PartitionIndex partition : topic.partitions) {
      to.results_by_partition.push_back({partition});
      parts.push_back({std::string(cut_topic_name(topic.name)), partition});
    }
  }
  if (parts.empty()) return call->reply(response);
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  TransactionWriter writer = transaction_writer_of(*request, *call);
  transactions.add_partitions(
      caller, std::move(writer), std::move(parts),
      [call = std::move(call), response = std::move(response)](const std::vector<Result<void>>& results) mutable {
        std::size_t next = 0;
        for (kafka::AddPartitionsToTxnTopicResult& topic : response.results_by_topic) {
          for (kafka::AddPartitionsToTxnPartitionResult& entry : topic.results_by_partition) {
            CHECK(next < results.size(), "one result a part");
            if (const Result<void>& added = results[next++]; !added)
              entry.partition_error_code = call->code(added.error());
          }
        }
        call->reply(response);
      });
}

void handle_add_offsets_to_txn(CallPtr call) {
  const auto request = call->decode<kafka::AddOffsetsToTxnRequest>();
  if (!request) return;
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  TransactionWriter writer = transaction_writer_of(*request, *call);
  transactions.add_positions(caller, std::move(writer), std::string(request->group_id),
                             [call = std::move(call)](const Result<void>& added) {
                               kafka::AddOffsetsToTxnResponse response;
                               if (!added) response.error_code = call->code(added.error());
                               call->reply(response);
                             });
}

void handle_end_txn(CallPtr call) {
  const auto request = call->decode<kafka::EndTxnRequest>();
  if (!request) return;
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  TransactionWriter writer = transaction_writer_of(*request, *call);
  const Decision decision = request->committed ? Decision::commit : Decision::abort;
  transactions.end(caller, std::move(writer), decision, [call = std::move(call)](const Result<ProducerIdentity>& next) {
    kafka::EndTxnResponse response;
    if (next) {
      response.producer_id = next->id;
      response.producer_epoch = next->epoch;
    } else {
      response.error_code = call->code(next.error());
    }
    call->reply(response);
  });
}

}  // namespace sluice::broker
