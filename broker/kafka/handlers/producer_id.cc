// InitProducerId: the identity of an idempotent or transactional producer.
#include "broker/api/transaction_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/init_producer_id.h"

namespace sluice::broker {

namespace {
constexpr Millis kProducerIdTimeout{10'000};  // the request has no time-out
}

void handle_init_producer_id(CallPtr call) {
  const auto request = call->decode<kafka::InitProducerIdRequest>();
  if (!request) return;
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  const bool transactional = request->transactional_id.has_value();
  auto answer = [call = std::move(call), transactional](const Result<ProducerIdentity>& identity) {
    kafka::InitProducerIdResponse response;
    if (identity) {
      response.producer_id = identity->id;
      response.producer_epoch = identity->epoch;
    } else {
      response.error_code = transactional
                                ? kafka::transaction_error(identity.error().code, call->api(), call->version())
                                : call->code(identity.error());
    }
    call->reply(response);
  };
  const bool has_id = request->producer_id.value >= 0;
  if (has_id != (request->producer_epoch >= 0))
    return answer(fail(Errc::invalid_argument, "a producer id needs its epoch"));
  std::optional<ProducerIdentity> current;
  if (has_id) current = ProducerIdentity{request->producer_id, request->producer_epoch};
  if (!transactional) return broker.init_producer_id(caller, current, kProducerIdTimeout, std::move(answer));
  broker.transactions().init(
      caller, {std::string(*request->transactional_id), Millis(request->transaction_timeout_ms), current},
      std::move(answer));
}

}  // namespace sluice::broker
