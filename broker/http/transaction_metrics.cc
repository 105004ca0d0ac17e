#include "broker/http/transaction_metrics.h"

#include <algorithm>
#include <cstdint>

namespace sluice::broker {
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

prometheus::ClientMetric labelled_count(const prometheus::ClientMetric::Label& label, std::uint64_t count) {
  prometheus::ClientMetric metric;
  metric.label = {label};
  metric.counter.value = metric.gauge.value = static_cast<double>(count);
  return metric;
}

}  // namespace

prometheus::MetricFamily ended_transactions_family(const NodeSnapshot& node) {
  const TransactionStats all = transactions_of_node(node);
  return {"sluice_transactions_total",
          "Transactions that have ended, by outcome.",
          prometheus::MetricType::Counter,
          {labelled_count({"outcome", "committed"}, all.commits),
           labelled_count({"outcome", "aborted"}, all.aborts - all.timeouts),
           labelled_count({"outcome", "timed_out"}, all.timeouts)}};
}

prometheus::MetricFamily transactional_ids_family(const NodeSnapshot& node) {
  const TransactionStats all = transactions_of_node(node);
  return {"sluice_transactional_ids",
          "Transactional ids, with and without an open transaction.",
          prometheus::MetricType::Gauge,
          {labelled_count({"state", "open"}, all.open), labelled_count({"state", "idle"}, all.ids - all.open)}};
}

prometheus::MetricFamily oldest_transaction_family(const NodeSnapshot& node) {
  prometheus::ClientMetric age;
  age.gauge.value = static_cast<double>(transactions_of_node(node).oldest_ms) / 1000;
  return {"sluice_transaction_oldest_seconds",
          "Age of the oldest open transaction that this node coordinates.",
          prometheus::MetricType::Gauge,
          {age}};
}

}  // namespace sluice::broker
