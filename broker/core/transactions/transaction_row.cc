#include "broker/core/transactions/transaction_row.h"

#include <fmt/format.h>

#include "broker/core/stored_values.h"
#include "broker/core/transactions/transaction_row.pb.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

/// Applications append to the name of their group, which may have 1,024 bytes.
constexpr std::size_t kMostTransactionalIdBytes = 2'048;

void store_identity(ProducerIdentity identity, pb::TransactionRow::Identity& into) {
  into.set_id(identity.id.value);
  into.set_epoch(identity.epoch);
}

bool is_identity(const pb::TransactionRow::Identity& stored) {
  return stored.id() >= 0 && stored.epoch() >= 0 && stored.epoch() <= kLastWriterEpoch + 1;
}

ProducerIdentity load_identity(const pb::TransactionRow::Identity& stored) {
  return {ProducerId(stored.id()), static_cast<std::int16_t>(stored.epoch())};
}

}  // namespace

Marker TransactionRow::marker(LeaderEpoch coordinator_epoch) const {
  return {.producer = in_markers.id,
          .producer_epoch = in_markers.epoch,
          .decision = state == TransactionState::prepare_commit ? Decision::commit : Decision::abort,
          .coordinator_epoch = coordinator_epoch,
          .number = number};
}

std::string encode_transaction(const TransactionRow& row) {
  pb::TransactionRow stored;
  store_identity(row.producer, *stored.mutable_producer());
  if (row.previous) store_identity(*row.previous, *stored.mutable_previous());
  if (is_ending(row.state)) store_identity(row.in_markers, *stored.mutable_in_markers());
  stored.set_state(static_cast<std::uint32_t>(row.state));
  stored.set_timeout_ms(static_cast<std::int32_t>(row.timeout.count()));
  stored.set_start_ms(row.start_ms);
  stored.set_changed_ms(row.changed_ms);
  stored.set_number(row.number);
  stored.set_owner(row.owner);
  stored.set_attached(row.attached);
  for (auto at = row.partitions.begin(); at != row.partitions.end();) {
    const TopicId id = at->topic;
    pb::TransactionRow::Topic& topic = *stored.add_topics();
    topic.set_id(store_topic_id(id));
    for (; at != row.partitions.end() && at->topic == id; ++at) topic.add_partitions(at->index.value);
  }
  for (const auto& [partition, abort] : row.aborts) {
    pb::TransactionRow::Abort& added = *stored.add_aborts();
    added.set_topic(store_topic_id(partition.topic));
    added.set_partition(partition.index.value);
    added.set_number(abort.number);
    added.set_time_ms(abort.time_ms);
  }
  return serialized(stored);
}

Result<TransactionRow> decode_transaction(std::string_view bytes) {
  pb::TransactionRow stored;
  if (!stored.ParseFromString(bytes) || !is_identity(stored.producer()) || !is_identity(stored.in_markers()) ||
      stored.state() > static_cast<std::uint32_t>(TransactionState::complete_abort) || stored.timeout_ms() < 0 ||
      stored.number() < 0)
    return fail(Errc::malformed, "the row of a transactional id can't be read");
  TransactionRow row{.producer = load_identity(stored.producer()),
                     .in_markers = load_identity(stored.in_markers()),
                     .state = static_cast<TransactionState>(stored.state()),
                     .timeout = Millis(stored.timeout_ms()),
                     .start_ms = stored.start_ms(),
                     .changed_ms = stored.changed_ms(),
                     .number = stored.number(),
                     .owner = stored.owner(),
                     .attached = stored.attached()};
  if (stored.has_previous()) row.previous = load_identity(stored.previous());
  for (const pb::TransactionRow::Topic& topic : stored.topics()) {
    const auto id = load_topic_id(topic.id());
    if (!id) return fail(id.error());
    for (const std::int32_t index : topic.partitions()) row.partitions.insert({*id, PartitionIndex(index)});
  }
  for (const pb::TransactionRow::Abort& abort : stored.aborts()) {
    const auto id = load_topic_id(abort.topic());
    if (!id) return fail(id.error());
    row.aborts[{*id, PartitionIndex(abort.partition())}] = {abort.number(), abort.time_ms()};
  }
  return row;
}

Result<void> check_transactional_id(std::string_view id) {
  if (!id.empty() && id.size() <= kMostTransactionalIdBytes && is_utf8(id)) return {};
  return fail(Errc::invalid_argument,
              fmt::format("a transactional id is UTF-8 text of 1 to {} bytes", kMostTransactionalIdBytes));
}

Error no_transactional_id(std::string_view id) {
  return {Errc::unknown_transaction,
          fmt::format("there is no transactional id '{}': it has expired, or no producer has initialised it", id)};
}

}  // namespace sluice::broker
