// The stored form of a PartitionState in checkpoints (partition_state.proto). Equal
// states give equal bytes. The input is untrusted, so every invariant is checked.
#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "broker/core/partition/partition_impl.h"
#include "broker/core/partition/partition_state.h"
#include "broker/core/partition/partition_state.pb.h"
#include "broker/core/partition/producer_codec.h"
#include "broker/core/stored_values.h"

namespace sluice::broker {
namespace {

constexpr std::uint32_t kPartitionVersion = 1;
constexpr std::uint32_t kMemoryVersion = 2;  ///< of a memory topic: a reader of version 1 must not take it for a log

Result<EpochHistory> load_epochs(const pb::PartitionState& from) {
  std::vector<EpochStart> entries;
  if (static_cast<std::size_t>(from.epochs_size()) > EpochHistory::kMaxEpochs) {
    return malformed_partition(
        fmt::format("{} leader epochs are more than {}", from.epochs_size(), EpochHistory::kMaxEpochs));
  }
  entries.reserve(static_cast<std::size_t>(from.epochs_size()));
  for (const pb::EpochStart& entry : from.epochs()) {
    entries.push_back({LeaderEpoch(entry.epoch()), Offset(entry.start())});
  }
  auto history = EpochHistory::restore(std::move(entries), Offset(from.start_offset()), Offset(from.end_offset()));
  if (!history) return malformed_partition("its leader epochs do not ascend within the log");
  return *std::move(history);
}

}  // namespace

std::string PartitionState::Impl::encode_head() const {
  pb::PartitionState message;
  message.set_version(in_memory() ? kMemoryVersion : kPartitionVersion);
  message.set_topic_id(store_topic_id(id.topic));
  message.set_index(id.index.value);
  message.set_epoch_base(epoch_base.value);
  store_settings(settings, *message.mutable_settings());
  // Only the leader of a memory topic has the records of a life, so the stored form has none.
  message.set_start_offset(in_memory() ? reserved_end.value : start.value);
  message.set_end_offset(in_memory() ? reserved_end.value : end.value);
  if (in_memory()) return serialized(message);
  message.set_behind_committed(end.value - committed_end.value);
  message.set_gaps_end(gaps_end.value);
  message.set_aborted_before_start(aborted_before_start);
  for (const EpochStart& entry : epochs.entries()) {
    pb::EpochStart& stored = *message.add_epochs();
    stored.set_epoch(entry.epoch.value);
    stored.set_start(entry.start.value);
  }
  return serialized(message);
}

std::string PartitionState::encode() const {
  std::string bytes = impl_->encode_head();
  if (in_memory() || !impl_->producers) return bytes;
  ProducerEncoder encoder;
  for (const auto& [id, state] : impl_->producers->map())
    if (impl_->producers->find(id) != nullptr) encoder.append(id, state, bytes);
  return bytes;
}

Result<PartitionState> PartitionState::decode(std::string_view bytes, std::shared_ptr<ProducerBudget> producers,
                                              std::shared_ptr<const ProducerExpiry> expiry) {
  pb::PartitionState message;
  if (bytes.size() > std::numeric_limits<std::int32_t>::max() ||
      !message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return malformed_partition(fmt::format("its {} bytes are no such message", bytes.size()));
  }
  if (message.version() > kMemoryVersion) {
    return fail(Errc::unsupported, fmt::format("stored partition: version {} is newer than {}, which this build reads",
                                               message.version(), kMemoryVersion));
  }
  const Result<TopicId> topic = load_topic_id(message.topic_id());
  if (!topic) return malformed_partition(topic.error().message);
  const Result<TopicSettings> settings = load_settings(message.settings());
  if (!settings) return malformed_partition(settings.error().message);
  const bool in_memory = settings->storage == TopicStorage::memory;
  if (message.version() != (in_memory ? kMemoryVersion : kPartitionVersion) || message.index() < 0 ||
      message.epoch_base() < 0 || message.start_offset() < 0 || message.end_offset() < message.start_offset()) {
    return malformed_partition(fmt::format("version {}, partition {}, epoch base {}, offsets {} to {}",
                                           message.version(), message.index(), message.epoch_base(),
                                           message.start_offset(), message.end_offset()));
  }
  if (in_memory && (message.start_offset() != message.end_offset() || message.end_offset() < 1 ||
                    message.epochs_size() > 0 || message.producers_size() > 0)) {
    return malformed_partition(
        fmt::format("a memory topic's partition holds offsets {} to {}, {} leader epochs and {} producers",
                    message.start_offset(), message.end_offset(), message.epochs_size(), message.producers_size()));
  }
  Result<EpochHistory> epochs = load_epochs(message);
  if (!epochs) return fail(std::move(epochs.error()));

  auto impl =
      std::make_unique<Impl>(PartitionId{*topic, PartitionIndex(message.index())}, LeaderEpoch(message.epoch_base()),
                             *settings, std::move(producers), std::move(expiry));
  impl->start = Offset(message.start_offset());
  impl->end = impl->speculative_end = Offset(message.end_offset());
  if (message.behind_committed() < 0 || message.behind_committed() > message.end_offset())
    return malformed_partition("its last committed record lies outside of the log");
  impl->committed_end = Offset(message.end_offset() - message.behind_committed());
  if (!in_memory) impl->gaps_end = Offset(message.gaps_end());
  if (const std::int64_t aborted = message.aborted_before_start();
      !in_memory && aborted > 0 && aborted <= impl->start.value)
    impl->aborted_before_start = aborted;
  if (in_memory) impl->reserved_end = impl->end;
  impl->epochs = *std::move(epochs);
  if (!impl->epochs.entries().empty() && impl->epochs.entries().front().epoch < impl->epoch_base) {
    return malformed_partition("its first leader epoch is below its epoch base");
  }
  std::int64_t least_id = 0;
  for (const pb::Producer& stored : message.producers()) {
    if (stored.id() < least_id || stored.id() == std::numeric_limits<std::int64_t>::max()) {
      return malformed_partition(fmt::format("its producers do not ascend at {}", stored.id()));
    }
    least_id = stored.id() + 1;
    const Result<ProducerState> state = load_producer(stored, impl->end);
    if (!state) return fail(state.error());
    // Release 0.3 stored no `gaps_end`.
    if (message.gaps_end() == 0 && (state->in_transaction() || stored.last_number() != 0)) impl->gaps_end = impl->end;
    if (!impl->producer_table().restore(ProducerId(stored.id()), *state))
      return malformed_partition(fmt::format("two transactions begin at offset {}", stored.open_from()));
  }
  return PartitionState(std::move(impl));
}

}  // namespace sluice::broker
