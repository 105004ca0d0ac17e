#include "broker/kafka/share/acknowledgements.h"

#include <fmt/format.h>

#include <limits>

namespace sluice::broker {
namespace {

using kafka::AcknowledgeType;

/// Empty: the batch is well formed.
std::string_view flaw_of(const kafka::AcknowledgementBatch& batch, Offset previous_last, bool may_renew) {
  if (batch.first_offset <= previous_last || batch.last_offset < batch.first_offset ||
      batch.last_offset.value == std::numeric_limits<std::int64_t>::max())
    return "the offsets must ascend";
  const auto offsets = static_cast<std::size_t>(batch.last_offset.value - batch.first_offset.value + 1);
  if (batch.acknowledge_types.size() != 1 && batch.acknowledge_types.size() != offsets)
    return "it needs one type, or one for each offset";
  for (const AcknowledgeType type : batch.acknowledge_types) {
    if (type < AcknowledgeType::gap || type > AcknowledgeType::renew) return "a type must be from 0 to 4";
    if (type == AcknowledgeType::renew && !may_renew) return "a renewal needs version 2 and IsRenewAck";
  }
  return {};
}

JobOutcome job_outcome_of(AcknowledgeType type) {
  switch (type) {
    case AcknowledgeType::release: return JobOutcome::retry;
    case AcknowledgeType::reject: return JobOutcome::reject;
    case AcknowledgeType::renew: return JobOutcome::renew;
    default: return JobOutcome::done;
  }
}

void append_outcome(const PartitionId& partition, OffsetRange range, JobOutcome outcome,
                    std::vector<Settlement>& settlements) {
  if (!settlements.empty()) {
    Settlement& last = settlements.back();
    if (last.outcome == outcome && last.jobs.range.to == range.from && last.jobs.partition == partition) {
      last.jobs.range.to = range.to;
      return;
    }
  }
  settlements.push_back({{partition, range}, outcome});
  if (outcome == JobOutcome::retry) settlements.back().reason = "the consumer released it";
  if (outcome == JobOutcome::reject) settlements.back().reason = "the consumer rejected it";
}

}  // namespace

Result<void> append_acknowledgements(const PartitionId& partition, std::span<const kafka::AcknowledgementBatch> batches,
                                     bool may_renew, std::vector<Settlement>& settlements) {
  Offset previous_last{-1};
  for (const kafka::AcknowledgementBatch& batch : batches) {
    if (const std::string_view flaw = flaw_of(batch, previous_last, may_renew); !flaw.empty())
      return fail(Errc::malformed, fmt::format("the acknowledgement of the offsets {} to {} is wrong: {}",
                                               batch.first_offset.value, batch.last_offset.value, flaw));
    previous_last = batch.last_offset;
  }
  for (const kafka::AcknowledgementBatch& batch : batches) {
    Offset from = batch.first_offset;
    for (const AcknowledgeType type : batch.acknowledge_types) {
      const Offset to((batch.acknowledge_types.size() == 1 ? batch.last_offset : from).value + 1);
      append_outcome(partition, {from, to}, job_outcome_of(type), settlements);
      from = to;
    }
  }
  return {};
}

}  // namespace sluice::broker
