#include "client/core/producer/sifter.h"

#include <fmt/format.h>

namespace sluice {

bool BatchSifter::can_blame_a_message(ErrorCode code) {
  return code == ErrorCode::invalid_record || code == ErrorCode::invalid_timestamp || code == ErrorCode::too_large;
}

void BatchSifter::sift(Partition& partition) {
  SendWindow& window = partition.window;
  std::deque<OutgoingBatchPtr> again = std::exchange(window.in_flight, {});
  // The sequences are unused, unless an earlier attempt can still arrive, or a later batch was stored.
  for (const OutgoingBatchPtr& batch : again)
    window.must_renew |= std::exchange(batch->attempts, 0) > 1 || batch->ambiguous || batch->overtaken;
  const OutgoingBatchPtr refused = std::move(again.front());
  again.pop_front();
  window.next_sequence = refused->identity().sequence;
  window.is_proven = false;
  window.retry_at = SteadyTime(0);

  const std::vector<OutgoingBatchPtr> parts = narrow_down(partition, refused);
  if (refused->overtaken) {
    const Error too_late = caused_by(*refused->refusal, refused->refusal->code, true,
                                     "later messages were stored first, after the node had refused this one's batch: ");
    for (const OutgoingBatchPtr& part : parts) outcomes_.fail(partition, *part, too_late);
  } else {
    again.insert(again.begin(), parts.begin(), parts.end());
  }
  buffer_.put_back(partition, again);
}

std::vector<OutgoingBatchPtr> BatchSifter::narrow_down(const Partition& partition, const OutgoingBatchPtr& batch) {
  const Error& refusal = *batch->refusal;
  if (batch->ambiguous) {  // the node checks the messages before it looks for a duplicate
    outcomes_.fail(partition, *batch, after_unanswered_attempt(refusal));
  } else if (refusal.code == ErrorCode::invalid_record && batch->keyless() != 0) {
    if (OutgoingBatchPtr rest = fail_keyless(partition, batch)) return {std::move(rest)};
  } else if (batch->count() == 1 || (refusal.code == ErrorCode::invalid_timestamp && batch->has_one_time())) {
    outcomes_.fail(partition, *batch, refusal);
  } else {
    const auto halves = batch->divide(OutgoingBatch::Division::in_halves);
    buffer_.count_division(*batch, halves);
    return {halves.begin(), halves.end()};
  }
  return {};
}

OutgoingBatchPtr BatchSifter::fail_keyless(const Partition& partition, const OutgoingBatchPtr& batch) {
  OutgoingBatch::Parts parts = {nullptr, batch};
  if (batch->keyless() != batch->count()) {
    parts = batch->divide(OutgoingBatch::Division::keyed_and_keyless);
    buffer_.count_division(*batch, parts);
  }
  outcomes_.fail(
      partition, *parts[1],
      make_error(ErrorCode::invalid_record,
                 fmt::format("the topic '{}' is compacted, and this record has no key; give each record a key",
                             partition.topic->name)));
  return parts[0];
}

}  // namespace sluice
