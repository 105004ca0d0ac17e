// Fuzzes HTTP's server in both versions, and the reader of answers. Each request that a handler gets must mean the same when it
// is forwarded, and each connection must end. Input: a byte for the network and the handler, then the bytes of the peer.
#include <array>
#include <cstdint>

#include "protocol/transport/web/message_reader.h"
#include "protocol/transport/web/server/server.h"
#include "tests/sim/net/sim_network.h"

namespace {

using namespace sluice;
using namespace sluice::web;

void check_forwarding(const Head& request) {
  Fields kept;
  for (const Field field : request.fields)
    if (!is_connection_field(field.name)) CHECK(kept.add(field.name, field.value));
  const std::string forwarded = "GET " + request.target + " HTTP/1.1\r\n" + std::string(kept.lines()) + "\r\n";
  std::string_view bytes = forwarded;
  MessageReader next({.most_head_bytes = 1U << 20});
  CHECK(next.read_head(bytes) && next.is_complete() && bytes.empty());
  CHECK(next.head().target == request.target && next.head().fields.lines() == kept.lines());
}

struct Echo final : Handler {
  void serve(Exchange& exchange) override {
    check_forwarding(exchange.request());
    if (++turn % 4 == 0) return exchange.reply(403, {}, "early");
    exchange.answer(200, {}, std::nullopt);
    echo(exchange, 0);
  }
  void refuse(Exchange& exchange, int status, std::string_view why) override { exchange.reply(status, {}, why); }

  static void echo(Exchange& exchange, std::uint64_t before) {
    if (exchange.is_full()) return exchange.when_drained([&exchange, before] { echo(exchange, before); });
    exchange.pull([&exchange, before](const Result<Piece>& piece) {
      if (!piece) return exchange.abort();
      const std::uint64_t size = before + piece->bytes.size(), announced = exchange.request().length.value_or(size);
      CHECK(piece->last ? size == announced : size <= announced);
      exchange.write(piece->bytes, piece->last);
      echo(exchange, size);
    });
  }

  unsigned turn = 0;
};

void drop_input(broker::Stream& stream) {
  static std::array<std::byte, 4'096> buffer;
  stream.read_some(buffer, [&stream](const Result<std::size_t>& size) {
    if (size.value_or(0) > 0) drop_input(stream);
  });
}

void read_answers(std::string_view bytes, bool bodiless) {
  MessageReader reader({.answers = true, .bare_line_feeds = true});
  for (; reader.read_head(bytes) && reader.read_body(bytes) && reader.read_end(); reader.restart(bodiless))
    for (const Field field : reader.head().fields) CHECK(is_token(field.name) && is_field_value(field.value));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  read_answers(text, data[0] % 2 == 0);
  sim::SimScheduler scheduler;
  sim::SimNetwork network(
      scheduler, data[0],
      {.window_bytes = 4'096, .receive_bytes = 4'096, .max_chunk_bytes = std::size_t{8} << (data[0] / 32)});
  sim::SimClock clock(scheduler, scheduler.new_owner());
  Echo echo;
  echo.turn = data[0];
  Server server(clock, {.most_connections = 2}, echo);
  server.listen(network.listen(clock.owner(), "10.0.0.1", 80));
  StreamPtr client;
  network.connect(0, "10.0.0.1", 80, [&](Result<StreamPtr> stream) {
    client = std::move(*stream);
    client->write({SharedBytes::copy_of(as_bytes(text))}, [](const Result<void>&) {});
    if ((data[0] & 4) == 0) drop_input(*client);
  });
  scheduler.run_for(std::chrono::milliseconds(2));
  if ((data[0] & 8) != 0) server.wind_down();
  scheduler.run_for(std::chrono::minutes(20));
  CHECK(server.connections() == 0);
  return 0;
}
