// The Kafka error for each Errc, by API and version. Each choice
// was checked against the clients' reactions to the code.
#include "protocol/kafka/error_codes.h"

namespace sluice::kafka {
namespace {

using Family = ErrorFamily;

/// The error family of an API. An unknown API gets a refusal that its client can read.
Family family(ApiKey api) {
  const ApiInfo* const known = find_api(api);
  return known ? known->errors : Family::other;
}

/// The request came to the wrong node: the client must look up the leader and go there.
ErrorCode elsewhere(Family f) {
  switch (f) {
    case Family::produce:
    case Family::fetch:
    case Family::jobs:
    case Family::offsets: return ErrorCode::not_leader_or_follower;
    case Family::metadata: return ErrorCode::leader_not_available;
    case Family::coordinator: return ErrorCode::coordinator_not_available;
    case Family::transaction:
    case Family::share_group:
    case Family::group: return ErrorCode::not_coordinator;
    // Any node hands out producer ids. With 15 and 16 Java looks up a transaction
    // coordinator, which a producer that is only idempotent does not have.
    case Family::producer_id: return ErrorCode::coordinator_load_in_progress;
    case Family::controller: return ErrorCode::not_controller;
    case Family::other: return ErrorCode::request_timed_out;
  }
  return ErrorCode::unknown_server_error;
}

/// The request came to the right node too early. Code 78 says so, and the client
/// keeps its position. Clients before KIP-207 do not know 78. They get 6 for a
/// fetch, since Java's consumer does not expect 5 there, and 5 for ListOffsets.
ErrorCode later(ApiKey api, std::int16_t version) {
  switch (family(api)) {
    case Family::produce: return ErrorCode::leader_not_available;
    case Family::fetch: return version >= 10 ? ErrorCode::offset_not_available : ErrorCode::not_leader_or_follower;
    case Family::offsets:
      if (api == ApiKey::list_offsets && version >= 5) return ErrorCode::offset_not_available;
      return ErrorCode::leader_not_available;
    default: return elsewhere(family(api));
  }
}

/// A limit is reached, and the same request may succeed later. Only clients with
/// KIP-599 get 89: librdkafka takes it as permanent on Produce and drops the records.
ErrorCode under_pressure(ApiKey api, std::int16_t version) {
  const bool knows_quota = (api == ApiKey::create_topics && version >= 6) ||
                           (api == ApiKey::delete_topics && version >= 5) ||
                           (api == ApiKey::create_partitions && version >= 3);
  if (knows_quota) return ErrorCode::throttling_quota_exceeded;
  switch (family(api)) {
    case Family::producer_id:
    case Family::coordinator:
    case Family::metadata: return elsewhere(family(api));
    default: return ErrorCode::request_timed_out;
  }
}

/// There is no answer, and the outcome may be unknown. Producers retry on 7 with the same sequence.
ErrorCode no_answer(ApiKey api) {
  switch (family(api)) {
    case Family::offsets:
    case Family::metadata:
    case Family::coordinator:
    case Family::producer_id: return elsewhere(family(api));
    default: return ErrorCode::request_timed_out;
  }
}

/// Whether requests of this version have a leader epoch, by which the
/// broker can fence them. Older clients refresh their metadata on 6.
bool carries_epoch(ApiKey api, std::int16_t version) {
  return (api == ApiKey::fetch && version >= 9) || (api == ApiKey::list_offsets && version >= 4) ||
         api == ApiKey::offset_for_leader_epoch;
}

bool carries_topic_id(ApiKey api, std::int16_t version) {
  return (api == ApiKey::fetch && version >= 13) || (api == ApiKey::metadata && version >= 10) ||
         (api == ApiKey::delete_topics && version >= 6) ||
         (api == ApiKey::produce && version >= kFirstProduceWithTopicIds);
}

/// With 56 readers and writers refresh their metadata and look for another
/// replica. Clients before KIP-112 do not know 56, and do this on 6.
ErrorCode storage_error(ApiKey api, std::int16_t version) {
  const bool older = (api == ApiKey::fetch && version <= 5) || (api == ApiKey::produce && version <= 3);
  return older ? ErrorCode::not_leader_or_follower : ErrorCode::kafka_storage_error;
}

bool is_config_api(ApiKey api) {
  return api == ApiKey::describe_configs || api == ApiKey::alter_configs || api == ApiKey::incremental_alter_configs;
}

/// The Java consumer throws IllegalStateException for a fetch error that it does not
/// expect. So a fetch gets only the codes that it knows (1, 3, 6, 56, 74, 75, 78, 100, -1).
ErrorCode fetch_error(Errc code, std::int16_t version) {
  switch (code) {
    // Stored data is damaged. With 56 clients refresh their metadata
    // and find another replica; 2 would stop a Java consumer.
    case Errc::malformed:
    case Errc::corrupt:
    case Errc::io_error: return storage_error(ApiKey::fetch, version);
    case Errc::offset_out_of_range: return ErrorCode::offset_out_of_range;
    case Errc::unknown_topic: return ErrorCode::unknown_topic_or_partition;
    case Errc::unknown_topic_id:
      return carries_topic_id(ApiKey::fetch, version) ? ErrorCode::unknown_topic_id
                                                      : ErrorCode::unknown_topic_or_partition;
    case Errc::fenced_leader_epoch:
      return carries_epoch(ApiKey::fetch, version) ? ErrorCode::fenced_leader_epoch : ErrorCode::not_leader_or_follower;
    case Errc::unknown_leader_epoch:
      return carries_epoch(ApiKey::fetch, version) ? ErrorCode::unknown_leader_epoch
                                                   : ErrorCode::not_leader_or_follower;
    case Errc::not_leader:
    case Errc::leadership_lost:
    case Errc::timed_out:
    case Errc::shutting_down: return ErrorCode::not_leader_or_follower;
    case Errc::offset_not_available:
    case Errc::not_ready:
    case Errc::busy: return later(ApiKey::fetch, version);
    default: return ErrorCode::unknown_server_error;
  }
}

/// Clients of groups take every code that they don't expect as final. They look for the coordinator again on 16, and ask
/// it again on 14. So all errors that pass become one of these.
ErrorCode group_error(Errc code) {
  switch (code) {
    case Errc::invalid_group: return ErrorCode::invalid_group_id;
    case Errc::name_taken:
    case Errc::unknown_queue:
    case Errc::unknown_group: return ErrorCode::group_id_not_found;
    case Errc::group_not_empty: return ErrorCode::non_empty_group;
    case Errc::group_full: return ErrorCode::group_max_size_reached;
    case Errc::subscribed: return ErrorCode::group_subscribed_to_topic;
    case Errc::unknown_member: return ErrorCode::unknown_member_id;
    case Errc::member_id_required: return ErrorCode::member_id_required;
    case Errc::fenced_instance: return ErrorCode::fenced_instance_id;
    case Errc::illegal_generation: return ErrorCode::illegal_generation;
    case Errc::rebalance_in_progress: return ErrorCode::rebalance_in_progress;
    case Errc::inconsistent_protocol: return ErrorCode::inconsistent_group_protocol;
    case Errc::invalid_session_timeout: return ErrorCode::invalid_session_timeout;
    case Errc::metadata_too_large: return ErrorCode::offset_metadata_too_large;
    case Errc::fenced_member_epoch: return ErrorCode::fenced_member_epoch;
    case Errc::stale_member_epoch: return ErrorCode::stale_member_epoch;
    case Errc::unreleased_instance: return ErrorCode::unreleased_instance_id;
    case Errc::unsupported_assignor: return ErrorCode::unsupported_assignor;
    case Errc::unstable_position: return ErrorCode::unstable_offset_commit;
    case Errc::invalid_pattern: return ErrorCode::invalid_regular_expression;
    case Errc::unknown_topic:
    case Errc::unknown_topic_id: return ErrorCode::unknown_topic_or_partition;
    case Errc::unsupported: return ErrorCode::unsupported_version;
    case Errc::malformed:
    case Errc::invalid_argument:
    case Errc::too_large: return ErrorCode::invalid_request;
    case Errc::limit_reached: return ErrorCode::invalid_commit_offset_size;
    case Errc::not_leader:
    case Errc::leadership_lost:
    case Errc::shutting_down: return ErrorCode::not_coordinator;
    case Errc::internal: return ErrorCode::unknown_server_error;
    default: return ErrorCode::coordinator_load_in_progress;
  }
}

ErrorCode share_group_error(Errc code) {
  switch (code) {
    case Errc::limit_reached: return ErrorCode::group_max_size_reached;
    case Errc::invalid_topic:
    case Errc::config: return ErrorCode::invalid_request;
    case Errc::offset_out_of_range: return ErrorCode::offset_out_of_range;
    default: return group_error(code);
  }
}

/// Share consumers know the same codes as other consumers. On 6 they drop their acknowledgements, and look for the leader.
ErrorCode job_error(Errc code) {
  switch (code) {
    case Errc::lease_lost: return ErrorCode::invalid_record_state;
    case Errc::unknown_topic_id: return ErrorCode::unknown_topic_id;
    case Errc::unknown_topic: return ErrorCode::unknown_topic_or_partition;
    case Errc::malformed:
    case Errc::corrupt:
    case Errc::io_error: return ErrorCode::kafka_storage_error;
    case Errc::internal: return ErrorCode::unknown_server_error;
    default: return ErrorCode::not_leader_or_follower;
  }
}

/// TxnOffsetCommit goes to a group's coordinator, but a producer reads the answer. It knows no epochs of members.
ErrorCode transactional_commit_error(Errc code, std::int16_t version) {
  switch (code) {
    case Errc::unknown_group:
    case Errc::fenced_member_epoch:
    case Errc::stale_member_epoch: return ErrorCode::illegal_generation;
    case Errc::producer_fenced:
    case Errc::invalid_producer_epoch: return ErrorCode::invalid_producer_epoch;
    case Errc::not_in_transaction:
      return version >= 4 ? ErrorCode::transaction_abortable : ErrorCode::invalid_txn_state;
    case Errc::invalid_transaction_state: return ErrorCode::invalid_txn_state;
    case Errc::unknown_transaction: return ErrorCode::invalid_producer_id_mapping;
    case Errc::concurrent_transactions: return ErrorCode::concurrent_transactions;
    // KafkaJS, which has version 1, asks again only on 3. The other clients of the first versions do so, too.
    case Errc::busy: return version <= 1 ? ErrorCode::unknown_topic_or_partition : group_error(code);
    default: return group_error(code);
  }
}

}  // namespace

/// Producers treat codes as the clients of groups do: see group_error().
ErrorCode transaction_error(Errc code, ApiKey api, std::int16_t version) {
  switch (code) {
    case Errc::transaction_unauthorized: return ErrorCode::transactional_id_authorization_failed;
    case Errc::unknown_transaction:
      return api == ApiKey::describe_transactions ? ErrorCode::transactional_id_not_found
                                                  : ErrorCode::invalid_producer_id_mapping;
    case Errc::producer_fenced:
    case Errc::invalid_producer_epoch: {
      const bool knows_fenced = version >= (api == ApiKey::init_producer_id ? 4 : 2);  // KIP-588
      return knows_fenced ? ErrorCode::producer_fenced : ErrorCode::invalid_producer_epoch;
    }
    case Errc::concurrent_transactions: return ErrorCode::concurrent_transactions;
    case Errc::not_in_transaction:
    case Errc::invalid_transaction_state: return ErrorCode::invalid_txn_state;
    case Errc::invalid_transaction_timeout: return ErrorCode::invalid_transaction_timeout;
    case Errc::not_attempted: return ErrorCode::operation_not_attempted;
    case Errc::invalid_topic: return ErrorCode::invalid_topic;
    case Errc::invalid_record: return ErrorCode::invalid_record;
    // A new id waits until an idle one goes. A transaction with too many partitions can only abort.
    case Errc::limit_reached:
      return api == ApiKey::init_producer_id ? ErrorCode::coordinator_load_in_progress : ErrorCode::policy_violation;
    default: return group_error(code);
  }
}

std::string_view error_name(ErrorCode code) {
  switch (code) {
#define SLUICE_CASE(name, number) \
  case ErrorCode::name: return #name;
    SLUICE_KAFKA_ERROR_CODES(SLUICE_CASE)
#undef SLUICE_CASE
  }
  return "unknown";
}

ErrorCode to_kafka(Errc code, ApiKey api, std::int16_t version) {
  const Family f = family(api);
  if (code == Errc::topic_unauthorized) return ErrorCode::topic_authorization_failed;
  if (f == Family::jobs) return job_error(code);
  if (f != Family::fetch) {  // Java's consumer ends if a fetch has one of these
    if (code == Errc::group_unauthorized) return ErrorCode::group_authorization_failed;
    if (code == Errc::transaction_unauthorized) return ErrorCode::transactional_id_authorization_failed;
    if (code == Errc::unauthorized) return ErrorCode::cluster_authorization_failed;
    if (code == Errc::unauthenticated) return ErrorCode::sasl_authentication_failed;
  }
  if (f == Family::fetch) return fetch_error(code, version);
  if (f == Family::transaction) return transaction_error(code, api, version);
  if (api == ApiKey::txn_offset_commit) return transactional_commit_error(code, version);
  if (f == Family::group) return group_error(code);
  if (f == Family::share_group) return share_group_error(code);
  switch (code) {
    // Invalid records are the client's fault, and permanent: 87, since clients retry on 2.
    case Errc::malformed: return f == Family::produce ? ErrorCode::invalid_record : ErrorCode::invalid_request;
    // A wrong CRC on arrival: clients retry on 2, and the records may arrive
    // intact. In a look-up of stored records it means that this replica is damaged.
    case Errc::corrupt: return f == Family::offsets ? ErrorCode::kafka_storage_error : ErrorCode::corrupt_message;
    // If the version can have record batches, the codec is unsupported. Otherwise it is the request's version.
    case Errc::unsupported:
      if (f == Family::produce && version >= kFirstServedProduceVersion) return ErrorCode::unsupported_compression_type;
      return ErrorCode::unsupported_version;
    case Errc::invalid_argument:
      // For topics and partitions the invalid argument is a manual assignment of replicas.
      if (api == ApiKey::create_topics || api == ApiKey::create_partitions)
        return ErrorCode::invalid_replica_assignment;
      return is_config_api(api) ? ErrorCode::invalid_config : ErrorCode::invalid_request;
    // Permanent for all APIs. Only for records has 10 a special meaning: librdkafka and Java split a batch on it.
    case Errc::too_large: return f == Family::produce ? ErrorCode::message_too_large : ErrorCode::invalid_request;

    case Errc::offset_out_of_range: return ErrorCode::offset_out_of_range;
    case Errc::offset_not_available: return later(api, version);
    case Errc::unknown_topic: return ErrorCode::unknown_topic_or_partition;
    case Errc::unknown_topic_id:
      return carries_topic_id(api, version) ? ErrorCode::unknown_topic_id : ErrorCode::unknown_topic_or_partition;
    case Errc::topic_exists: return ErrorCode::topic_already_exists;
    case Errc::invalid_topic: return ErrorCode::invalid_topic;
    case Errc::invalid_partitions: return ErrorCode::invalid_partitions;
    case Errc::invalid_replication: return ErrorCode::invalid_replication_factor;
    case Errc::fenced_leader_epoch: return carries_epoch(api, version) ? ErrorCode::fenced_leader_epoch : elsewhere(f);
    case Errc::unknown_leader_epoch:
      return carries_epoch(api, version) ? ErrorCode::unknown_leader_epoch : elsewhere(f);

    case Errc::out_of_order_sequence: return ErrorCode::out_of_order_sequence_number;
    // Clients know 90 from InitProducerId v4 on (KIP-588). A producer itself gets 47 and then sends InitProducerId.
    case Errc::invalid_producer_epoch:
      return f == Family::producer_id && version >= 4 ? ErrorCode::producer_fenced : ErrorCode::invalid_producer_epoch;
    case Errc::duplicate_sequence: return ErrorCode::duplicate_sequence_number;  // clients count it as delivered
    case Errc::invalid_timestamp: return ErrorCode::invalid_timestamp;
    case Errc::invalid_record: return ErrorCode::invalid_record;

    // Only Produce has these. All producers send a batch again on 19, and only those of v2 do so on 51.
    case Errc::producer_fenced: return ErrorCode::invalid_producer_epoch;
    case Errc::unknown_transaction: return ErrorCode::invalid_producer_id_mapping;
    case Errc::invalid_transaction_state: return ErrorCode::invalid_txn_state;
    case Errc::not_in_transaction:
      return version >= 11 ? ErrorCode::transaction_abortable : ErrorCode::invalid_txn_state;
    case Errc::not_verified: return ErrorCode::not_enough_replicas;
    case Errc::concurrent_transactions:
      return has_transactions_v2(api, version) ? ErrorCode::concurrent_transactions : ErrorCode::not_enough_replicas;

    case Errc::not_leader: return elsewhere(f);
    case Errc::leadership_lost: return no_answer(api);
    case Errc::not_ready: return later(api, version);

    case Errc::conflict:
    case Errc::busy: return under_pressure(api, version);
    // Clients retry a write on 56 until their own timeout. The broker logs and counts it.
    case Errc::no_space: return storage_error(api, version);
    // The number of things is limited. That is permanent for a client that wants to create more
    // of them. Producers and producer ids wait until there is room, since the broker evicts none.
    case Errc::limit_reached:
      if (f == Family::produce || f == Family::producer_id) return under_pressure(api, version);
      return api == ApiKey::create_partitions ? ErrorCode::invalid_partitions : ErrorCode::policy_violation;
    case Errc::timed_out: return no_answer(api);
    case Errc::shutting_down: return elsewhere(f);

    case Errc::io_error: return storage_error(api, version);
    case Errc::against_policy: return ErrorCode::policy_violation;
    case Errc::config: return ErrorCode::invalid_config;
    case Errc::invalid_group:
    case Errc::name_taken: return ErrorCode::invalid_request;  // of a group's settings
    default:  // groups have a family of their own, and Kafka has no requests between clients
    case Errc::no_responders:
    case Errc::responders_busy:
    case Errc::responder_gone:
    case Errc::not_found:
    case Errc::in_use:
    case Errc::internal: break;
  }
  return ErrorCode::unknown_server_error;
}

}  // namespace sluice::kafka
