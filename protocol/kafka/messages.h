// Includes all messages, and finds the two message types of an API whose key is known only at run time.
// Owner: protocol/kafka.
#pragma once

#include "protocol/kafka/acls.h"
#include "protocol/kafka/add_offsets_to_txn.h"
#include "protocol/kafka/add_partitions_to_txn.h"
#include "protocol/kafka/api_versions.h"
#include "protocol/kafka/client_quotas.h"
#include "protocol/kafka/configs.h"
#include "protocol/kafka/consumer_group_describe.h"
#include "protocol/kafka/consumer_group_heartbeat.h"
#include "protocol/kafka/create_partitions.h"
#include "protocol/kafka/create_topics.h"
#include "protocol/kafka/delete_groups.h"
#include "protocol/kafka/delete_records.h"
#include "protocol/kafka/delete_topics.h"
#include "protocol/kafka/describe_cluster.h"
#include "protocol/kafka/describe_groups.h"
#include "protocol/kafka/describe_log_dirs.h"
#include "protocol/kafka/describe_producers.h"
#include "protocol/kafka/describe_quorum.h"
#include "protocol/kafka/describe_topic_partitions.h"
#include "protocol/kafka/describe_transactions.h"
#include "protocol/kafka/elect_leaders.h"
#include "protocol/kafka/end_txn.h"
#include "protocol/kafka/fetch.h"
#include "protocol/kafka/find_coordinator.h"
#include "protocol/kafka/heartbeat.h"
#include "protocol/kafka/init_producer_id.h"
#include "protocol/kafka/join_group.h"
#include "protocol/kafka/leave_group.h"
#include "protocol/kafka/list_config_resources.h"
#include "protocol/kafka/list_groups.h"
#include "protocol/kafka/list_offsets.h"
#include "protocol/kafka/list_transactions.h"
#include "protocol/kafka/metadata.h"
#include "protocol/kafka/offset_commit.h"
#include "protocol/kafka/offset_delete.h"
#include "protocol/kafka/offset_fetch.h"
#include "protocol/kafka/offset_for_leader_epoch.h"
#include "protocol/kafka/produce.h"
#include "protocol/kafka/reassignments.h"
#include "protocol/kafka/sasl_authenticate.h"
#include "protocol/kafka/sasl_handshake.h"
#include "protocol/kafka/scram_credentials.h"
#include "protocol/kafka/share_fetch.h"
#include "protocol/kafka/share_groups.h"
#include "protocol/kafka/share_offsets.h"
#include "protocol/kafka/sync_group.h"
#include "protocol/kafka/txn_offset_commit.h"

namespace sluice::kafka {

/// The two messages of one API, as an argument that has only types.
template <class RequestType, class ResponseType>
struct ApiMessages {
  using Request = RequestType;
  using Response = ResponseType;
};

/// Calls `visit(ApiMessages<Request, Response>{})` for the API with that key. Returns false if there is none.
template <class Visit>
bool visit_messages(ApiKey key, Visit&& visit) {
  const auto go = [&]<class Request, class Response>() { visit(ApiMessages<Request, Response>{}); };
  switch (key) {
#define SLUICE_ROW(name, key, messages, ...) \
  case ApiKey::name: go.template operator()<messages##Request, messages##Response>(); return true;
    SLUICE_KAFKA_APIS(SLUICE_ROW)
#undef SLUICE_ROW
  }
  return false;
}

}  // namespace sluice::kafka
