// FindCoordinator: clients ask for a coordinator before they begin.
//
// A node coordinates the groups of the partitions that it leads. There are no transactions yet. A transactional producer
// can do nothing without a coordinator. So it gets an error that its client takes as final: nobody may use a transactional
// id here.
#include "broker/api/group_api.h"
#include "broker/core/coordinator_topics.h"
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

/// nullptr: the leader of the group's partition, or its address, is not known.
const NodeInfo* coordinator_node(const ClusterView& cluster, std::string_view group) {
  const TopicInfo* const topic = cluster.find(kGroupsTopic);
  const auto index = static_cast<std::size_t>(coordinator_partition(group).value);
  if (topic == nullptr || index >= topic->partitions.size()) return nullptr;
  const auto node = cluster.nodes().find(cluster.leadership(topic->partitions[index].group).leader);
  return node == cluster.nodes().end() ? nullptr : &node->second;
}

}  // namespace

void handle_find_coordinator(CallPtr call) {
  const auto request = call->decode<kafka::FindCoordinatorRequest>();
  if (!request || sends_elsewhere(*call)) return;
  std::vector<std::string> keys(request->coordinator_keys.begin(), request->coordinator_keys.end());
  if (call->version() < kFirstOfManyKeys) keys = {std::string(request->key)};
  if (request->key_type != kGroupKey) {
    const bool transaction = request->key_type == kTransactionKey;
    std::vector<kafka::Coordinator> refused;
    for (const std::string& key : keys) {
      kafka::Coordinator& answer = refused.emplace_back();
      answer.key = key;
      answer.error_code =
          transaction ? kafka::ErrorCode::transactional_id_authorization_failed : kafka::ErrorCode::invalid_request;
      answer.error_message = transaction ? "transactions are not supported by this broker" : "unknown key type";
    }
    return reply_with(*call, std::move(refused));
  }
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.find_coordinators(
      caller, keys, kMostWait, [call = std::move(call), keys](const std::vector<Result<void>>& results) {
        std::vector<kafka::Coordinator> found;
        for (std::size_t nth = 0; nth < keys.size(); ++nth) {
          kafka::Coordinator& answer = found.emplace_back();
          answer.key = keys[nth];
          const NodeInfo* const node = coordinator_node(call->cluster(), keys[nth]);
          if (!results[nth]) {
            answer.error_code = results[nth].error().code == Errc::invalid_group ? kafka::ErrorCode::invalid_group_id
                                                                                 : call->code(results[nth].error());
            answer.error_message = results[nth].error().message;
          } else if (node == nullptr) {
            answer.error_code = kafka::ErrorCode::coordinator_not_available;
            answer.error_message = "the node is starting";
          } else {
            answer.node_id = node->id;
            answer.host = node->kafka_host;
            answer.port = node->kafka_port;
          }
        }
        reply_with(*call, std::move(found));
      });
}

}  // namespace sluice::broker
