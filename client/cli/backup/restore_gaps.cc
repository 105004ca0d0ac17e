#include "client/cli/backup/restore_gaps.h"

#include <fmt/format.h>

#include <thread>

#include "client/cli/backup/backup_partition.h"
#include "client/cli/backup/batch_packer.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kRestoredBatchBytes = std::size_t{512} << 10;
/// A larger chunk is an uncompressed batch of its own, so that compaction reads only its head.
constexpr std::size_t kSmallChunksBytes = std::size_t{64} << 10;
constexpr auto kSendAgainAfter = std::chrono::milliseconds(100);

bool ends_at(const RestoreContext& context, const TopicPartition& name, Offset end) {
  const auto told = context.client.admin().offsets({{name, Position::end(), true}}, context.timeout).get();
  return told && told->front().offset == end.value;
}

/// Other nodes may not know a new topic yet.
bool may_pass(const Error& error) {
  return error.retriable || error.code == ErrorCode::connection_lost || error.code == ErrorCode::not_connected ||
         error.code == ErrorCode::unknown_topic;
}

Outcome send_at_its_offset(const RestoreContext& context, const TopicPartition& name, ByteSpan batch) {
  const BatchHeader header = *parse_batch_header(batch);
  const auto deadline = std::chrono::steady_clock::now() + context.timeout;
  for (bool again = false; !context.crew.stopped(); again = true) {
    const auto sent = context.client.admin().restore_batch(name, as_text(batch), context.timeout).get();
    const bool is_taken = !sent && sent.error().code == ErrorCode::conflict;
    // An earlier try without an answer may have taken the offset.
    if (sent || (is_taken && again && ends_at(context, name, header.next_offset()))) break;
    if (!(is_taken ? again : may_pass(sent.error())) || std::chrono::steady_clock::now() >= deadline)
      return Problem{
          fmt::format("'{}' partition {}: {}", name.topic, name.partition, sent.error().message),
          is_taken ? "stop the programs that write to it while it is restored" : std::string(sent.error().advice())};
    std::this_thread::sleep_for(kSendAgainAfter);
  }
  context.crew.did(static_cast<std::uint64_t>(header.record_count), batch.size());
  return {};
}

Record record_of(const RecordView& view) {
  Record record{.offset = view.offset.value,
                .timestamp_ms = view.timestamp_ms,
                .encoded_headers = as_text(view.headers),
                .header_count = view.header_count};
  if (view.key) record.key = as_text(*view.key);
  if (view.value) record.value = as_text(*view.value);
  return record;
}

BatchPacker packer_for(const BackupPartition& partition, bool has_chunks, BatchPacker::Sink sink) {
  return {partition.start, has_chunks ? Codec::none : Codec::lz4, has_chunks ? kSmallChunksBytes : kRestoredBatchBytes,
          std::move(sink)};
}

}  // namespace

std::uint64_t restored_bytes(const std::filesystem::path& directory, const BackupTopic& topic, bool has_chunks) {
  ReadMemory memory;
  std::uint64_t bytes = 0;
  for (std::size_t index = 0; index < topic.partitions.size(); ++index) {
    BatchPacker packer = packer_for(topic.partitions[index], has_chunks, [&](ByteSpan batch) {
      bytes += batch.size();
      return Outcome();
    });
    (void)read_partition(directory, topic.name, index, topic.partitions[index], memory,
                         [&](const RecordView& record) { return !packer.add(record_of(record)); });
    (void)packer.flush();
  }
  return bytes;
}

Outcome send_records_with_gaps(const RestoreContext& context, const BackupTopic& topic, const BucketContents* bucket) {
  ReadMemory memory;
  Outcome refused;
  for (std::size_t index = 0; index < topic.partitions.size() && !refused && !context.crew.stopped(); ++index) {
    const TopicPartition name{topic.name, static_cast<std::int32_t>(index)};
    BatchPacker packer = packer_for(topic.partitions[index], bucket != nullptr,
                                    [&](ByteSpan batch) { return send_at_its_offset(context, name, batch); });
    const auto pack = [&](const RecordView& record) {
      if (bucket == nullptr || bucket->keeps(name.partition, record)) refused = packer.add(record_of(record));
      return !refused && !context.crew.stopped();
    };
    if (auto damaged = read_partition(context.directory, topic.name, index, topic.partitions[index], memory, pack))
      return damaged;
    if (!refused) refused = packer.flush();
  }
  return refused;
}

}  // namespace sluice::cli
