// The source of the figures for /metrics: a shard that asks all the others. Thread safety: that shard's thread.
#pragma once

#include "broker/http/metrics_snapshot.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

class MetricsSource {
 public:
  virtual ~MetricsSource() = default;
  /// Collects the figures of all shards. `done` is called once, and never inside this call.
  virtual void collect(UniqueFunction<void(NodeSnapshot)> done) = 0;
  /// Reads one figure of up to `most` partitions, beginning at `from`. It covers the live topics of all shards.
  virtual void partition_values(const PartitionCursor& from, std::size_t most, PartitionFigure figure,
                                UniqueFunction<void(PartitionPage)> done) = 0;
};

}  // namespace sluice::broker
