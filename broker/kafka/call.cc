#include "broker/kafka/call.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::broker {

void ReplySink::offload(std::uint64_t, CallerPtr, SharedBytes, ConnectionMemory::Charge, ConnectionMemory::Standing) {
  CHECK(false, "its context names nobody who answers long requests");
}

void ReplySink::begin_login(KafkaCall& call, std::string_view) { call.refuse("the request is too long for a login"); }

void ReplySink::continue_login(std::unique_ptr<KafkaCall> call, std::string_view) {
  call->refuse("the request is too long for a login");
}

std::string call_name(kafka::ApiKey api, std::int16_t version) {
  const kafka::ApiInfo* known = kafka::find_api(api);
  if (known) return fmt::format("{} v{}", known->name, version);
  return fmt::format("api {} v{}", static_cast<std::int16_t>(api), version);
}

void KafkaCall::refuse(std::string_view reason) { refuse_text(fmt::format("{}: {}", name(), reason)); }

Millis KafkaCall::bounded_wait(std::int32_t ms) const { return std::clamp(Millis(ms), Millis(0), settings().max_wait); }

}  // namespace sluice::broker
