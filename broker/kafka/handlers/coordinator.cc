// FindCoordinator: clients ask for a coordinator before they begin.
//
// A node coordinates the groups and transactional ids of the partitions that it leads.
#include "broker/api/group_api.h"
#include "broker/api/transaction_api.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/kafka/handlers.h"
#include "broker/kafka/leader_hints.h"
#include "protocol/kafka/find_coordinator.h"

namespace sluice::broker {

namespace {

enum KeyType : std::int8_t { kGroupKey = 0, kTransactionKey = 1 };
constexpr std::int16_t kFirstOfManyKeys = 4;
/// The first call makes the coordinators' topic. Kafka answers 'not available' at once, which every client logs.
constexpr Millis kMostWait{5'000};

void reply_with(KafkaCall& call, std::vector<kafka::Coordinator> found) {
  kafka::FindCoordinatorResponse response;
  if (call.version() >= kFirstOfManyKeys) {
    response.coordinators = std::move(found);
    return call.reply(response);
  }
  kafka::Coordinator& one = found.front();
  response.error_code = one.error_code;
  response.error_message = std::move(one.error_message);
  response.node_id = one.node_id;
  response.host = std::move(one.host);
  response.port = one.port;
  call.reply(response);
}

/// nullptr: the leader of the key's partition, or its address, is not known.
const NodeInfo* coordinator_node(const ClusterView& cluster, std::string_view topic_name, std::string_view key) {
  const TopicInfo* const topic = cluster.find(topic_name);
  const auto index = static_cast<std::size_t>(coordinator_partition(key).value);
  if (topic == nullptr || index >= topic->partitions.size()) return nullptr;
  const auto node = cluster.nodes().find(cluster.leadership(topic->partitions[index].group).leader);
  return node == cluster.nodes().end() ? nullptr : &node->second;
}

kafka::Coordinator coordinator_of(const KafkaCall& call, std::string_view topic, const std::string& key,
                                  const Result<void>& prepared) {
  kafka::Coordinator answer;
  answer.key = key;
  if (!prepared) {
    const Error& error = prepared.error();
    answer.error_code = error.code == Errc::invalid_group ? kafka::ErrorCode::invalid_group_id : call.code(error);
    answer.error_message = error.message;
  } else if (const NodeInfo* const node = coordinator_node(call.cluster(), topic, key)) {
    if (const auto sink = call.sink(); topic == kGroupsTopic && sink && sink->misses_coordinator(key, node->id)) {
      answer.error_code = kafka::ErrorCode::coordinator_not_available;
      answer.error_message = "the coordinator may have a new address; ask again";
      return answer;
    }
    answer.node_id = node->id;
    answer.host = node->kafka_host;
    answer.port = node->kafka_port;
  } else {
    answer.error_code = kafka::ErrorCode::coordinator_not_available;
    answer.error_message = "the node is starting";
  }
  return answer;
}

}  // namespace

void handle_find_coordinator(CallPtr call) {
  const auto request = call->decode<kafka::FindCoordinatorRequest>();
  if (!request || sends_elsewhere(*call)) return;
  std::vector<std::string> keys(request->coordinator_keys.begin(), request->coordinator_keys.end());
  if (call->version() < kFirstOfManyKeys) keys = {std::string(request->key)};
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  const std::string_view topic = request->key_type == kGroupKey ? kGroupsTopic : kTransactionsTopic;
  auto answer = [call = std::move(call), keys, topic](const std::vector<Result<void>>& results) {
    std::vector<kafka::Coordinator> found;
    for (std::size_t nth = 0; nth < keys.size(); ++nth)
      found.push_back(coordinator_of(*call, topic, keys[nth], results[nth]));
    reply_with(*call, std::move(found));
  };
  switch (request->key_type) {
    case kGroupKey: return broker.groups().find_coordinators(caller, std::move(keys), kMostWait, std::move(answer));
    case kTransactionKey:
      return broker.transactions().find_coordinators(caller, std::move(keys), kMostWait, std::move(answer));
    default: return answer(std::vector<Result<void>>(keys.size(), fail(Errc::invalid_argument, "unknown key type")));
  }
}

}  // namespace sluice::broker
