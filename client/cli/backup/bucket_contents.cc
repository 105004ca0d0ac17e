#include "client/cli/backup/bucket_contents.h"

#include <algorithm>
#include <set>

#include "client/cli/backup/backup_partition.h"
#include "protocol/platform/bucket_names.h"

namespace sluice::cli {
namespace {

bool has_chunk(const ObjectRow& row, const ChunkCensus::Chunk& chunk) {
  const auto behind = std::ranges::upper_bound(row.extents, chunk.number, {}, &ObjectExtent::first_chunk);
  if (chunk.partition != row.partition || behind == row.extents.begin()) return false;
  const ObjectExtent& extent = *std::prev(behind);
  return chunk.number - extent.first_chunk < row.chunks_of(extent) && chunk.offset >= extent.offset &&
         chunk.offset <= extent.last_offset;
}

}  // namespace

std::vector<BackupBucket> buckets_of(const Backup& backup) {
  std::map<std::string_view, std::size_t> data;
  std::vector<BackupBucket> buckets;
  // The name of a data topic comes before that of its index.
  for (std::size_t at = 0; at < backup.topics.size(); ++at) {
    const BackupTopic& topic = backup.topics[at];
    const auto part = bucket_of_topic(topic.name);
    if (!part || topic.has_policy("delete")) continue;
    if (!part->is_index)
      data[part->bucket] = at;
    else if (data.contains(part->bucket) && topic.partitions.size() == 1)
      buckets.push_back({std::string(part->bucket), at, data[part->bucket]});
  }
  return buckets;
}

void choose_topics(Backup& backup, const std::function<bool(const std::string&)>& is_chosen) {
  std::set<std::string> of_buckets;
  for (const BackupBucket& bucket : buckets_of(backup)) {
    const std::string &index = backup.topics[bucket.index].name, &data = backup.topics[bucket.data].name;
    if (is_chosen(index) || is_chosen(data)) of_buckets.insert({index, data});
  }
  std::erase_if(backup.topics,
                [&](const BackupTopic& topic) { return !of_buckets.contains(topic.name) && !is_chosen(topic.name); });
}

void ChunkCensus::add(std::int32_t partition, std::int64_t offset, std::string_view key) {
  if (const auto chunk = parse_chunk_key(key))
    uploads_[std::string(chunk->upload)].push_back({offset, partition, chunk->number});
}

bool ChunkCensus::has_all_chunks(const ObjectRow& row) const {
  std::set<std::uint32_t> present;
  if (const auto found = uploads_.find(row.upload); found != uploads_.end())
    for (const Chunk& chunk : found->second)
      if (has_chunk(row, chunk)) present.insert(chunk.number);
  std::size_t needed = 0;
  for (const ObjectExtent& extent : row.extents) needed += row.chunks_of(extent);
  return present.size() == needed;
}

Outcome BucketContents::load(const std::filesystem::path& directory, const BackupTopic& index) {
  std::map<std::string, std::optional<ObjectRow>> latest;
  ReadMemory memory;
  auto problem =
      read_partition(directory, index.name, 0, index.partitions.front(), memory, [&](const RecordView& record) {
        const std::string key(as_text(record.key.value_or(ByteSpan())));
        if (!record.value)
          latest.erase(key);
        else if (key.starts_with(kObjectRows) || key.starts_with(kUploadRows))
          latest[key] = decode_object_row(as_text(*record.value));
        return true;
      });
  for (const auto& [key, row] : latest)
    if (!row || !rows_.try_emplace(row->upload, Row{key, *row}).second) has_foreign_rows_ = true;
  return problem;
}

bool BucketContents::keeps(std::int32_t partition, const RecordView& record) const {
  const auto chunk = parse_chunk_key(as_text(record.key.value_or(ByteSpan())));
  if (!chunk) return true;
  const auto row = rows_.find(chunk->upload);
  if (row == rows_.end()) return has_foreign_rows_;
  return record.value && has_chunk(row->second.value, {record.offset.value, partition, chunk->number});
}

bool BucketContents::lacks_owner(std::string_view key) const {
  const auto chunk = parse_chunk_key(key);
  return chunk && !has_foreign_rows_ && !rows_.contains(chunk->upload);
}

std::map<std::string, std::string> BucketContents::broken_rows(const ChunkCensus& census) const {
  std::map<std::string, std::string> broken;
  for (const auto& [upload, row] : rows_)
    if (!census.has_all_chunks(row.value)) broken.emplace(upload, row.key);
  return broken;
}

}  // namespace sluice::cli
