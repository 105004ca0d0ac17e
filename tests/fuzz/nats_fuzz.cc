// Fuzzes all that the NATS port reads: commands, their JSON, headers and subjects, and the envelopes of the bus.
#include "client/gateway/nats/envelope.h"
#include "client/gateway/nats/headers.h"
#include "client/gateway/nats/job_reply.h"
#include "client/gateway/nats/subjects.h"
#include "protocol/base/check.h"
#include "protocol/base/words.h"

namespace sluice::gateway::nats {
namespace {

constexpr std::size_t kPayloadBytes = 1'000;

void check_message(const Msg& msg, std::string_view pattern) {
  CHECK(!msg.subject.empty() && msg.payload_bytes() <= kPayloadBytes);
  for (const std::string_view word : {msg.subject, msg.reply}) CHECK(word.find_first_of(" \t\r\n") == word.npos);
  const std::string cleaned = without_principal(msg.headers).value_or(std::string(msg.headers));
  for (const Header& header : headers_in(cleaned)) CHECK(!same_word(header.key, kPrincipalHeader));
  std::string block;
  add_header(block, msg.subject, msg.body);
  CHECK(headers_in(block).size() <= 1);
  CHECK(parse_job_reply(msg.body).delay.value_or(Millis(0)) >= Millis(0));

  SubjectTree tree;
  SubjectTree::Entry entry{pattern};
  std::vector<SubjectTree::Entry*> found;
  tree.add(entry);
  tree.match(msg.subject, found);
  CHECK(found.size() == (matches(pattern, msg.subject) ? 1 : 0));
  tree.remove(entry);
  CHECK(tree.nodes() == 0);
}

void read_commands(std::string_view input) {
  for (std::string_view pattern = ">";;) {
    const Command command = parse_command(input, kPayloadBytes);
    if (command.verb == Verb::wrong) return;
    CHECK((command.verb == Verb::incomplete) == (command.size_bytes > input.size()));
    if (command.verb == Verb::incomplete) return;
    for (const std::size_t bytes : {command.size_bytes / 2, command.size_bytes - 1})
      CHECK(parse_command(input.substr(0, bytes), kPayloadBytes).verb == Verb::incomplete);
    if (command.verb == Verb::connect) parse_connect(command.text);
    if (command.verb == Verb::sub && is_valid_pattern(command.msg.subject)) pattern = command.msg.subject;
    if (command.verb == Verb::pub || command.verb == Verb::hpub) check_message(command.msg, pattern);
    input.remove_prefix(command.size_bytes);
  }
}

}  // namespace
}  // namespace sluice::gateway::nats

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sluice::gateway::nats;
  const sluice::ByteSpan input = std::as_bytes(std::span(data, size));
  read_commands(sluice::as_text(input));
  sluice::ByteReader from(input);
  std::vector<QueueGroup> mine;
  CHECK(read_envelope(from, 1, mine).msg.payload_bytes() <= size);
  return 0;
}
