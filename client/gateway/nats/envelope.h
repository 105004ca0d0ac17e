// A live message on its way, also between gateways. Pure. Owner: client/gateway/nats.
//
//   flags u8 | sender | subject | reply | headers | body | count | (gateway | user | queue group)*
//
// Numbers are varints, and each text follows its size.
#pragma once

#include <vector>

#include "client/gateway/nats/parser.h"
#include "protocol/base/bytes.h"

namespace sluice::gateway::nats {

/// One member of it gets a message. Users share a queue group only for requests, and `user` is then 0.
struct QueueGroup {
  std::string_view name;
  std::uint64_t user = 0;
  friend auto operator<=>(const QueueGroup&, const QueueGroup&) = default;
};

/// The publisher's gateway says which one delivers to a queue group.
struct Choice {
  QueueGroup group;
  std::uint64_t gateway = 0;
};

struct Envelope {
  Msg msg;
  std::uint64_t sender = 0;   ///< User::id
  bool is_status = false;     ///< it is only for clients that have asked for `no_responders`
  bool is_passed_on = false;  ///< it is only for its choices, and goes no further
};

void write_text(ByteWriter& into, std::string_view text);
std::string_view read_text(ByteReader& from);
void write_envelope(ByteWriter& into, const Envelope& envelope, std::span<const Choice> choices);
/// `mine` gets the groups for which `gateway` was chosen, in order. Check `from` for a failure.
Envelope read_envelope(ByteReader& from, std::uint64_t gateway, std::vector<QueueGroup>& mine);

}  // namespace sluice::gateway::nats
