#include "broker/core/console/bucket_listing.h"

#include <algorithm>
#include <tuple>
#include <unordered_set>
#include <utility>

#include "protocol/base/words.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/image_rows.h"
#include "protocol/platform/object_row.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostListedTextBytes = 2'000, kListedRowBytes = 204;

std::size_t hash_of_digest(std::string_view digest) { return std::hash<std::string_view>()(digest); }

ListedContent content_of_manifest(std::string_view key, const images::ManifestRow& row) {
  ListedContent content{.bytes = row.image_bytes};
  content.needed.reserve(row.blobs.size() + 1);
  content.needed.push_back(hash_of_digest(images::split_key(key).name));
  for (const std::string& digest : row.blobs) content.needed.push_back(hash_of_digest(digest));
  return content;
}

std::optional<ListedContent> content_of_row(std::string_view key, std::string_view value) {
  if (key.starts_with(kObjectRows) || key.starts_with(kUploadRows)) {
    if (const auto row = decode_object_row(value))
      return ListedContent{row->digest, {}, row->size(), row->time_ms, row->expires_ms};
  } else if (key.starts_with(images::kTagRows)) {
    if (const auto row = images::decode_tag_row(value))
      return ListedContent{row->digest, row->pushed.user, 0, row->pushed.at_ms};
  } else if (key.starts_with(images::kManifestRows)) {
    if (const auto row = images::decode_manifest_row(value)) return content_of_manifest(key, *row);
  }
  return std::nullopt;
}

std::size_t text_bytes_of(std::string_view key, const ListedContent& content) {
  return key.size() + content.digest.size() + content.user.size();
}

std::size_t listed_row_bytes(std::string_view key, const ListedContent& content) {
  return kListedRowBytes + text_bytes_of(key, content) + content.needed.size() * sizeof(std::size_t);
}

/// A few digits would be a part of most digests.
bool is_sought(const ListingQuery& query, std::string_view name, const ListedContent& content) {
  constexpr std::size_t kLeastDigestDigits = 8;
  return query.find.empty() || lower_cased(name).find(query.find) != std::string::npos ||
         (query.find.size() >= kLeastDigestDigits && content.digest.find(query.find) != std::string::npos);
}

}  // namespace

void BucketListing::take(std::string_view key, std::optional<std::string_view> value) {
  if (const auto old = rows_.find(key); old != rows_.end()) {
    memory_bytes_ -= listed_row_bytes(key, old->second);
    rows_.erase(old);
  }
  auto content = value ? content_of_row(key, *value) : std::nullopt;
  if (!content || text_bytes_of(key, *content) > kMostListedTextBytes) return;
  memory_bytes_ += listed_row_bytes(key, *content);
  rows_.emplace(key, std::move(*content));
}

template <class Visit>
void BucketListing::for_each(std::string_view prefix, Visit visit) const {
  for (auto row = rows_.lower_bound(prefix); row != rows_.end() && row->first.starts_with(prefix); ++row)
    visit(row->first, row->second);
}

ListingPage BucketListing::page(const ListingQuery& query, std::int64_t now_ms) const {
  return query.kind == ListingQuery::Kind::images ? images(query) : objects(query, now_ms);
}

ListingPage BucketListing::objects(const ListingQuery& query, std::int64_t now_ms) const {
  ListingPage page;
  std::unordered_set<std::size_t> needed;
  for_each(images::kManifestRows, [&](std::string_view, const ListedContent& manifest) {
    needed.insert(manifest.needed.begin(), manifest.needed.end());
  });
  for_each(kObjectRows, [&](std::string_view key, const ListedContent& content) {
    if (content.expires_ms != 0 && content.expires_ms <= now_ms) return;
    const std::string_view name = key.substr(kObjectRows.size());
    if (query.bucket == kImageBucket && !needed.contains(hash_of_digest(name))) return;  // it is garbage
    ++page.count;
    page.object_bytes += content.bytes;
    if (is_sought(query, name, content) && ++page.total > query.offset && page.items.size() < query.limit)
      page.items.push_back({{}, std::string(name), content});
  });
  for_each(kUploadRows, [&](std::string_view, const ListedContent& content) {
    ++page.uploads;
    page.upload_bytes += content.bytes;
  });
  return page;
}

ListingPage BucketListing::images(const ListingQuery& query) const {
  ListingPage page;
  std::vector<std::tuple<std::size_t, std::int64_t, std::string_view>> tags;  // instances, time, key
  std::string_view last;
  const std::string prefix =
      query.repository.empty() ? std::string(images::kTagRows) : images::tag_key(query.repository, "");
  for_each(prefix, [&](std::string_view key, const ListedContent& content) {
    const auto [repository, tag] = images::split_key(key);
    const auto found = query.instances.find({std::string(images::service_of(repository)), std::string(tag)});
    const std::size_t instances = found == query.instances.end() ? 0 : found->second;
    ++page.count;
    if (instances > 0) ++page.running;
    if (std::exchange(last, repository) != repository) ++page.repositories;
    if (is_sought(query, key.substr(images::kTagRows.size()), content))
      tags.emplace_back(instances, content.time_ms, key);
  });
  page.total = tags.size();
  const std::size_t end = std::min(query.offset + query.limit, tags.size());
  std::ranges::partial_sort(tags, tags.begin() + static_cast<std::ptrdiff_t>(end), std::greater());
  for (std::size_t nth = query.offset; nth < end; ++nth) {
    const auto [instances, time_ms, key] = tags[nth];
    const auto [repository, tag] = images::split_key(key);
    ListedContent content = rows_.find(key)->second;
    if (const auto manifest = rows_.find(images::manifest_key(repository, content.digest)); manifest != rows_.end())
      content.bytes = manifest->second.bytes;
    page.items.push_back({std::string(repository), std::string(tag), std::move(content), instances});
  }
  return page;
}

}  // namespace sluice::broker
