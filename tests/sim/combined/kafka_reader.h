// A consumer that fetches with `read_committed`, and filters aborts as Kafka's clients do. It calls BrokerApi, as the
// listener for Kafka's protocol does. It must get each record that stays in the topic, and no leader may call its
// position too high. Owner: World. Thread safety: one thread.
#pragma once

#include <map>
#include <string>

#include "protocol/base/lifetime.h"
#include "tests/sim/combined/readers.h"

namespace sluice::client::sim::combined {

class KafkaReader final : public Reader {
 public:
  KafkaReader(Scene& scene, Topic& read) : Reader(scene, read, "fetcher") {}
  void step() override;
  /// It then reads from the start again.
  void restart_after(Nanos time) override;
  std::string waiting_work(const Contents& contents) override;

 private:
  void fetch(broker::ShardServices& api, const broker::PartitionState& partition);
  void take(const PartitionId& id, Offset from, const broker::FetchPartResult& answer);

  std::map<PartitionId, Offset> positions_;
  std::set<std::size_t> seen_;
  SteadyTime fetches_at_{0};
  Lifetime life_;
};

}  // namespace sluice::client::sim::combined
