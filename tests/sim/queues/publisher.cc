#include "tests/sim/queues/publisher.h"

#include "broker/api/transaction_api.h"
#include "broker/core/topics/coordinator_topics.h"
#include "tests/broker/caller.h"

namespace sluice::broker::sim::queues {
namespace {

constexpr const char* kPublisherId = "publisher";

Address publishers_coordinator() { return {kTransactionsTopic, coordinator_partition(kPublisherId)}; }

std::vector<RecordHeader> any_delay(Scene& scene) {
  Random& random = scene.random;
  if (scene.favours_compaction || !random.one_in(3)) return {};
  if (random.one_in(12)) return {{std::string(kDueHeader), random.one_in(2) ? "soon" : "17e11"}};
  const Millis delay = random.one_in(5) ? std::chrono::hours(24) : scene.up_to(6 * scene.pace) - Millis(20);
  return {{"trace", "7"}, {std::string(kDueHeader), std::to_string((scene.true_time() + delay).count())}};
}

void write_jobs(Scene& scene, const TransactionWriter& writer, const Step& then) {
  Random& random = scene.random;
  const PartitionNumber partition = scene.any_partition();
  BatchBuilder batch({.codec = random.one_in(6) ? static_cast<Codec>(1 + random.below(4)) : Codec::none,
                      .producer_id = writer.producer.id,
                      .producer_epoch = writer.producer.epoch,
                      .base_sequence = writer.id.empty() ? -1 : 0,
                      .transactional = !writer.id.empty()});
  std::vector<RecordHeader> delay = any_delay(scene);
  for (std::uint64_t left = 1 + random.below(random.one_in(8) ? 20 : 4); left > 0; --left) {
    const std::string key = std::to_string(random.below(random.one_in(2) ? 3 : 30));
    const std::string value =
        std::to_string(random.next()) + std::string(random.below(random.one_in(8) ? 5'000 : 60), '.');
    const bool has_key = scene.logs[partition].compacted || !random.one_in(4);
    batch.add(scene.true_time().count(), has_key ? std::optional(as_bytes(key)) : std::nullopt, as_bytes(value), delay);
    if (random.one_in(2)) delay = any_delay(scene);
  }
  const Address& to = kAddresses[partition];
  const ProducePart part{to.topic_ref(), to.partition, SharedBytes::take(batch.build())};
  const ProduceRequest request{Acks::all, kTimeLimit, {part}, writer.id, writer.version};
  scene.wire.call<ProducePartResult>(
      {"publishing", to},
      [request](ShardServices& api, const Reply<ProducePartResult>& reply) {
        api.produce(kSomebody, request,
                    [reply](const std::vector<ProducePartResult>& all) { reply(unless_failed(all.front())); });
      },
      scene.expect<ProducePartResult>([then](const ProducePartResult&) { then(); }));
}

/// Returns a callback that runs the next transaction with the epoch that it gets.
Reply<ProducerIdentity> next_transaction(Scene& scene) {
  return scene.expect<ProducerIdentity>([&scene](ProducerIdentity identity) {
    const TransactionWriter writer{kPublisherId, identity, TransactionVersion::v2};
    const Step end = [&scene, writer, decision = scene.random.one_in(2) ? Decision::commit : Decision::abort] {
      scene.wire.call<ProducerIdentity>(
          {"ending a transaction", publishers_coordinator()},
          [=](ShardServices& api, const auto& reply) { api.transactions().end(kSomebody, writer, decision, reply); },
          next_transaction(scene));
    };
    scene.later([=, &scene] { write_jobs(scene, writer, [&scene, end] { scene.wire.within(scene.pace, end); }); }, 3);
  });
}

}  // namespace

void publish(Scene& scene) {
  write_jobs(scene, {"", {ProducerId(-1), -1}}, [&scene] { scene.later([&scene] { publish(scene); }); });
}

void publish_in_transactions(Scene& scene) {
  scene.wire.call<void>(
      {"finding the coordinator"},
      [](ShardServices& api, const Done& reply) {
        api.transactions().find_coordinators(kSomebody, {kPublisherId}, kTimeLimit,
                                             [reply](const std::vector<Result<void>>& found) { reply(found.front()); });
      },
      scene.expect<void>([&scene] {
        scene.wire.call<ProducerIdentity>(
            {"initialising", publishers_coordinator()},
            [](ShardServices& api, const auto& reply) {
              api.transactions().init(kSomebody, {kPublisherId, std::chrono::minutes(30), std::nullopt}, reply);
            },
            next_transaction(scene));
      }));
}

}  // namespace sluice::broker::sim::queues
