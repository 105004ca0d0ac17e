// Fuzzes the answers to DNS messages: a response has the query's id, and fits into a datagram.
#include <cstdint>

#include "broker/core/registry/instance_json.h"
#include "broker/dns/responder.h"

namespace {

using namespace sluice;
using namespace sluice::broker;

struct KnownHosts final : HostResolver {
  void resolve(const std::set<std::string>&, UniqueFunction<void(Found)> done) override {
    done({{"db.example", {"10.0.0.9", "fd00::9"}}});
  }
  bool is_own(const std::string&) const override { return false; }
};

struct Instances {
  Instances() {
    TableChanges changes;
    for (const char* host : {"10.0.0.7", "fd00::1", "db.example", "a..b"})
      for (const char* id : {"a", "b", "c"}) {
        const Instance instance{
            .service = "orders", .id = id, .node = host, .tags = {id}, .endpoints = {{"http", host, 80}}};
        changes.rows.push_back(std::make_shared<const Row>(Row{{encode_instance(instance), 2}, instance.key()}));
      }
    view.take(changes, [](const Row&, const Instance*) {});
    table.take(changes);
  }
  ClusterView cluster;
  TableView table;
  RegistryView view{table};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const Instances instances;
  SeededRandom random(size);
  const ByteSpan query = std::as_bytes(std::span(data, size));
  KnownHosts hosts;
  std::vector<std::byte> response;
  DnsResponder(instances.view, instances.cluster, {"prod"}, hosts, random)
      .answer(query, DnsResponder::Transport::udp,
              [&](std::vector<std::byte> answer) { response = std::move(answer); });
  CHECK(response.empty() || (response[0] == query[0] && response[1] == query[1] && response.size() <= 8192),
        "it answers the query");
  return 0;
}
