#include "broker/native/handlers/group_ends.h"

#include <algorithm>
#include <map>
#include <span>

#include "broker/api/access_api.h"
#include "broker/api/open_transactions.h"
#include "broker/core/transactions/held_back.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostAwaitedTransactions = 8;
constexpr std::int64_t kStalledAfterMs = 10'000;  ///< consumers commit every 5 s

/// The transactions by their producers. Until the coordinator tells more, one has only the time of a write.
using AwaitedTransactions = std::map<ProducerId, TransactionDescription>;

void add_awaited(const AwaitedTransactions& awaited, WallTime now, native::pb::GroupDescription& group) {
  std::vector<const TransactionDescription*> oldest;
  for (const auto& [producer, one] : awaited) oldest.push_back(&one);
  std::ranges::sort(oldest, {}, &TransactionDescription::start_ms);
  oldest.resize(std::min(oldest.size(), kMostAwaitedTransactions));
  for (const TransactionDescription* one : oldest) {
    auto& told = *group.add_transactions();
    told.set_id(one->id);
    told.set_owner(one->owner);
    told.set_age_ms(age_ms_of(*one, now));
  }
}

void reply_with_transactions(NativeCallPtr call, native::pb::GroupDescription group, AwaitedTransactions awaited) {
  if (awaited.empty()) return call->reply(native::FrameKind::group_description, group);
  TransactionFilter filter = unfinished_transactions();
  for (const auto& [producer, one] : awaited) filter.producers.push_back(producer);
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.list(caller, std::move(filter),
                    [call = std::move(call), group = std::move(group),
                     awaited = std::move(awaited)](const TransactionList& list) mutable {
                      for (const TransactionDescription& one : list.transactions) awaited[one.producer.id] = one;
                      add_awaited(awaited, call->broker().access().now(), group);
                      call->reply(native::FrameKind::group_description, group);
                    });
}

AwaitedTransactions set_ends(std::span<const PartitionDescription> logs, WallTime now,
                             native::pb::GroupDescription& group) {
  AwaitedTransactions awaited;
  for (int nth = 0; const PartitionDescription& log : logs) {
    auto& entry = *group.mutable_partitions(nth++);
    if (log.error) continue;
    entry.set_start_offset(log.log_start_offset.value);
    entry.set_aborted_before_start(log.aborted_before_start);
    entry.set_end_offset(log.high_watermark.value);
    if (log.committed_end != log.high_watermark) entry.set_committed_end(log.committed_end.value);
    const std::int64_t next = std::max(entry.position(), entry.start_offset());
    const bool stalled = entry.since_ms() <= now.count() - kStalledAfterMs;
    if (log.oldest_transaction && is_held_back(next, log.last_stable_offset.value, log.committed_end.value, stalled))
      awaited[log.oldest_transaction->producer.id].start_ms = log.oldest_transaction->last_write_ms;
  }
  return awaited;
}

}  // namespace

void reply_with_ends(NativeCallPtr call, native::pb::GroupDescription group, const PendingCommits& pending) {
  // A member can't begin in a partition while a transaction holds its position.
  AwaitedTransactions awaited;
  for (const auto& [producer, time_ms] : pending) awaited[producer].start_ms = time_ms;
  std::vector<DescribePartitionPart> parts;
  for (const auto& partition : group.partitions())
    parts.push_back({{partition.topic(), {}}, PartitionIndex(partition.partition())});
  if (parts.empty()) return reply_with_transactions(std::move(call), std::move(group), std::move(awaited));
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  const Millis timeout = call->context().settings.usual_timeout;
  broker.describe_partitions(caller, std::move(parts), timeout,
                             [call = std::move(call), group = std::move(group),
                              awaited = std::move(awaited)](const std::vector<PartitionDescription>& logs) mutable {
                               awaited.merge(set_ends(logs, call->broker().access().now(), group));
                               reply_with_transactions(std::move(call), std::move(group), std::move(awaited));
                             });
}

}  // namespace sluice::broker
