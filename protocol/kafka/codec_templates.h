// The definitions of codec.h's functions. Only codec.cc, record_codec.cc and peer_codec.cc include them.
// Owner: protocol/kafka.
#pragma once

#include <fmt/format.h>

#include "protocol/kafka/api.h"
#include "protocol/kafka/codec.h"
#include "protocol/kafka/headers.h"

namespace sluice::kafka {

template <class Message>
Result<Message> decode(ByteSpan body, std::int16_t version, DecodeLimits limits, std::shared_ptr<const void> owner) {
  const ApiInfo& api = api_info(Message::kApi);
  CHECK(api.supports(version), "versions are checked before a body is decoded");
  Reader reader(body, version, api.flexible(version), limits, std::move(owner));
  Message message;
  reader.value(message);
  if (!reader.failed()) return message;
  return fail(fmt::format("{} v{}", api.name, version), reader.error());
}

template <class Response>
EncodedFrame encode_response(std::int32_t correlation_id, std::int16_t version, const Response& response) {
  const ApiInfo& api = api_info(Response::kApi);
  CHECK(api.supports(version));
  const ResponseHeader header{correlation_id, response_header_version(api, version)};
  const auto emit = [&](auto& sink) {
    write_response_header(sink, header);
    Emitter(sink, version, api.flexible(version)).value(response);
  };
  return detail::encode_frame(emit);
}

template <class Request>
EncodedFrame encode_request(std::int32_t correlation_id, std::optional<std::string_view> client_id,
                            std::int16_t version, const Request& request) {
  const ApiInfo& api = api_info(Request::kApi);
  CHECK(api.supports(version));
  const RequestHeader header{api.key, version, correlation_id, client_id};
  const auto emit = [&](auto& sink) {
    write_request_header(sink, header);
    Emitter(sink, version, api.flexible(version)).value(request);
  };
  return detail::encode_frame(emit);
}

template <class Message>
EncodedFrame encode_body(std::int16_t version, const Message& message) {
  const ApiInfo& api = api_info(Message::kApi);
  CHECK(api.supports(version));
  return detail::encode_frame([&](auto& sink) { Emitter(sink, version, api.flexible(version)).value(message); });
}

/// Compiles the functions that a broker needs for one row of api.h.
#define SLUICE_KAFKA_BROKER_CODEC(name, key, messages, ...)                                          \
  template Result<messages##Request> decode<messages##Request>(ByteSpan, std::int16_t, DecodeLimits, \
                                                               std::shared_ptr<const void>);         \
  template EncodedFrame encode_response(std::int32_t, std::int16_t, const messages##Response&);

}  // namespace sluice::kafka
