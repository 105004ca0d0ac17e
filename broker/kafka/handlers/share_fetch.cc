// ShareFetch and ShareAcknowledge: the requests of a share session (broker/kafka/share).
#include "protocol/kafka/share_fetch.h"

#include "broker/api/new_topics.h"
#include "broker/api/table_api.h"
#include "broker/kafka/handlers.h"
#include "broker/kafka/share/share_exchange.h"

namespace sluice::broker {
namespace {

void begin_exchange(CallPtr call, kafka::ShareFetchRequest request) {
  const std::shared_ptr<ShareSessions> sessions = call->sink()->share_sessions();
  CHECK(sessions && !sessions->under_way, "a session starts these requests itself, and one at a time");
  const auto exchange = std::make_shared<ShareExchange>(*sessions, std::move(call), std::move(request));
  sessions->under_way = exchange;
  exchange->start();
}

bool may_lack_shared_partition(const KafkaCall& call, const kafka::ShareFetchRequest& request) {
  const ClusterView& view = call.cluster();
  for (const kafka::ShareTopic& topic : request.topics)
    for (const kafka::SharePartition& partition : topic.partitions)
      if (may_be_new(view.find(topic.topic_id), view, call.broker().self(), partition.partition_index)) return true;
  return false;
}

}  // namespace

void handle_share_fetch(CallPtr call) {
  auto request = call->decode_here<kafka::ShareFetchRequest>();
  if (!request) return;
  if (!may_lack_shared_partition(*call, *request)) return begin_exchange(std::move(call), std::move(*request));
  TableApi& rows = call->broker().rows();
  rows.catch_up([call = std::move(call), request = std::move(*request)](const Result<void>&) mutable {
    if (call->sink() && !call->caller()->connection.expired()) begin_exchange(std::move(call), std::move(request));
  });
}

void handle_share_acknowledge(CallPtr call) {
  auto request = call->decode_here<kafka::ShareAcknowledgeRequest>();
  if (!request) return;
  kafka::ShareFetchRequest fetch;
  fetch.group_id = request->group_id;
  fetch.member_id = request->member_id;
  fetch.share_session_epoch = request->share_session_epoch;
  fetch.is_renew_ack = request->is_renew_ack;
  fetch.topics = std::move(request->topics);
  begin_exchange(std::move(call), std::move(fetch));
}

}  // namespace sluice::broker
