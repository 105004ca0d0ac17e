// The leader's check of a conditional batch (appends.h). It follows the check for duplicates, so a retry of a stored
// batch succeeds.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/group/appends.h"

namespace sluice::broker {
namespace {

/// Returns the submitted batch that ends at `end`. The entry `open` follows those of `pending`.
PendingAppend& append_ending_at(const PartitionId& partition, Offset end, std::deque<PendingEntry>& pending,
                                PendingEntry& open) {
  PendingAppend* last = nullptr;
  const auto look_in = [&](PendingEntry& entry) {
    for (PendingAppend& append : entry.appends)
      if (append.base_offset < end && append.partition == partition) last = &append;
  };
  look_in(open);
  for (auto entry = pending.rbegin(); last == nullptr && entry != pending.rend(); ++entry) look_in(*entry);
  CHECK(last != nullptr, "a speculative batch belongs to no pending entry");
  return *last;
}

/// A growth counts from its submission, so that no such batch follows it in the log.
bool assumes_too_few_partitions(const AppendRequest& request, const Partition& partition,
                                const std::deque<PendingEntry>& pending) {
  if (request.most_partitions == 0) return false;
  return request.topic_has_grown || partition.state.settings().grown_to > request.most_partitions ||
         std::ranges::any_of(pending, [&](const PendingEntry& entry) {
           return entry.grown_to > request.most_partitions && entry.grown_topic == request.partition.topic;
         });
}

}  // namespace

bool Appends::meets_condition(const Partition& partition, AppendRequest& request, PendingEntry& open) {
  ReplicaContext& context = group_.context;
  const Offset wanted = *request.unchanged_since, end = partition.state.end_offset();
  const auto refuse = [&](Error why) {
    request.done(fail(std::move(why)));
    return false;
  };
  if (wanted > end && !group_.is_newest_leader())
    return refuse({Errc::not_leader, fmt::format("group {} may have another leader", group_.id.value)});
  if (wanted > end)
    return refuse(
        {Errc::offset_out_of_range, fmt::format("the condition names offset {}, and {} ends at {}", wanted.value,
                                                context.observer.text_of(request.partition), end.value)});
  if (assumes_too_few_partitions(request, partition, pending_)) {
    ++context.counters.conflicts;
    return refuse({Errc::conflict, "the topic has got more partitions, so a new key may belong into another one"});
  }
  const auto since = context.key_tables.unchanged_since(request.partition, partition.state.next_offset(), request.batch,
                                                        context.clock.steady());
  if (!since) return refuse(since.error());
  if (*since <= wanted) {
    ++context.counters.conditional_batches;
    return true;
  }

  ++context.counters.conflicts;
  Error conflict{Errc::conflict, fmt::format("a key may have changed since offset {}; read {} up to offset {}",
                                             wanted.value, context.observer.text_of(request.partition), since->value)};
  if (*since <= end) return refuse(std::move(conflict));
  // The cause may still be lost with this leader, and a late copy of the batch would then pass at the next one.
  append_ending_at(request.partition, *since, pending_, open)
      .duplicates.emplace_back(
          [conflict = std::move(conflict), done = std::move(request.done)](const Result<AppendResult>& cause) mutable {
            done(fail(cause ? conflict : cause.error()));
          });
  return false;
}

}  // namespace sluice::broker
