// DescribeProducers: the producers that partitions remember, and their open transactions.
#include "broker/kafka/handlers.h"
#include "protocol/kafka/describe_producers.h"

namespace sluice::broker {

void handle_describe_producers(CallPtr call) {
  const auto request = call->decode<kafka::DescribeProducersRequest>();
  if (!request) return;
  if (call->offloaded()) return;  // one partition may remember 100,000 producers
  kafka::DescribeProducersResponse response;
  std::vector<DescribePartitionPart> parts;
  for (const kafka::DescribeProducersTopic& topic : request->topics) {
    kafka::TopicProducers& to = response.topics.emplace_back();
    to.name = topic.name;
    for (const PartitionIndex partition : topic.partition_indexes) {
      to.partitions.emplace_back().partition_index = partition;
      parts.push_back({.topic = topic_named(topic.name), .partition = partition, .with_producers = true});
    }
  }
  if (parts.empty()) return call->reply(response);
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  const Millis wait = call->settings().alter_timeout;
  broker.describe_partitions(
      caller, std::move(parts), wait,
      [call = std::move(call), response = std::move(response)](std::vector<PartitionDescription> results) mutable {
        std::size_t next = 0;
        for (kafka::TopicProducers& topic : response.topics) {
          for (kafka::PartitionProducers& entry : topic.partitions) {
            CHECK(next < results.size(), "one result a part");
            const PartitionDescription& result = results[next++];
            if (result.error) {
              // Only this code makes an admin client look for the leader again.
              entry.error_code = result.error->code == Errc::not_leader ? kafka::ErrorCode::not_leader_or_follower
                                                                        : call->code(*result.error);
              entry.error_message = result.error->message;
              continue;
            }
            entry.active_producers.reserve(result.producers.size());
            for (const PartitionProducer& producer : result.producers)
              entry.active_producers.push_back({.producer_id = producer.id,
                                                .producer_epoch = producer.epoch,
                                                .last_sequence = producer.last_sequence,
                                                .last_timestamp = producer.last_write_ms,
                                                .current_txn_start_offset = producer.transaction_start.value});
          }
        }
        call->reply(response);
      });
}

}  // namespace sluice::broker
