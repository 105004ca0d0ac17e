#include "tests/sim/transactions/writers.h"

#include <algorithm>
#include <vector>

#include "broker/api/transaction_api.h"
#include "tests/broker/caller.h"

namespace sluice::broker::sim::txn {
namespace {

constexpr Millis kLongTimeout = std::chrono::minutes(30);

/// The answers to a writer that was fenced, or whose transaction has timed out.
bool ends_epoch(Errc code) {
  return code == Errc::producer_fenced || code == Errc::invalid_producer_epoch || code == Errc::unknown_transaction ||
         code == Errc::not_in_transaction || code == Errc::invalid_transaction_state;
}

std::vector<Change> any_changes(Scene& scene) {
  std::vector<Change> changes(1 + scene.random.below(5));
  std::ranges::generate(changes, [&] { return scene.any_change(); });
  return changes;
}

PartitionNumber any_partition(Random& random) { return random.one_in(2) ? kTable : random.below(kAddresses.size()); }

}  // namespace

// ---- TransactionalWriter ----

Done TransactionalWriter::then(Step step) {
  return [this, step = std::move(step)](const Result<void>& answer) {
    if (answer) return step();
    if (!erratic_ || !ends_epoch(answer.error().code)) return scene_.unexpected(answer.error());
    ++scene_.counts["fenced writers"];
    scene_.later([this] { scene_.random.one_in(2) ? start() : init(true); }, 3);
  };
}

void TransactionalWriter::start() {
  version_ = scene_.random.one_in(2) ? TransactionVersion::v1 : TransactionVersion::v2;
  timeout_ = erratic_ ? Millis(20 + scene_.random.below(500)) : kLongTimeout;
  init(false);
}

void TransactionalWriter::init(bool resumes) {
  producer_.init(timeout_, resumes, erratic_ ? Manner::rough : Manner::orderly, then([this] { begin(); }));
}

void TransactionalWriter::begin() {
  if (scene_.winding_down) return;
  if (producer_.needs_new_epoch()) return init(true);
  open_ = true;
  const bool rough = version_ == TransactionVersion::v2 || (erratic_ && scene_.random.one_in(2));
  producer_.begin(version_, rough ? Manner::rough : Manner::orderly);
  if (version_ == TransactionVersion::v2 && scene_.random.one_in(20)) return end(Decision::abort);
  write(kLedger);
}

void TransactionalWriter::write(PartitionNumber partition) {
  std::vector<std::vector<Change>> batches(scene_.random.one_in(3) ? 3 : 1);
  std::ranges::generate(batches, [this] { return any_changes(scene_); });
  producer_.write(partition, batches, then([this] { go_on(); }));
}

void TransactionalWriter::go_on() {
  Random& random = scene_.random;
  if (erratic_ && scene_.winding_down) return;
  if (erratic_ && random.one_in(30)) return scene_.later([this] { start(); }, 4);
  if (erratic_ && random.one_in(20)) return scene_.wire.within(2 * timeout_, [this] { go_on(); });
  if (random.one_in(6)) return scene_.wire.within(scene_.pace, [this] { go_on(); });
  if (random.below(5) < 3) return write(any_partition(random));
  if (random.one_in(8)) return producer_.write_late(any_partition(random), then([this] { end(Decision::abort); }));
  const Step decide = [this] { end(scene_.random.one_in(4) ? Decision::abort : Decision::commit); };
  random.one_in(2) ? producer_.write_position(then(decide)) : decide();
}

void TransactionalWriter::end(Decision decision) {
  const bool as_flink_recovers = erratic_ && scene_.random.one_in(8);
  producer_.end(decision, as_flink_recovers ? TransactionVersion::v1 : version_, then([this] {
                  open_ = false;
                  scene_.random.one_in(3) ? begin() : scene_.later([this] { begin(); }, erratic_ ? 3 : 1);
                }));
}

// ---- Appender ----

void Appender::start() {
  producer_.get_id([this] { append(); });
}

void Appender::append() {
  const PartitionNumber partition = any_partition(scene_.random);
  const auto read_to = scene_.random.one_in(2) ? std::optional(scene_.history.end_offset(partition)) : std::nullopt;
  scene_.later([=, this] {
    producer_.append(partition, any_changes(scene_), read_to, [=, this](const Result<void>& stored) {
      if (!stored && (!read_to || stored.error().code != Errc::conflict)) return scene_.unexpected(stored.error());
      if (read_to) ++scene_.counts[stored ? "conditional appends" : "conflicts"];
      append();
    });
  });
}

// ---- Eraser ----

void Eraser::write() {
  end_.reset();
  const Done write_value = scene_.expect<void>([this] { plain_.get_id([this] { append({kDeletedKey}); }); });
  transactional_.init(kLongTimeout, false, Manner::orderly, scene_.expect<void>([=, this] {
    transactional_.begin(TransactionVersion::v2, Manner::orderly);
    transactional_.write(kTable, {{Change{kAbortedKey}}}, write_value);
  }));
}

void Eraser::erase() {
  end_.reset();
  scene_.wire.call<void>(
      {"an operator's abort", coordinator_of(kId)},
      [](ShardServices& api, const Done& reply) { api.transactions().abort(kSomebody, kId, reply); },
      scene_.expect<void>([this] { append({kDeletedKey, true}); }));
}

void Eraser::append(Change change) {
  plain_.append(kTable, {change}, {}, scene_.expect<void>([this] { end_ = scene_.history.end_offset(kTable); }));
}

}  // namespace sluice::broker::sim::txn
