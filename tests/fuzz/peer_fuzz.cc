// Fuzzes a link with the bytes of another node. Input: a byte whose lowest bit says whether a valid HELLO comes first,
// and whose next bit says whether the rest is the payload of a PIECE. Then the bytes.
#include <cstdint>
#include <cstdlib>

#include "protocol/base/log.h"
#include "tests/broker/peer/peer_hosts.h"
#include "tests/sim/net/sim_network.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sluice;
  using namespace sluice::broker;
  if (size == 0) return 0;
  set_log_sink([](LogLevel, std::string_view) {}, LogLevel::off);
  sim::SimScheduler scheduler;
  sim::SimNetwork network(scheduler, 1);
  sim::SimClock clock(scheduler, scheduler.new_owner());
  RecordingHost host;
  host.copy = CopyAnswer{};
  Links links({.cluster_id = "fuzz", .self = NodeId(1), .window_bytes = 100}, {clock, host}, {});
  links.set_peer({NodeId(2)});
  const auto listener = network.listen(clock.owner(), "first", 1);
  listener->start([&](std::unique_ptr<Stream> stream) { links.accept(std::move(stream)); });

  native::FrameWriter out;
  peer::pb::Hello hello;
  hello.set_most_version(peer::kVersion);
  hello.set_cluster_id("fuzz");
  hello.set_node(2);
  hello.set_to_node(1);
  hello.set_shards(1);
  hello.set_window_bytes(100);
  if (data[0] & 1) out.add(peer::kHello, 0, hello);
  const std::vector rest{SharedBytes::copy_of(std::as_bytes(std::span(data + 1, size - 1)))};
  data[0] & 2 ? out.add(peer::kPiece, 0, peer::pb::Piece(), rest) : out.add_whole(rest);
  std::unique_ptr<Stream> other;
  network.connect(0, "first", 1, [&](Result<std::unique_ptr<Stream>> stream) {
    other = std::move(*stream);
    other->write(out.take(), [](const Result<void>&) {});
  });
  scheduler.run_for(std::chrono::milliseconds(60));
  for (const GroupMessage& each : host.received)
    if (each.message.from == NodeId(1) || each.message.entry_count != each.message.entries.size()) std::abort();
  return 0;
}
