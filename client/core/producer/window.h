// The batches of one partition that were sent and have no outcome yet, with their sequences and retries.
// Thread safety: the loop's thread. Owner: the partition's entry in ProducerBuffer, which never changes it.
#pragma once

#include <deque>
#include <string>

#include "client/core/producer/outgoing_batch.h"

namespace sluice {

struct SendWindow {
  void await_answer(OutgoingBatch& batch) {
    batch.outstanding = true;
    batch.refusal.reset();
    ++outstanding;
  }
  /// Returns false if the batch has not waited for an answer.
  bool stop_awaiting(OutgoingBatch& batch) {
    if (!std::exchange(batch.outstanding, false)) return false;
    --outstanding;
    return true;
  }
  void note_stored(const OutgoingBatchPtr& batch) {
    for (auto earlier = in_flight.begin(); *earlier != batch; ++earlier) (*earlier)->overtaken = true;
    is_proven = true;
    pause = Nanos(0);
    trouble.clear();
    disk_is_full = false;
  }
  bool counts_under(const OutgoingBatch::Identity& identity) const {
    return producer == identity.id && epoch == identity.epoch;
  }

  std::deque<OutgoingBatchPtr> in_flight;
  std::size_t outstanding = 0;  ///< those of them that wait for an answer
  SteadyTime paced_until{0};

  ProducerId producer{-1};  ///< next_sequence counts under this id and epoch
  std::int16_t epoch = -1;
  std::int32_t next_sequence = 0;
  std::optional<TopicId> counted_in;  ///< the topic in which next_sequence counts
  bool must_renew = false;            ///< it goes on with the next epoch only
  bool is_proven = false;  ///< the node has stored a batch since the epoch began, and since the last bad message

  SteadyTime retry_at{0};
  Nanos pause{0};
  std::string trouble;        ///< why the last attempt failed; empty if it did not
  bool disk_is_full = false;  ///< that was the reason
};

}  // namespace sluice
