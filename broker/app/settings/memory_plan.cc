#include "broker/app/settings/memory_plan.h"

#include <unistd.h>

#include <algorithm>

#include "protocol/base/byte_sizes.h"
#include "protocol/transport/process/control_group.h"

namespace sluice::broker {
namespace {

constexpr std::uint64_t kUsualBudget = kGiB, kUsualShare = 128 * kMiB;
constexpr std::uint64_t kLeastShare = 16 * kMiB;

}  // namespace

std::uint64_t usable_memory() {
  const auto memory = static_cast<std::uint64_t>(std::max(0L, ::sysconf(_SC_PHYS_PAGES))) *
                      static_cast<std::uint64_t>(std::max(0L, ::sysconf(_SC_PAGESIZE)));
  return std::min(memory, control_group_limits().memory_bytes.value_or(memory));
}

std::uint64_t default_memory_budget(std::uint32_t shards, std::uint64_t usable_bytes) {
  return std::min(usable_bytes / 4, std::max(kUsualBudget, shards * kUsualShare));
}

std::uint64_t most_subscribed_partitions(std::uint32_t shards, std::uint64_t usable_bytes) {
  constexpr std::uint64_t kBytesEach = 768, kLeast = 25'000, kMost = 200'000;
  return std::clamp(usable_bytes / 8 / std::max(shards, 1U) / kBytesEach, kLeast, kMost);
}

MemoryPlan plan_memory(std::uint64_t budget_bytes, std::uint32_t shards, std::uint64_t max_request_bytes) {
  const std::uint64_t share = std::max(budget_bytes / std::max(shards, 1U), kLeastShare);
  const std::uint64_t largest = std::min(max_request_bytes, share / 8);
  return {.flush_buffer_bytes = share / 2,
          .spill_bytes = share / 8,
          .max_unspilled_bytes = share / 4,
          .tail_bytes = share / 8,
          .memory_topic_bytes = share / 8,
          .request_bytes = share / 16 * 3 - largest,
          .max_request_bytes = largest,
          .reply_bytes = share / 8};
}

}  // namespace sluice::broker
