#include "broker/service/records/condition_check.h"

#include "broker/core/cluster/levels.h"

namespace sluice::broker {

Result<void> allows_condition(const ServiceContext& context, const TopicSettings& topic, const BatchHeader& batch,
                              Acks acks) {
  if (acks != Acks::all) return fail(Errc::invalid_argument, "a conditional batch needs acks=all");
  if (batch.transactional()) return fail(Errc::invalid_argument, "a conditional batch can't be part of a transaction");
  if (topic.storage == TopicStorage::memory)
    return fail(Errc::invalid_argument, "a conditional batch needs a topic on disk, and this is a memory topic");
  // A condition stores nothing new, so a single node can still go back to an older release.
  if (context.nodes == nullptr || context.view.level() >= kLevelOfTransactions) return {};
  if (context.view.level() == 0) return fail(Errc::not_ready, "the cluster is starting; retry");
  return fail(
      Errc::unsupported,
      "the cluster may still have nodes of an older release, which has no conditional writes: upgrade all nodes, "
      "and run `sluice cluster upgrade --finish`");
}

}  // namespace sluice::broker
