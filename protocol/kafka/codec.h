// Converts whole messages to bytes and back. A message type names its API (`kApi`), and the table in api.h has its
// first flexible version. Decoded messages have views into the frame. Encoded ones are gather lists (see writer.h).
//
// The functions are compiled once for every message of the table: in codec.cc and record_codec.cc those that a broker
// needs, and in peer_codec.cc those of its clients. So users of one message need not include the others.
// Owner: protocol/kafka.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "protocol/kafka/reader.h"
#include "protocol/kafka/writer.h"

namespace sluice::kafka {

/// Decodes a message's body. With an `owner`, its `Records` keep the frame alive.
/// All other views live as long as `body`. The caller has to check first that the
/// version is in the API's range. Errors: malformed, with the position in the body.
template <class Message>
Result<Message> decode(ByteSpan body, std::int16_t version, DecodeLimits limits = {},
                       std::shared_ptr<const void> owner = nullptr);

/// Writes a whole response frame: length, response header, body.
template <class Response>
EncodedFrame encode_response(std::int32_t correlation_id, std::int16_t version, const Response& response);

/// Writes a whole request frame, as clients and tests do: length, request header, body.
template <class Request>
EncodedFrame encode_request(std::int32_t correlation_id, std::optional<std::string_view> client_id,
                            std::int16_t version, const Request& request);

/// Writes the body of a request or a response behind its length, for tests.
template <class Message>
EncodedFrame encode_body(std::int16_t version, const Message& message);

}  // namespace sluice::kafka
