// The metrics of the transactions that this node coordinates, over all its shards. Stateless.
#pragma once

#include <prometheus/metric_family.h>

#include "broker/http/metrics_snapshot.h"

namespace sluice::broker {

prometheus::MetricFamily ended_transactions_family(const NodeSnapshot& node);
prometheus::MetricFamily transactional_ids_family(const NodeSnapshot& node);
prometheus::MetricFamily oldest_transaction_family(const NodeSnapshot& node);

}  // namespace sluice::broker
