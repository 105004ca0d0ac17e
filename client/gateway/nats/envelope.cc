#include "client/gateway/nats/envelope.h"

namespace sluice::gateway::nats {
namespace {
constexpr unsigned kIsStatus = 1, kIsPassedOn = 2;
}

void write_text(ByteWriter& into, std::string_view text) {
  into.varint64(text.size());
  into.raw(as_bytes(text));
}

std::string_view read_text(ByteReader& from) { return as_text(from.take(from.varint32())); }

void write_envelope(ByteWriter& into, const Envelope& envelope, std::span<const Choice> choices) {
  const Msg& msg = envelope.msg;
  into.varint32((envelope.is_status ? kIsStatus : 0) | (envelope.is_passed_on ? kIsPassedOn : 0));
  into.varint64(envelope.sender);
  for (const std::string_view text : {msg.subject, msg.reply, msg.headers, msg.body}) write_text(into, text);
  into.varint64(choices.size());
  for (const Choice& choice : choices) {
    into.varint64(choice.gateway);
    into.varint64(choice.group.user);
    write_text(into, choice.group.name);
  }
}

Envelope read_envelope(ByteReader& from, std::uint64_t gateway, std::vector<QueueGroup>& mine) {
  const std::uint32_t flags = from.varint32();
  const std::uint64_t sender = from.varint64();
  const Msg msg{read_text(from), read_text(from), read_text(from), read_text(from)};
  mine.clear();
  for (std::uint32_t left = from.varint32(); left > 0 && !from.failed(); --left) {
    const std::uint64_t chosen = from.varint64(), user = from.varint64();
    if (const std::string_view name = read_text(from); chosen == gateway) mine.push_back({name, user});
  }
  return {msg, sender, (flags & kIsStatus) != 0, (flags & kIsPassedOn) != 0};
}

}  // namespace sluice::gateway::nats
