#include "client/core/producer/sender.h"

#include <fmt/format.h>

#include "client/core/producer/placer.h"
#include "protocol/native/values.h"

namespace sluice {
namespace {

constexpr std::size_t kMostFramePayload = std::size_t{1} << 20;
constexpr std::size_t kPartHeader = 48;  ///< of a part of PUBLISH, without its topic's name
constexpr Nanos kLeastGrace = std::chrono::milliseconds(50), kMostGrace = std::chrono::seconds(5);

Codec to_codec(Compression compression) {
  switch (compression) {
    case Compression::lz4: return Codec::lz4;
    case Compression::zstd: return Codec::zstd;
    case Compression::none: break;
  }
  return Codec::none;
}

}  // namespace

void ProducerSender::Parcel::add(Partition& partition, OutgoingBatchPtr batch) {
  partition.window.await_answer(*batch);
  bytes += OutgoingBatch::wire(batch).size();
  batches.push_back({&partition, std::move(batch)});
}

void ProducerSender::send_due(const std::vector<Partition*>& partitions) {
  std::map<std::int32_t, Parcel> parcels;
  for (Partition* partition : partitions) look_at(*partition, parcels);
  for (auto& [node, parcel] : parcels) send(parcel);
}

void ProducerSender::look_at(Partition& partition, std::map<std::int32_t, Parcel>& parcels) {
  SendWindow& window = partition.window;
  const SteadyTime now = context_.now();
  const TopicLayout* layout = cluster_.known_topic(partition.topic->name);
  const auto index = static_cast<std::size_t>(partition.index);
  const bool there = layout && index < layout->partitions.size();
  std::optional<Error> gone = there ? std::nullopt : partition.topic->gone;
  if (layout && !there) gone = no_such_partition(*layout, partition.index);
  if (!gone) gone = sequencer_.refusal();
  expire(partition, now, gone);
  if (context_.abandoned || gone || (window.in_flight.empty() && !buffer_.has_waiting(partition))) return;
  if (!layout) cluster_.topic(partition.topic->name, options_.create_topics);
  if (now < window.retry_at) return context_.wake_at(window.retry_at);
  if (!there) return context_.wake_at(now + kMostPause);
  const NodeId leader = layout->partitions[index].leader;
  if (leader.value == 0) {
    cluster_.refresh_layout();
    return retry_later(window);
  }
  Parcel& parcel = parcels[leader.value];
  if (!parcel.connection) parcel.connection = cluster_.connection(leader);
  if (!parcel.connection) {
    window.trouble = cluster_.last_error().message;
    window.disk_is_full = false;
    return context_.wake_at(now + kMostPause);
  }
  if (!sequencer_.prepare(window, layout->id)) return;
  if (window.outstanding == window.in_flight.size()) return take_waiting(partition, layout->compacted, parcel);
  if (window.outstanding != 0) return;  // the retries wait for the other answers
  for (const OutgoingBatchPtr& batch : window.in_flight) parcel.add(partition, batch);
  buffer_.count_retries(window.in_flight.size());
}

void ProducerSender::take_waiting(Partition& partition, bool is_compacted, Parcel& parcel) {
  SendWindow& window = partition.window;
  const bool answers = options_.acks != Acks::none;
  const std::size_t most = context_.idempotent || !answers ? kMostInFlight : 1;
  const SteadyTime now = context_.now();
  // A node takes any sequence from a producer that it does not know. The next batch would overtake a refused one, whose
  // good messages are sent again. A transaction fails as a whole instead.
  const bool is_cautious = answers && !window.is_proven && !context_.transaction;
  while (window.in_flight.size() < most) {
    if (is_cautious && !window.in_flight.empty() && window.in_flight.back()->count() > 1) return;
    OutgoingBatchPtr batch = buffer_.take_due(partition, now, *parcel.connection, parcel.bytes);
    if (!batch) return;
    if (!answers && is_compacted && batch->keyless() != 0) batch = sifter_.fail_keyless(partition, batch);
    if (!batch) continue;
    window.paced_until = now + options_.pace;
    batch->seal(to_codec(options_.compression), sequencer_.number(window, *batch));
    window.in_flight.push_back(batch);
    parcel.add(partition, std::move(batch));
  }
  if (!answers) buffer_.ask_for_turn();  // no answer will bring the loop back
}

void ProducerSender::send(Parcel& parcel) {
  if (parcel.batches.empty()) return;
  std::vector<Sent> frame;
  std::size_t bytes = 0, header = 0;
  const std::size_t most_header = parcel.connection->welcome().max_header_bytes();
  const std::size_t most =
      std::min(kMostFramePayload, parcel.connection->max_frame_bytes() - ProducerContext::kFrameSlack);
  for (Sent& sent : parcel.batches) {
    const std::size_t size = OutgoingBatch::wire(sent.batch).size();
    const std::size_t of_header = sent.partition->topic->name.size() + kPartHeader;
    if (!frame.empty() && (bytes + header + size > most || header + of_header > most_header)) {
      send_frame(*parcel.connection, std::exchange(frame, {}));
      bytes = header = 0;
    }
    bytes += size;
    header += of_header;
    frame.push_back(std::move(sent));
  }
  if (!frame.empty()) send_frame(*parcel.connection, std::move(frame));
}

/// Without acknowledgements, the node does not tell which batches were too large.
void ProducerSender::refuse_too_large(std::vector<Sent>& batches) {
  std::erase_if(batches, [this](const Sent& sent) {
    const ProducerBuffer::Topic& topic = *sent.partition->topic;
    const std::size_t bytes = OutgoingBatch::wire(sent.batch).size();
    if (bytes <= topic.max_message_bytes()) return false;
    const Error error = make_error(ErrorCode::too_large,
                                   fmt::format("a batch for '{}' has {} bytes, and its max.message.bytes allows {}",
                                               topic.name, bytes, topic.max_message_bytes()));
    sent.partition->window.stop_awaiting(*sent.batch);
    outcomes_.resolve(*sent.partition, sent.batch, nullptr, &error);
    return true;
  });
}

/// An older node would ignore the condition, and store the batch.
void ProducerSender::refuse_unfit_conditions(const Connection& connection, std::vector<Sent>& batches) {
  const bool is_too_old = (connection.welcome().features() & native::kFeatureConditions) == 0;
  std::erase_if(batches, [&](const Sent& sent) {
    if (!sent.batch->condition) return false;
    const std::string& topic = sent.partition->topic->name;
    const TopicLayout* const layout = cluster_.known_topic(topic);
    const bool is_replaced = layout != nullptr && sent.batch->condition->topic.value_or(layout->id) != layout->id;
    if (!is_too_old && !is_replaced) return false;
    sent.partition->window.stop_awaiting(*sent.batch);
    conditional_refused(
        *sent.partition, sent.batch,
        is_replaced
            ? make_error(ErrorCode::unknown_topic_id, fmt::format("'{}' was deleted and made anew", topic))
            : make_error(ErrorCode::unsupported, "this broker is too old for conditional writes; upgrade the broker"));
    context_.wake_at(context_.now());  // for the batches behind it
    return true;
  });
}

void ProducerSender::send_frame(Connection& connection, std::vector<Sent> batches) {
  if (options_.acks == Acks::none) refuse_too_large(batches);
  refuse_unfit_conditions(connection, batches);
  if (batches.empty()) return;
  native::pb::Publish publish;
  if (context_.transaction) publish.set_transactional_id(context_.transaction->id);
  publish.set_acks(options_.acks == Acks::all      ? native::pb::ACKS_ALL
                   : options_.acks == Acks::leader ? native::pb::ACKS_LEADER
                                                   : native::pb::ACKS_NONE);
  const Nanos time = std::min<Nanos>(ProducerContext::kMostPublishTime, options_.delivery_timeout);
  publish.set_timeout_ms(
      static_cast<std::uint32_t>(std::max<std::int64_t>(std::chrono::duration_cast<Millis>(time).count(), 1)));
  std::vector<SharedBytes> payload;
  payload.reserve(batches.size());
  std::size_t bytes = 0;
  for (const Sent& sent : batches) {
    auto* part = publish.add_parts();
    const auto& condition = sent.batch->condition;
    if (condition) {
      part->set_unchanged_since(condition->unchanged_since);
      part->set_most_partitions(condition->most_partitions);
    }
    if (condition && condition->topic)
      part->set_topic_id(native::topic_id_bytes(*condition->topic));
    else
      part->set_topic(sent.partition->topic->name);
    part->set_partition(sent.partition->index);
    payload.push_back(OutgoingBatch::wire(sent.batch));
    part->set_batch_bytes(static_cast<std::uint32_t>(payload.back().size()));
    bytes += payload.back().size();
    ++sent.batch->attempts;
  }
  buffer_.count_sent(batches.size());
  if (options_.acks == Acks::none) {
    const auto refused = connection.too_large(native::FrameKind::publish, publish, payload);
    if (!refused) connection.send(native::FrameKind::publish, 0, publish, payload);
    for (const Sent& sent : batches) {
      sent.partition->window.stop_awaiting(*sent.batch);
      outcomes_.resolve(*sent.partition, sent.batch, nullptr, refused ? &*refused : nullptr);
    }
    return;
  }
  connection.publish_begins(bytes);
  const ConnectionPtr held = connection.shared_from_this();
  connection.ask(native::FrameKind::publish, publish, payload,
                 context_.now() + time + std::clamp(time / 10, kLeastGrace, kMostGrace),
                 [this, owner = context_.shared_from_this(), held, bytes,
                  batches = std::move(batches)](const Result<native::Frame>& answer) {
                   held->publish_ended(bytes);
                   answered(batches, answer);
                 });
}

}  // namespace sluice
