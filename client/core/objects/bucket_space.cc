#include "client/core/objects/bucket_space.h"

#include <set>

#include "protocol/platform/image_rows.h"

namespace sluice::objects {

namespace {

using DigestSet = std::set<std::string, std::less<>>;

/// The manifests and their blobs. None: a row is unreadable, so any blob may be needed.
std::optional<DigestSet> digests_of_images(const BucketIndex& index) {
  DigestSet digests;
  bool is_complete = true;
  index.scan(images::kManifestRows, {}, [&](const KeyValueEntry& entry) {
    const auto row = images::decode_manifest_row(entry.value);
    digests.emplace(images::split_key(entry.key).name);
    if (row) digests.insert(row->blobs.begin(), row->blobs.end());
    is_complete = row.has_value();
    return is_complete;
  });
  return is_complete ? std::optional(std::move(digests)) : std::nullopt;
}

bool is_unneeded_blob(std::string_view key, const DigestSet& needed) {
  if (!key.starts_with(kObjectRows)) return false;
  key.remove_prefix(kObjectRows.size());
  return (key.starts_with("sha256:") || key.starts_with("sha512:")) && !needed.contains(key);
}

}  // namespace

BucketUsage count_usage(const BucketIndex& index, const BucketInfo& info, std::int64_t now_ms) {
  BucketUsage usage{.bucket = info, .index_bytes = index.size_bytes()};
  const auto needed = info.name == kImageBucket ? digests_of_images(index) : std::nullopt;
  std::uint64_t live_bytes = 0;
  for (const std::string_view kind : {kObjectRows, kUploadRows, kTrashRows})
    index.scan(kind, {}, [&](const KeyValueEntry& entry) {
      const std::optional<ObjectRow> row = row_of(entry);
      if (!row) return true;
      if (kind == kTrashRows || row->is_expired(now_ms) || (needed && is_unneeded_blob(entry.key, *needed))) {
        usage.trash_bytes += row->size();
        return true;
      }
      ++(kind == kObjectRows ? usage.objects : usage.uploads);
      (kind == kObjectRows ? usage.object_bytes : usage.upload_bytes) += row->size();
      for (const ObjectExtent& extent : row->extents)
        live_bytes += extent.bytes + row->chunks_of(extent) * kChunkOverheadBytes;
      return true;
    });
  usage.garbage_bytes = std::max(usage.trash_bytes, info.used_bytes - std::min(info.used_bytes, live_bytes));
  return usage;
}

std::map<std::int32_t, std::uint64_t> listed_bytes(const BucketIndex& index) {
  std::map<std::int32_t, std::uint64_t> bytes;
  for (const std::string_view kind : {kObjectRows, kUploadRows, kTrashRows})
    index.scan(kind, {}, [&](const KeyValueEntry& entry) {
      if (const auto row = row_of(entry)) bytes[row->partition] += row->size();
      return true;
    });
  return bytes;
}

std::uint64_t claimed_by_others(const BucketIndex& index, std::int64_t own_revision, std::int64_t now_ms) {
  std::uint64_t bytes = 0;
  index.scan(kUploadRows, {}, [&](const KeyValueEntry& entry) {
    const auto row = row_of(entry);
    if (!row || entry.revision == own_revision || std::abs(now_ms - row->time_ms) >= kClaimLife.count()) return true;
    if (entry.revision < own_revision || !row->extents.empty())
      bytes += row->claimed - std::min(row->claimed, row->size());
    return true;
  });
  return bytes;
}

}  // namespace sluice::objects
