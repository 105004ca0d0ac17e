// Fuzzes TlsStream with a real client and a real server, between which the input splits, changes, adds and cuts
// bytes. Whatever happens, a side receives only a prefix of what the other one sent, and every place is given back.
// Input: a byte for the size of reads, then steps of three bytes: what to do, and a number. A first byte of 0 makes
// the rest a client's raw bytes.
#include <cstdint>
#include <cstdlib>

#include "tests/protocol/transport/net/pipe.h"

namespace {

using namespace sluice;
using namespace sluice::broker;

struct End {
  void listen() {
    stream->read_some(space, [this](const Result<std::size_t>& size) {
      if (!size || *size == 0) return;
      received += as_text(ByteSpan(space).first(*size));
      listen();
    });
  }
  void write(std::size_t size) {
    if (!stream || std::exchange(writing, true)) return;
    std::vector<SharedBytes> pieces;
    for (const std::size_t part : {size % 7, size, std::size_t{0}, size / 9}) {
      sent.append(part, static_cast<char>(sent.size()));
      pieces.push_back(SharedBytes::copy_of(as_bytes(sent).last(part)));
    }
    stream->write(std::move(pieces), [this](const Result<void>&) { writing = false; });
  }
  std::vector<std::byte> space;
  std::unique_ptr<Stream> stream = {};
  std::string sent = {}, received = {};
  bool writing = false;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::size_t kMostStepBytes = 300;
  static EventLoop loop;
  static const auto node = std::make_shared<FixedTlsNode>();
  static auto* const tls = new TlsServer(loop, node);  // OpenSSL may be gone when statics are destroyed
  static const auto connector = TlsClient::make(node->pin()).value();
  if (size == 0) return 0;
  const auto settle = [] {
    while (loop.poll() || tls->busy()) {
    }
  };
  const auto up = std::make_shared<Wire>(), down = std::make_shared<Wire>();
  End server{std::vector<std::byte>(1 + data[0] * 100U)}, client{std::vector<std::byte>(20'000)};
  server.stream = std::make_unique<PipeEnd>(loop, up, down);
  if (!tls->upgrade(server.stream, {})) std::abort();
  server.listen();
  UniqueFunction<void()> give_up;
  bool harmed = data[0] == 0;
  if (harmed) {
    up->bytes.assign(reinterpret_cast<const char*>(data) + 1, size - 1);
  } else {
    give_up = connector->connect(loop, std::make_unique<PipeEnd>(loop, down, up), "localhost", [&](auto stream) {
      if (!stream) return;
      client.stream = std::move(*stream);
      client.listen();
    });
  }
  for (std::size_t at = 1; give_up && at + 3 <= std::min(size, kMostStepBytes); at += 3) {
    Wire& wire = data[at] & 1 ? *up : *down;
    End& end = data[at] & 1 ? client : server;
    const std::size_t number = data[at + 1] * 256U + data[at + 2];
    const int what = data[at] / 2 % 9;
    harmed |= what >= 5;
    if (what == 0) end.write(number * 3);
    if (what == 1) loop.poll();  // a step of the handshake may be under way afterwards
    if (what == 2) settle();
    if (what == 3) wire.most_a_read = 64 + number;
    if (what == 4) wire.room = number;
    if (what == 5 && !wire.bytes.empty()) wire.bytes[number % wire.bytes.size()] ^= static_cast<char>(data[at]);
    if (what == 6) wire.bytes.append(reinterpret_cast<const char*>(data) + at + 1, std::min(number, size - at - 1));
    if (what == 7) wire.cut_after = wire.taken + number;
    if (what == 8 && end.stream) end.stream->close();
  }
  settle();
  if (!client.sent.starts_with(server.received) || !server.sent.starts_with(client.received)) std::abort();
  if (!harmed && (client.sent != server.received || server.sent != client.received)) std::abort();
  if (!harmed && (client.writing || server.writing)) std::abort();
  if (give_up) give_up();
  server.stream.reset();
  client.stream.reset();
  settle();
  if (node->connections != 0) std::abort();
  return 0;
}
