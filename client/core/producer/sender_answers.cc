// An answer, or the lack of one, leads to an outcome or a retry. See sender.h.
#include <fmt/format.h>

#include "client/core/producer/sender.h"

namespace sluice {
namespace {

constexpr std::uint32_t kMostCorrupt = 3;

bool leaves_in_doubt(ErrorCode code) {
  return code == ErrorCode::connection_lost || code == ErrorCode::timed_out || code == ErrorCode::leadership_lost;
}

}  // namespace

void ProducerSender::answered(const std::vector<Sent>& batches, const Result<native::Frame>& answer) {
  native::pb::Published told;
  std::optional<Error> whole;
  if (!answer)
    whole = answer.error();
  else if (!parse_header(*answer, told) || static_cast<std::size_t>(told.parts_size()) != batches.size())
    whole = make_error(ErrorCode::connection_lost, "PUBLISHED does not answer what was asked", true);
  for (std::size_t i = 0; i < batches.size(); ++i) {
    Partition& partition = *batches[i].partition;
    SendWindow& window = partition.window;
    const OutgoingBatchPtr& batch = batches[i].batch;
    if (!window.stop_awaiting(*batch)) continue;  // it was given up meanwhile
    const auto* part = whole ? nullptr : &told.parts(static_cast<int>(i));
    if (part && !part->has_error()) {
      window.note_stored(batch);
      outcomes_.resolve(partition, batch, part, nullptr);
    } else {
      refused(partition, batch, whole ? *whole : to_public(part->error()));
    }
    if (window.outstanding == 0 && !window.in_flight.empty() && window.in_flight.front()->refusal)
      sifter_.sift(partition);
  }
  context_.pump();
}

void ProducerSender::refused(Partition& partition, const OutgoingBatchPtr& batch, const Error& error) {
  SendWindow& window = partition.window;
  const bool first = window.in_flight.front() == batch;
  if (error.code == ErrorCode::duplicate_sequence) return outcomes_.resolve(partition, batch, nullptr, nullptr);
  window.trouble = error.message;
  if (error.code == ErrorCode::no_space && !std::exchange(window.disk_is_full, true))
    outcomes_.warn_of_delay(*partition.topic, error);
  if (leaves_in_doubt(error.code)) {
    batch->ambiguous = true;
    if (error.code == ErrorCode::leadership_lost) cluster_.refresh_layout();
    return retry_later(window);
  }
  if (error.code == ErrorCode::out_of_order_sequence && context_.idempotent && !(first && context_.transaction)) {
    if (first) {
      // All before it succeeded, so the node has forgotten them; it would know this one had it been appended.
      batch->ambiguous = false;
      window.must_renew = true;
    }
    return retry_later(window);
  }
  if (error.code == ErrorCode::corrupt && batch->attempts < kMostCorrupt) return retry_later(window);
  // The next layout shows whether the topic is gone or was created again.
  const bool missing = error.code == ErrorCode::unknown_topic || error.code == ErrorCode::unknown_topic_id;
  if (error.code == ErrorCode::not_leader || missing) cluster_.refresh_layout();
  if (error.retriable || missing) return retry_later(window);
  if (batch->condition && error.code != ErrorCode::invalid_producer_epoch)
    return conditional_refused(partition, batch, error);
  if (error.code == ErrorCode::unauthorized) {
    // A new identity for each denied batch would use up the node's producers. The first batch that is allowed again
    // gets out_of_order_sequence, and asks for one.
    const Error in_doubt = after_unanswered_attempt(error);
    return outcomes_.resolve(partition, batch, nullptr, batch->ambiguous ? &in_doubt : &error);
  }
  if (BatchSifter::can_blame_a_message(error.code) && !context_.transaction) {
    batch->refusal = error;
    return;
  }
  // The error is final. The batch did not use its sequences, so the batches behind it need new ones.
  window.must_renew = true;
  outcomes_.resolve(partition, batch, nullptr, &error);
}

void ProducerSender::conditional_refused(Partition& partition, const OutgoingBatchPtr& batch, const Error& error) {
  SendWindow& window = partition.window;
  // The node looks for a duplicate first. Without idempotence, a batch may conflict with its own earlier attempt.
  if (batch->ambiguous && !(context_.idempotent && error.code == ErrorCode::conflict)) {
    window.must_renew = true;
    const Error in_doubt = after_unanswered_attempt(error);
    return outcomes_.resolve(partition, batch, nullptr, &in_doubt);
  }
  window.must_renew |= error.code != ErrorCode::conflict && batch->attempts > 1;  // a full disk may store it later
  window.next_sequence = batch->identity().sequence;
  window.trouble.clear();
  outcomes_.resolve(partition, batch, nullptr, &error);
}

/// The pause doubles with each attempt that failed, not with each of the batches that were under way in it.
void ProducerSender::retry_later(SendWindow& window) {
  const SteadyTime now = context_.now();
  if (now < window.retry_at) return;
  window.pause = std::clamp(2 * window.pause, ProducerContext::kLeastPause, kMostPause);
  const auto half = static_cast<std::uint64_t>(window.pause.count() / 2);
  window.retry_at = now + Nanos(static_cast<std::int64_t>(half + context_.core->runtime->random().below(half)));
  context_.wake_at(window.retry_at);
}

/// Gives up what could not be published in time; everything, once the partition is gone.
void ProducerSender::expire(Partition& partition, SteadyTime now, const std::optional<Error>& gone) {
  SendWindow& window = partition.window;
  const bool all = context_.abandoned || gone;
  const auto late = [&](const OutgoingBatch& batch) { return all || batch.has_waited(options_.delivery_timeout, now); };
  std::vector<OutgoingBatchPtr> unknown, failed;
  if (!window.in_flight.empty() && (context_.abandoned || window.outstanding == 0) && late(*window.in_flight.front())) {
    window.must_renew = true;
    for (const OutgoingBatchPtr& batch : window.in_flight) {
      if (window.stop_awaiting(*batch)) batch->ambiguous = true;
      if (batch->ambiguous)
        unknown.push_back(batch);
      else if (late(*batch))
        failed.push_back(batch);
    }
  }
  const std::vector<OutgoingBatchPtr> never_sent = buffer_.take_late(partition, now, all);
  if (unknown.empty() && failed.empty() && never_sent.empty()) return;
  const std::string where = fmt::format("'{}' partition {}", partition.topic->name, partition.index);
  const std::string why = window.trouble.empty() ? "" : ": " + window.trouble;
  const Error in_doubt = make_error(ErrorCode::outcome_unknown,
                                    fmt::format("messages for {} were sent and not answered in time{}", where, why));
  const Error in_vain =
      gone ? *gone
      : context_.abandoned
          ? make_error(ErrorCode::closed, "the producer was closed before messages for " + where + " were published")
          : make_error(window.disk_is_full ? ErrorCode::no_space : ErrorCode::timed_out,
                       fmt::format("messages for {} could not be published in time{}", where, why), true);
  for (const OutgoingBatchPtr& batch : unknown) outcomes_.resolve(partition, batch, nullptr, &in_doubt);
  for (const OutgoingBatchPtr& batch : failed) outcomes_.resolve(partition, batch, nullptr, &in_vain);
  for (const OutgoingBatchPtr& batch : never_sent) outcomes_.fail(partition, *batch, in_vain);
}

}  // namespace sluice
