// ShareFetch and ShareAcknowledge: the requests of a share session (broker/kafka/share).
#include "protocol/kafka/share_fetch.h"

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

}  // namespace

void handle_share_fetch(CallPtr call) {
  if (auto request = call->decode_here<kafka::ShareFetchRequest>())
    begin_exchange(std::move(call), std::move(*request));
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
