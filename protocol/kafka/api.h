// The Kafka APIs that Sluice supports, one row each. Dispatch, header versions, the answer
// to ApiVersions, and the way a session treats a request all follow from the API's row.
// Invariants: the rows ascend by key. A range is advertised only if it is served, and every advertised
// (API, version) is covered by bytes that foreign code made (tests/protocol/kafka/foreign).
// Owner: protocol/kafka. Source of the numbers: the public message definitions of Apache Kafka.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "protocol/base/right.h"

// The columns:
//  - name: that of the ApiKey; the handler of row `fetch` is handle_fetch() (broker/kafka/handlers.h);
//  - key: the API's number in the protocol;
//  - messages: `Fetch` means FetchRequest and FetchResponse, in a header that messages.h includes;
//  - min, max: the versions that the messages can express;
//  - flexible: the first version with compact lengths, tagged fields and request header v2;
//  - effect, request, reply, errors: see Effect, RequestBody, ReplySize and ErrorFamily below;
//  - resource, operation: the first right that Kafka requires for the API.
// clang-format off
#define SLUICE_KAFKA_APIS(X) SLUICE_KAFKA_RECORD_APIS(X) SLUICE_KAFKA_OTHER_APIS(X)
#define SLUICE_KAFKA_RECORD_APIS(X) \
  /* name                        key  messages                   min max flexible effect, request, reply, errors,      resource, operation */     \
  X(produce,                       0, Produce,                     0, 13,  9,  appends, batches, small,   produce,     topic,   write)            \
  X(fetch,                         1, Fetch,                       4, 18, 12,  looks,   lists,   records, fetch,       topic,   read)
