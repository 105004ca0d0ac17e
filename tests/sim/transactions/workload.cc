#include "tests/sim/transactions/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/api/transaction_api.h"
#include "tests/broker/caller.h"
#include "tests/sim/transactions/commit_steps.h"

namespace sluice::broker::sim::txn {

Workload::Workload(SimScheduler& scheduler, ServingNodes nodes, std::uint64_t seed, Nanos pace)
    : scheduler_(scheduler),
      scene_(scheduler, std::move(nodes), seed, pace),
      keeps_tombstones_(scene_.random.below(300)) {
  // The broker counts whole milliseconds.
  for (PartitionNumber partition = 0; partition < kAddresses.size(); ++partition)
    scene_.history.add_partition(partition == kLedger ? std::nullopt
                                                      : std::optional<Nanos>(keeps_tombstones_ - Millis(1)));
}

void Workload::tune(Settings& settings, Nanos clocks_agree_for) {
  scene_.tune_logs(settings, clocks_agree_for);
  settings.tune_services = [epochs = static_cast<int>(2 + scene_.random.below(12))](ServiceOptions& options) {
    options.transactions.first_epoch = static_cast<std::int16_t>(INT16_MAX - epochs);
  };
}

// ---- The beginning ----

void Workload::begin() { create_topic(0); }

void Workload::create_topic(PartitionNumber partition) {
  if (partition == kAddresses.size()) return find_coordinators();
  Random& random = scene_.random;
  decltype(CreateTopicRequest::settings) settings{{"retention.ms", "-1"}};
  if (partition != kLedger) {
    settings.emplace_back("cleanup.policy", partition == kTable ? "compact" : "compact,delete");
    settings.emplace_back("delete.retention.ms", std::to_string(keeps_tombstones_.count()));
    settings.emplace_back("min.cleanable.dirty.ratio", random.one_in(2) ? "0.01" : "0.5");
    settings.emplace_back("min.compaction.lag.ms", random.one_in(4) ? "50" : "0");
    settings.emplace_back("max.compaction.lag.ms", std::to_string(50 + random.below(300)));
  }
  scene_.create_topic(kAddresses[partition], settings, [=, this] { create_topic(partition + 1); });
}

void Workload::find_coordinators() {
  using Found = const std::vector<Result<void>>&;
  scene_.wire.call<void>(
      {"finding the coordinators"},
      [](ShardServices& api, const Done& reply) {
        api.groups().find_coordinators(kSomebody, {kIds[0]}, kTimeLimit, [&api, reply](Found of_groups) {
          if (!of_groups.front()) return reply(of_groups.front());
          api.transactions().find_coordinators(kSomebody, {kIds[0]}, kTimeLimit,
                                               [reply](Found found) { reply(found.front()); });
        });
      },
      scene_.expect<void>([this] { start_clients(); }));
}

void Workload::start_clients() {
  using Habit = TransactionalWriter::Habit;
  writers_.emplace_back(scene_, kIds[0], Habit::steady).start();
  for (const char* const id : {kIds[1], kIds[1], kIds[2]}) writers_.emplace_back(scene_, id, Habit::erratic).start();
  for (int nth = 0; nth < 2; ++nth) appenders_.emplace_back(scene_).start();
  for (const PartitionNumber partition : {kTable, kTable, kLedger}) views_.emplace_back(scene_, partition).start();
  for (PartitionNumber partition = 0; partition < kAddresses.size(); ++partition) follow(scene_, partition, Offset(0));
  look_around();
  cut_window();
  scene_.watch_nodes();
}

// ---- Small clients ----

void Workload::look_around() {
  Random& random = scene_.random;
  const Step again = [this] { scene_.later([this] { look_around(); }); };
  if (random.one_in(3)) return read_stable_offset(scene_, random.below(kAddresses.size()), again);
  read_position(scene_, kIds[random.below(kIds.size())], !random.one_in(3), again);
}

/// The new start may lie within a batch, a filler or an open transaction.
void Workload::cut_window() {
  const std::int64_t before =
      scene_.history.end_offset(kWindow).value - static_cast<std::int64_t>(scene_.random.below(60));
  scene_.delete_records(kAddresses[kWindow], Offset(std::max<std::int64_t>(before, 0)),
                        [this] { scene_.later([this] { cut_window(); }, 10); });
}

NodeLife* Workload::run_to_weak_moment() { return run_into_commit(scheduler_, scene_, kIds[0]); }

// ---- The end ----

std::string Workload::waits_for() const {
  if (std::string request = scene_.wire.waits_for(); !request.empty()) return request;
  if (audits_ > 0) return "an audit does not reach the end of its replica";
  if (std::ranges::any_of(writers_, &TransactionalWriter::is_busy)) return "a writer is busy";
  for (NodeLife* const node : scene_.wire.nodes())
    for (const Address& address : kAddresses)
      if (const Partition* const partition = replica_on(*node, address).partition)
        if (const auto open = partition->state.oldest_transaction())
          return fmt::format("a transaction stays open at offset {} of {}", open->first_offset.value, address.topic);
  return {};
}

/// The audits come first, because they tell which positions are committed.
void Workload::check_everything() {
  unchecked_ids_ = kIds.size();
  for (NodeLife* const node : scene_.wire.nodes())
    for (PartitionNumber partition = 0; partition < kAddresses.size(); ++partition) {
      if (!belongs_on(*node, kAddresses[partition])) continue;
      ++audits_;
      audit(scene_, node->api(0).self(), partition, [this] {
        if (--audits_ > 0) return;
        for (const char* const id : kIds) read_position(scene_, id, true, [this, id] { check_id(id); });
      });
    }
}

void Workload::check_id(const std::string& id) {
  scene_.wire.call<TransactionDescription>(
      {"describing " + id, coordinator_of(id), Manner::current},
      [id](ShardServices& api, const Reply<TransactionDescription>& reply) {
        api.transactions().describe(kSomebody, {id}, [reply](const std::vector<TransactionDescription>& all) {
          const TransactionState state = all.front().state;
          if (state >= TransactionState::ongoing && state <= TransactionState::prepare_abort)
            return reply(fail(Errc::concurrent_transactions, "its transaction stays open"));
          reply(unless_failed(all.front()));
        });
      },
      [this](const Result<TransactionDescription>& described) {
        // A recovery removes all ids.
        if (!described && described.error().code != Errc::unknown_transaction) scene_.unexpected(described.error());
        if (--unchecked_ids_ == 0) scene_.history.finish();
      });
}

}  // namespace sluice::broker::sim::txn
