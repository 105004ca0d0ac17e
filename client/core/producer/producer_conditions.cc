// Conditional batches (producer.h). Each has the messages of one call. It travels alone, because a refused batch uses
// no sequences, and the next batch takes them.
#include <fmt/core.h>

#include "client/core/producer/producer.h"

namespace sluice {

Result<void> Producer::Impl::send_if(std::string_view topic, std::span<const Message> messages,
                                     OutgoingBatch::Condition condition, Callback<void(Result<Published>)> call,
                                     Then next) {
  if (options_.acks != Acks::all)
    return make_error(ErrorCode::invalid_argument, "publish_if() needs a producer with Acks::all");
  if (condition.unchanged_since < 0)
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("{} is no offset for publish_if(): they begin at 0", condition.unchanged_since));
  auto batch = std::make_shared<OutgoingBatch>();
  batch->condition = condition;
  for (const Message& message : messages) {
    if (!message.key) return make_error(ErrorCode::invalid_argument, "publish_if() needs a message with a key");
    batch->add(message, time_of(message));
  }
  return send(topic, messages.front(), 0, std::move(call), next, std::move(batch));
}

void Producer::Impl::put_conditional(Topic& topic, const Message& first, OutgoingBatchPtr batch,
                                     std::uint64_t generation, Callback<void(Result<Published>)> call) {
  Partition& partition = *topic.partitions[static_cast<std::size_t>(choose(topic, first))];
  const auto count = static_cast<std::size_t>(batch->count());
  counts_.sent += count - 1;  // take() has counted the first
  counts_.waiting += count - 1;
  buffered_ += batch->bytes();
  begun(generation);
  batch->number = ++last_number_;
  batch->generation = generation;
  batch->calls.emplace_back(0, std::move(call));
  if (options_.on_delivery) batch->tags.resize(count);
  partition.waiting.push_back(std::move(batch));
  partition.added = true;
  list(partition);
  wake();  // it ends the linger of the batch before it
}

/// An older node would ignore the condition, and store the batch.
void Producer::Impl::refuse_unfit_conditions(const Connection& connection, std::vector<Sent>& batches) {
  const bool is_too_old = (connection.welcome().features() & native::kFeatureConditions) == 0;
  std::erase_if(batches, [&](const Sent& sent) {
    if (!sent.batch->condition) return false;
    const std::string& topic = sent.partition->topic->name;
    const TopicLayout* const layout = core_->cluster.known_topic(topic);
    const bool is_replaced = layout != nullptr && sent.batch->condition->topic.value_or(layout->id) != layout->id;
    if (!is_too_old && !is_replaced) return false;
    sent.batch->outstanding = false;
    --sent.partition->outstanding;
    conditional_refused(
        *sent.partition, sent.batch,
        is_replaced
            ? make_error(ErrorCode::unknown_topic_id, fmt::format("'{}' was deleted and made anew", topic))
            : make_error(ErrorCode::unsupported, "this broker is too old for conditional writes; upgrade the broker"));
    wake_at(core_->runtime->clock().steady());  // for the batches behind it
    return true;
  });
}

void Producer::Impl::conditional_refused(Partition& partition, const OutgoingBatchPtr& batch, const Error& error) {
  // The node looks for a duplicate first. Without idempotence, a batch may conflict with its own earlier attempt.
  if (batch->ambiguous && !(idempotent_ && error.code == ErrorCode::conflict)) {
    partition.must_renew = true;
    const Error in_doubt =
        caused_by(error, ErrorCode::outcome_unknown, false, "an earlier attempt got no answer, and ");
    return resolve(partition, batch, nullptr, &in_doubt);
  }
  partition.must_renew |= error.code != ErrorCode::conflict && batch->attempts > 1;  // a full disk may store it later
  partition.next_sequence = batch->identity().sequence;
  partition.trouble.clear();
  resolve(partition, batch, nullptr, &error);
}

}  // namespace sluice