#define SLUICE_KAFKA_OTHER_APIS(X) \
  X(list_offsets,                  2, ListOffsets,                 0, 11,  6,  looks,   lists,   lists,   offsets,     topic,   describe)         \
  X(metadata,                      3, Metadata,                    0, 13,  9,  looks,   lists,   cluster, metadata,    topic,   describe)         \
  X(offset_commit,                 8, OffsetCommit,                2,  9,  8,  appends, lists,   lists,   group,       group,   read)             \
  X(offset_fetch,                  9, OffsetFetch,                 1,  9,  6,  looks,   lists,   lists,   group,       group,   describe)         \
  X(find_coordinator,             10, FindCoordinator,             0,  6,  3,  looks,   lists,   small,   coordinator, group,   describe)         \
  X(join_group,                   11, JoinGroup,                   0,  9,  6,  looks,   lists,   lists,   group,       group,   read)             \
  X(heartbeat,                    12, Heartbeat,                   0,  4,  4,  looks,   lists,   small,   group,       group,   read)             \
  X(leave_group,                  13, LeaveGroup,                  0,  5,  4,  looks,   lists,   small,   group,       group,   read)             \
  X(sync_group,                   14, SyncGroup,                   0,  5,  4,  looks,   lists,   lists,   group,       group,   read)             \
  X(describe_groups,              15, DescribeGroups,              0,  6,  5,  looks,   lists,   lists,   group,       group,   describe)         \
  X(list_groups,                  16, ListGroups,                  0,  5,  3,  looks,   lists,   lists,   group,       group,   describe)         \
  X(sasl_handshake,               17, SaslHandshake,               0,  1,  2,  looks,   lists,   lists,   other,       cluster, none)             \
  X(api_versions,                 18, ApiVersions,                 0,  4,  3,  looks,   lists,   small,   other,       cluster, none)             \
  X(create_topics,                19, CreateTopics,                2,  7,  5,  changes, lists,   lists,   controller,  topic,   create)           \
  X(delete_topics,                20, DeleteTopics,                1,  6,  4,  changes, lists,   lists,   controller,  topic,   remove)           \
  X(delete_records,               21, DeleteRecords,               0,  2,  2,  changes, lists,   lists,   offsets,     topic,   remove)           \
  X(init_producer_id,             22, InitProducerId,              0,  5,  2,  looks,   lists,   small,   producer_id, cluster, idempotent_write) \
  X(offset_for_leader_epoch,      23, OffsetForLeaderEpoch,        2,  4,  4,  looks,   lists,   lists,   offsets,     topic,   describe)         \
  X(add_partitions_to_txn,        24, AddPartitionsToTxn,          0,  3,  3,  changes, lists,   small,   transaction, transactional_id, write)   \
  X(add_offsets_to_txn,           25, AddOffsetsToTxn,             0,  4,  3,  changes, lists,   small,   transaction, transactional_id, write)   \
  X(end_txn,                      26, EndTxn,                      0,  5,  3,  changes, lists,   small,   transaction, transactional_id, write)   \
  X(txn_offset_commit,            28, TxnOffsetCommit,             0,  5,  3,  appends, lists,   lists,   group,       transactional_id, write)   \
  X(describe_acls,                29, DescribeAcls,                1,  3,  2,  looks,   lists,   lists,   other,       cluster, describe)         \
  X(create_acls,                  30, CreateAcls,                  1,  3,  2,  changes, lists,   lists,   other,       cluster, alter)            \
  X(delete_acls,                  31, DeleteAcls,                  1,  3,  2,  changes, lists,   lists,   other,       cluster, alter)            \
  X(describe_configs,             32, DescribeConfigs,             0,  4,  4,  looks,   lists,   lists,   other,       topic,   describe_configs) \
  X(alter_configs,                33, AlterConfigs,                0,  2,  2,  changes, lists,   lists,   controller,  topic,   alter_configs)    \
  X(describe_log_dirs,            35, DescribeLogDirs,             1,  4,  2,  looks,   lists,   lists,   other,       cluster, describe)         \
  X(sasl_authenticate,            36, SaslAuthenticate,            0,  2,  2,  changes, lists,   small,   other,       cluster, none)             \
  X(create_partitions,            37, CreatePartitions,            0,  3,  2,  changes, lists,   lists,   controller,  topic,   alter)            \
  X(delete_groups,                42, DeleteGroups,                0,  2,  2,  changes, lists,   small,   group,       group,   remove)           \
  X(elect_leaders,                43, ElectLeaders,                0,  2,  2,  looks,   lists,   lists,   other,       cluster, alter)            \
  X(incremental_alter_configs,    44, IncrementalAlterConfigs,     0,  1,  1,  changes, lists,   lists,   controller,  topic,   alter_configs)    \
  X(alter_partition_reassignments,45, AlterPartitionReassignments, 0,  0,  0,  looks,   lists,   lists,   other,       cluster, alter)            \
  X(list_partition_reassignments, 46, ListPartitionReassignments,  0,  0,  0,  looks,   lists,   lists,   other,       cluster, describe)         \
  X(offset_delete,                47, OffsetDelete,                0,  0,  1,  changes, lists,   small,   group,       group,   remove)           \
  X(describe_client_quotas,       48, DescribeClientQuotas,        0,  1,  1,  looks,   lists,   lists,   other,       cluster, describe_configs) \
  X(alter_client_quotas,          49, AlterClientQuotas,           0,  1,  1,  changes, lists,   lists,   other,       cluster, alter_configs)    \
  X(describe_user_scram_credentials,50, DescribeUserScramCredentials,0, 0, 0, looks,   lists,   lists,   other,       cluster, describe)         \
  X(alter_user_scram_credentials, 51, AlterUserScramCredentials,   0,  0,  0,  changes, lists,   lists,   other,       cluster, alter)            \
  X(describe_quorum,              55, DescribeQuorum,              0,  2,  0,  looks,   lists,   lists,   other,       cluster, describe)         \
  X(describe_cluster,             60, DescribeCluster,             0,  2,  0,  looks,   lists,   lists,   other,       cluster, none)             \
  X(describe_producers,           61, DescribeProducers,           0,  0,  0,  looks,   lists,   lists,   other,       topic,   read)             \
  X(describe_transactions,        65, DescribeTransactions,        0,  0,  0,  looks,   lists,   lists,   transaction, transactional_id, describe)\
  X(list_transactions,            66, ListTransactions,            0,  2,  0,  looks,   lists,   lists,   transaction, transactional_id, describe)\
  X(consumer_group_heartbeat,     68, ConsumerGroupHeartbeat,      0,  1,  0,  looks,   lists,   small,   group,       group,   read)             \
  X(consumer_group_describe,      69, ConsumerGroupDescribe,       0,  1,  0,  looks,   lists,   lists,   group,       group,   describe)         \
  X(list_config_resources,        74, ListConfigResources,         0,  1,  0,  looks,   lists,   lists,   other,       cluster, describe_configs) \
  X(describe_topic_partitions,    75, DescribeTopicPartitions,     0,  0,  0,  looks,   lists,   lists,   other,       topic,   describe)         \
  X(share_group_heartbeat,        76, ShareGroupHeartbeat,         1,  1,  0,  looks,   lists,   small,   share_group, group,   read)             \
  X(share_group_describe,         77, ShareGroupDescribe,          1,  1,  0,  looks,   lists,   lists,   share_group, group,   describe)         \
  X(share_fetch,                  78, ShareFetch,                  1,  2,  0,  changes, lists,   records, jobs,        group,   read)             \
  X(share_acknowledge,            79, ShareAcknowledge,            1,  2,  0,  changes, lists,   lists,   jobs,        group,   read)             \
  X(describe_share_group_offsets, 90, DescribeShareGroupOffsets,   0,  1,  0,  looks,   lists,   lists,   share_group, group,   describe)         \
  X(alter_share_group_offsets,    91, AlterShareGroupOffsets,      0,  0,  0,  changes, lists,   lists,   share_group, group,   read)             \
  X(delete_share_group_offsets,   92, DeleteShareGroupOffsets,     0,  0,  0,  changes, lists,   lists,   share_group, group,   remove)
