#include "tests/sim/transactions/producer.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "broker/api/transaction_api.h"
#include "tests/broker/caller.h"
#include "tests/sim/transactions/records.h"

namespace sluice::broker::sim::txn {
namespace {

using Offsets = std::vector<Offset>;

Result<Offsets> offsets_of(const std::map<std::size_t, ProducePartResult>& answers) {
  Offsets offsets;
  for (const auto& [nth, answer] : answers) {
    if (answer.error) return fail(*answer.error);
    offsets.push_back(answer.base_offset);
  }
  return offsets;
}

}  // namespace

std::string Producer::text(std::string_view what) const {
  return fmt::format("{} in transaction {} of '{}' (v{}, producer {}, epoch {})", what, transaction_, writer_.id,
                     writer_.version == TransactionVersion::v1 ? 1 : 2, writer_.producer.id.value,
                     writer_.producer.epoch);
}

void Producer::adopt(ProducerIdentity identity) {
  if (identity == writer_.producer) scene_.history.violate(text("stale epoch: it was not raised"));
  if (identity.id != writer_.producer.id && writer_.producer.epoch == INT16_MAX - 1) ++scene_.counts["epoch overflows"];
  writer_.producer = identity;
  sequences_ = {};
  needs_new_epoch_ = false;
  scene_.history.given(author(), number_);
}

// ---- Batches ----

Producer::Batch Producer::make_batch(PartitionNumber partition, const std::vector<Change>& changes,
                                     std::optional<Offset> unchanged_since) {
  Random& random = scene_.random;
  BatchBuilder builder({.codec = random.one_in(4) ? static_cast<Codec>(1 + random.below(4)) : Codec::none,
                        .producer_id = writer_.producer.id,
                        .producer_epoch = writer_.producer.epoch,
                        .base_sequence = sequences_[partition],
                        .transactional = !writer_.id.empty()});
  const WallTime now = scene_.true_time();
  Batch batch{{Acks::all, kTimeLimit, {}, writer_.id, writer_.version}, {}};
  for (const Change& change : changes) {
    batch.records.push_back(scene_.history.write(transaction_, partition, change, unchanged_since));
    add_record(builder, now.count(), batch.records.back(), change, random.below(random.one_in(12) ? 6'000 : 60));
  }
  sequences_[partition] += builder.count();
  const Address& to = kAddresses[partition];
  batch.request.parts.push_back({to.topic_ref(), to.partition, SharedBytes::take(builder.build()), unchanged_since});
  if (!writer_.id.empty() && random.one_in(4)) batch.request.acks = Acks::leader;  // it must count as `all`
  return batch;
}

void Producer::produce(PartitionNumber partition, const std::vector<Batch>& batches, const Done& done) {
  scene_.wire.call<Offsets>(
      {text(fmt::format("writing to {}", kAddresses[partition].topic)), kAddresses[partition], Manner::rough},
      [batches](ShardServices& api, const Reply<Offsets>& reply) {
        const auto answers = std::make_shared<std::map<std::size_t, ProducePartResult>>();
        for (std::size_t nth = 0; nth < batches.size(); ++nth)
          api.produce(kSomebody, batches[nth].request,
                      [=, all = batches.size()](std::vector<ProducePartResult> results) {
                        answers->emplace(nth, std::move(results.front()));
                        if (answers->size() == all) reply(offsets_of(*answers));
                      });
      },
      [=, this](Result<Offsets> offsets) {
        if (!offsets) return done(fail(offsets.error()));
        if (!std::ranges::is_sorted(*offsets)) scene_.history.violate(text("wrong order: of the batches"));
        for (std::size_t nth = 0; nth < batches.size(); ++nth)
          for (Offset at = (*offsets)[nth]; const RecordNumber record : batches[nth].records)
            scene_.history.stored(record, std::exchange(at, at.next()));
        done({});
      });
}

void Producer::get_id(const Step& then) {
  scene_.wire.call<ProducerIdentity>(
      {"getting a producer id"},
      [](ShardServices& api, const auto& reply) { api.init_producer_id(kSomebody, std::nullopt, kTimeLimit, reply); },
      scene_.expect<ProducerIdentity>([this, then](ProducerIdentity identity) {
        adopt(identity);
        then();
      }));
}

void Producer::append(PartitionNumber partition, const std::vector<Change>& changes,
                      std::optional<Offset> unchanged_since, const Done& done) {
  transaction_ = scene_.history.begin(author());
  scene_.history.asks_to_commit(transaction_, scene_.wire.now());
  const std::int32_t sequence = sequences_[partition];
  produce(partition, {make_batch(partition, changes, unchanged_since)}, [=, this](const Result<void>& stored) {
    stored ? scene_.history.committed(transaction_) : scene_.history.refused(transaction_);
    if (!stored) sequences_[partition] = sequence;
    done(stored);
  });
}

// ---- Transactions ----

void Producer::init(Millis timeout, bool resumes, Manner manner, const Done& done) {
  const InitTransactions request{writer_.id, timeout, resumes ? std::optional(writer_.producer) : std::nullopt};
  scene_.wire.call<ProducerIdentity>(
      {text(resumes ? "resuming" : "initialising"), coordinator_of(writer_.id), manner},
      [request](ShardServices& api, const auto& reply) { api.transactions().init(kSomebody, request, reply); },
      [this, done](Result<ProducerIdentity> given) { done(given.map([this](ProducerIdentity is) { adopt(is); })); });
}

void Producer::begin(TransactionVersion version, Manner manner) {
  transaction_ = scene_.history.begin(author());
  writer_.version = version;
  manner_ = manner;
  added_.clear();
}

void Producer::add(const Address& address, const Done& done, const Step& then) {
  if (std::ranges::count(added_, address.topic, &Address::topic) > 0) return then();
  added_.push_back(address);
  if (writer_.version == TransactionVersion::v2) return then();
  scene_.wire.call<void>(
      {text(fmt::format("adding {}", address.topic)), coordinator_of(writer_.id), manner_, to_coordinator_},
      [address, writer = writer_, line = to_coordinator_](ShardServices& api, const Done& reply) {
        if (address.topic == kGroupsTopic)
          return api.transactions().add_positions(line->arriving, writer, writer.id, reply);
        api.transactions().add_partitions(line->arriving, writer, {{std::string(address.topic), address.partition}},
                                          [reply](const std::vector<Result<void>>& added) { reply(added.front()); });
      },
      [=](const Result<void>& added) { added ? then() : done(added); });
}

void Producer::write(PartitionNumber partition, const std::vector<std::vector<Change>>& batches, const Done& done) {
  std::vector<Batch> made;
  for (const std::vector<Change>& changes : batches) made.push_back(make_batch(partition, changes));
  add(kAddresses[partition], done, [=, this] { produce(partition, made, done); });
}

void Producer::write_late(PartitionNumber partition, const Done& done) {
  needs_new_epoch_ = true;
  add(kAddresses[partition], done, [=, this] {
    const ProduceRequest request = make_batch(partition, {scene_.any_change()}).request;
    scene_.wire.send_late(kAddresses[partition],
                          [request](ShardServices& api) { api.produce(kSomebody, request, [](const auto&) {}); });
    done({});
  });
}

void Producer::write_position(const Done& done) {
  scene_.history.write_position(transaction_);
  const Address& of = kAddresses[kLedger];
  const CommitPart part{std::string(of.topic), of.partition, Offset(0), LeaderEpoch(-1), std::to_string(transaction_)};
  const CommitRequest request{.group = writer_.id, .name = {}, .parts = {part}, .transaction = writer_};
  const auto send = [request, line = to_group_](ShardServices& api, const Done& reply) {
    api.groups().commit(line->arriving, request, [reply](const CommitReply& answer) {
      const std::optional<Error>& error = answer.error ? answer.error : answer.errors.front();
      reply(error ? Result<void>(fail(*error)) : Result<void>());
    });
  };
  add(positions_of(writer_.id), done, [=, this] {
    const auto answered = [this, done, stuck = std::exchange(stuck_position_, {})](const Result<void>& written) {
      NodeLife* const leader = scene_.wire.leader_of(positions_of(writer_.id), Manner::rough);
      if (stuck && leader != nullptr) stuck(scene_.wire.any_shard(*leader));
      done(written);
    };
    if (to_group_->open && scene_.random.one_in(3))
      stuck_position_ = [request, abandoned = std::exchange(to_group_->open, nullptr)](ShardServices& api) {
        api.groups().commit(abandoned, request, [](const CommitReply&) {});
      };
    scene_.wire.call<void>({text("writing a position"), positions_of(writer_.id), manner_, to_group_}, send, answered);
  });
}

void Producer::end(Decision decision, TransactionVersion version, const Done& done) {
  const bool commits = decision == Decision::commit;
  if (commits) scene_.history.asks_to_commit(transaction_, scene_.wire.now());
  if (commits && scene_.on_commit) scene_.on_commit({author(), added_});
  needs_new_epoch_ |= std::exchange(writer_.version, version) != version;
  const auto arrivals = std::make_shared<int>(0);
  scene_.wire.call<ProducerIdentity>(
      {text(commits ? "committing" : "aborting"), coordinator_of(writer_.id), manner_, to_coordinator_},
      [=, writer = writer_, line = to_coordinator_](ShardServices& api, const auto& reply) {
        ++*arrivals;
        api.transactions().end(line->arriving, writer, decision, reply);
      },
      [=, this](Result<ProducerIdentity> next) {
        if (!next && commits && *arrivals == 1) scene_.history.refused(transaction_);
        if (!next) return done(fail(next.error()));
        if (commits) scene_.history.committed(transaction_);
        ++scene_.counts[!commits ? "aborts" : version == TransactionVersion::v1 ? "commits of v1" : "commits of v2"];
        if (version == TransactionVersion::v2) adopt(*next);
        done({});
      });
}

}  // namespace sluice::broker::sim::txn
