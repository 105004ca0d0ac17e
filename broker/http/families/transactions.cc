// The metrics of the transactions that this node coordinates, over all its shards.
#include <algorithm>

#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

TransactionStats transactions_of_node(const NodeSnapshot& node) {
  TransactionStats all;
  for (const ShardSnapshot& shard : node.shards) {
    const TransactionStats& own = shard.services.transactions;
    all.commits += own.commits;
    all.aborts += own.aborts;
    all.timeouts += own.timeouts;
    all.open += own.open;
    all.ids += own.ids;
    all.oldest_ms = std::max(all.oldest_ms, own.oldest_ms);
  }
  return all;
}

MetricFamily ended_transactions(const FamilySource& source) {
  MetricFamily family{"sluice_transactions_total", "Transactions that have ended, by outcome.", kCounter, {}};
  const TransactionStats all = transactions_of_node(source.node);
  add_sample(family, {{"outcome", "committed"}}, static_cast<double>(all.commits));
  add_sample(family, {{"outcome", "aborted"}}, static_cast<double>(all.aborts - all.timeouts));
  add_sample(family, {{"outcome", "timed_out"}}, static_cast<double>(all.timeouts));
  return family;
}

MetricFamily transactional_ids(const FamilySource& source) {
  MetricFamily family{
      "sluice_transactional_ids", "Transactional ids, with and without an open transaction.", kGauge, {}};
  const TransactionStats all = transactions_of_node(source.node);
  add_sample(family, {{"state", "open"}}, static_cast<double>(all.open));
  add_sample(family, {{"state", "idle"}}, static_cast<double>(all.ids - all.open));
  return family;
}

MetricFamily oldest_transaction(const FamilySource& source) {
  MetricFamily family{"sluice_transaction_oldest_seconds",
                      "Age of the oldest open transaction that this node coordinates.",
                      kGauge,
                      {}};
  add_sample(family, {}, static_cast<double>(transactions_of_node(source.node).oldest_ms) / 1000);
  return family;
}

}  // namespace

void list_transaction_families(Families& all) {
  all.insert(all.end(), {ended_transactions, transactional_ids, oldest_transaction});
}

}  // namespace sluice::broker::metrics
