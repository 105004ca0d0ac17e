// Reads what NATS' clients send. Source: "Client Protocol" at docs.nats.io, and the behaviour of nats-server.
//
//   CONNECT JSON            SUB SUBJECT [GROUP] SID     PUB SUBJECT [REPLY] BYTES \r\n BODY
//   PING    PONG            UNSUB SID [COUNT]           HPUB SUBJECT [REPLY] HEADER_BYTES BYTES \r\n HEADERS BODY
//
// Invariants: the result does not depend on how the bytes were cut. Pure. Owner: Session.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sluice::gateway::nats {

inline constexpr std::size_t kMostLineBytes = 4U << 10, kMostConnectBytes = 32U << 10;
inline constexpr std::string_view kUnknownOperation = "Unknown Protocol Operation";

/// A message as it is on the wire. `headers` is empty, or the whole block with its first line.
struct Msg {
  std::string_view subject = {}, reply = {}, headers = {}, body = {};
  std::size_t payload_bytes() const { return headers.size() + body.size(); }
};

enum class Verb : std::uint8_t { incomplete, wrong, ignored, connect, ping, pong, pub, hpub, sub, unsub };

/// Its views refer to the input.
struct Command {
  Verb verb = Verb::incomplete;
  std::size_t size_bytes = 0;  ///< of an incomplete one: the least that it needs
  std::string_view text = {};  ///< the JSON of CONNECT, a sid, or the error for a wrong command
  Msg msg = {};                ///< SUB has only the subject
  std::string_view queue_group = {};
  std::uint64_t count = 0;  ///< of UNSUB
};

/// Returns the first command.
Command parse_command(std::string_view input, std::size_t most_payload_bytes);

/// The defaults are those of nats-server.
struct ConnectOptions {
  bool verbose = true, pedantic = true, echo = true, headers = false, no_responders = false;
  std::int64_t protocol = 0;
  std::string name = {}, lang = {};
};
struct Connect {
  ConnectOptions options;
  std::string user, secret;
};

/// nullopt: it is no JSON object, or a member has the wrong type.
std::optional<Connect> parse_connect(std::string_view json);

}  // namespace sluice::gateway::nats
