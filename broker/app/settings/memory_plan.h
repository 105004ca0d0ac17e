// How the node's memory budget is divided. Every part has its own bound, so that no part
// can starve another; the parts add up to the budget. Small fixed costs come on top:
// code, tables, and about one KiB for each partition, connection and producer. Pure.
//
//   a shard's share = budget / shards, at least 16 MiB
//     1/2   flush buffers of the journal. They hold data that is not in segments yet. Up to 1/8 of the share holds
//           tails: batches that are in segments, and that readers near the end may still want.
//     3/16  requests: receive buffers, and frames until they are answered. Up to 1/8 of the share is kept for one
//           request that is larger than what the others leave.
//     1/8   memory topics. Beyond it the oldest records of all of them are deleted.
//     1/8   replies that clients have not taken
//     1/16  reading and writing segments. Half of it is for reading ahead.
#pragma once

#include <cstdint>

namespace sluice::broker {

struct MemoryPlan {
  std::uint64_t flush_buffer_bytes = 0;
  std::uint64_t spill_bytes = 0;          ///< unspilled data that starts a spill
  std::uint64_t max_unspilled_bytes = 0;  ///< per group; beyond it applying waits
  std::uint64_t tail_bytes = 0;
  std::uint64_t memory_topic_bytes = 0;
  std::uint64_t request_bytes = 0;      ///< without the room for one large request
  std::uint64_t max_request_bytes = 0;  ///< the setting, or less if the share has no room for it
  std::uint64_t reply_bytes = 0;
};

/// The machine's memory, or less if the control group allows less.
std::uint64_t usable_memory();
/// 128 MiB a shard or 1 GiB, whichever is more, but at most a quarter of `usable_bytes`.
std::uint64_t default_memory_budget(std::uint32_t shards, std::uint64_t usable_bytes = usable_memory());

/// The partitions that the subscriptions of one shard may have. Those of all shards may use an eighth of the
/// machine's memory, on top of the budget.
std::uint64_t most_subscribed_partitions(std::uint32_t shards, std::uint64_t usable_bytes = usable_memory());

/// The bounds of one shard.
MemoryPlan plan_memory(std::uint64_t budget_bytes, std::uint32_t shards, std::uint64_t max_request_bytes);

}  // namespace sluice::broker