// clang-format on

namespace sluice::kafka {

enum class ApiKey : std::int16_t {
#define SLUICE_ROW(name, key, ...) name = key,
  SLUICE_KAFKA_APIS(SLUICE_ROW)
#undef SLUICE_ROW
};

/// The effect of a request on later ones on its connection. The
/// protocol promises clients that requests take effect in order.
enum class Effect : std::uint8_t {
  looks,    ///< waits for the appends and changes before it
  appends,  ///< other appends may run at the same time
  changes,  ///< no later request starts until this one is answered
};
/// The content of a request, which decides how much memory it needs once it is decoded.
enum class RequestBody : std::uint8_t {
  batches,  ///< of records, which stay in the frame
  lists,    ///< of names and numbers, which grow when decoded
};
/// Whether a request needs memory for its reply before it starts.
enum class ReplySize : std::uint8_t {
  small,    ///< no
  lists,    ///< yes
  cluster,  ///< yes, for each partition of the cluster
  records,  ///< no: it asks for memory each time that it reads
};
/// Groups of APIs whose clients treat errors in the same way.
enum class ErrorFamily : std::uint8_t {
  produce,
  fetch,
  offsets,  ///< requests to a partition's leader
  metadata,
  coordinator,  ///< look-ups of a coordinator
  group,        ///< requests to a group's coordinator
  share_group,  ///< requests to a share group's coordinator
  jobs,         ///< the partitions in requests of a share session
  transaction,  ///< requests to a transaction's coordinator
  producer_id,
  controller,  ///< changes of topics and settings
  other,
};

struct ApiInfo {
  ApiKey key;
  std::int16_t min;
  std::int16_t max;
  std::int16_t first_flexible;
  std::string_view name;
  Effect effect;
  RequestBody request;
  ReplySize reply;
  ErrorFamily errors;
  Resource resource;
  Operation operation;

  constexpr bool supports(std::int16_t version) const { return version >= min && version <= max; }
  constexpr bool flexible(std::int16_t version) const { return version >= first_flexible; }
};

inline constexpr std::array kApis = {
#define SLUICE_ROW(name, key, messages, min, max, flexible, effect, request, reply, errors, resource, operation) \
  ApiInfo{ApiKey::name,                                                                                          \
          min,                                                                                                   \
          max,                                                                                                   \
          flexible,                                                                                              \
          #messages,                                                                                             \
          Effect::effect,                                                                                        \
          RequestBody::request,                                                                                  \
          ReplySize::reply,                                                                                      \
          ErrorFamily::errors,                                                                                   \
          Resource::resource,                                                                                    \
          Operation::operation},
    SLUICE_KAFKA_APIS(SLUICE_ROW)
#undef SLUICE_ROW
};

/// Produce below version 3 has message formats that Sluice does not store. Each
/// partition of such a request gets the error `unsupported_version`. These versions
/// are advertised anyway: without them librdkafka before 2.11.1 turns compression off.
inline constexpr std::int16_t kFirstServedProduceVersion = 3;
/// From this version on, Produce names topics by their ids.
inline constexpr std::int16_t kFirstProduceWithTopicIds = 13;

/// Whether a request follows version 2 of the protocol of transactions (KIP-890).
constexpr bool has_transactions_v2(ApiKey api, std::int16_t version) {
  if (api == ApiKey::produce) return version >= 12;
  return (api == ApiKey::end_txn || api == ApiKey::txn_offset_commit) && version >= 5;
}

namespace detail {
constexpr bool ascends_by_key() {
  for (std::size_t i = 1; i < kApis.size(); ++i) {
    if (kApis[i - 1].key >= kApis[i].key) return false;
  }
  return true;
}
}  // namespace detail
static_assert(detail::ascends_by_key());

/// The API with that key, or nullptr if Sluice does not know its messages.
constexpr const ApiInfo* find_api(ApiKey key) {
  for (const ApiInfo& api : kApis) {
    if (api.key == key) return &api;
  }
  return nullptr;
}
/// Like find_api, for a key that is certainly in the table.
constexpr const ApiInfo& api_info(ApiKey key) { return *find_api(key); }

}  // namespace sluice::kafka
