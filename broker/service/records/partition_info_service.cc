#include "broker/service/records/partition_info_service.h"

#include <algorithm>

#include "broker/service/ask_leaders.h"
#include "broker/service/records/own_figures.h"
#include "broker/shard/shard.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

/// The number of producers that one step of the shard's loop looks at.
constexpr std::size_t kProducersAtOnce = 1024;

void describe_producers(ServiceContext& owner, const PartitionRoute& to, ProducerId from, PartitionDescription result,
                        UniqueFunction<void(PartitionDescription)> done) {
  const auto local = local_partition(*owner.shard, to.group, to.id);
  if (!local) {
    result.error = local.error();
    return done(std::move(result));
  }
  if (!local->partition->state.describe_producers(from, kProducersAtOnce, result.producers))
    return done(std::move(result));
  owner.post(to.shard, [to, from, result = std::move(result), done = std::move(done)](ServiceContext& same) mutable {
    describe_producers(same, to, from, std::move(result), std::move(done));
  });
}

PartitionDescription description_of_log(LogFigures log) {
  return {std::move(log.error), log.start,         log.end,    log.bytes,    log.newest_ms,           {},
          log.stable,           log.committed_end, log.oldest, log.has_gaps, log.aborted_before_start};
}

void describe_local(ServiceContext& owner, const PartitionRoute& to, const DescribePartitionPart& part,
                    UniqueFunction<void(PartitionDescription)> done) {
  const WantedLog log{to.group, to.id};
  PartitionDescription result =
      description_of_log(read_own_figures(owner, std::span(&log, 1), {.with_newest = part.with_newest}, false).front());
  if (result.error || !part.with_producers) return done(std::move(result));
  describe_producers(owner, to, ProducerId(0), std::move(result), std::move(done));
}

}  // namespace

void PartitionInfoService::describe(std::vector<DescribePartitionPart> parts, Millis limit,
                                    UniqueFunction<void(std::vector<PartitionDescription>)> done) {
  // Kafka's clients take a question about producers to the leader themselves.
  if (std::ranges::any_of(parts, &DescribePartitionPart::with_producers))
    return ask_leaders<DescribePartitionPart, PartitionDescription>(context_, std::move(parts), limit, describe_local,
                                                                    std::move(done));
  std::vector<Result<WantedLog>> routed;
  routed.reserve(parts.size());
  for (const DescribePartitionPart& part : parts)
    routed.push_back(context_.route(part.topic, part.partition).map([](const PartitionRoute& to) {
      return WantedLog{to.group, to.id};
    }));
  const bool with_newest = std::ranges::any_of(parts, &DescribePartitionPart::with_newest);
  ask_routed_figures(context_, routed, {.limit = limit, .with_newest = with_newest},
                     [done = std::move(done)](std::vector<LogFigures> logs) mutable {
                       std::vector<PartitionDescription> results;
                       results.reserve(logs.size());
                       for (LogFigures& log : logs) results.push_back(description_of_log(std::move(log)));
                       done(std::move(results));
                     });
}

}  // namespace sluice::broker
