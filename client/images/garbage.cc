#include "client/images/garbage.h"

#include <unordered_set>

#include "client/images/names.h"
#include "protocol/platform/object_row.h"

namespace sluice::images {

std::vector<KeyValueEntry> unreferenced_links(const Index& index) {
  auto links = index.entries(kLinkRows);
  std::unordered_set<std::string> used, damaged;
  for (const KeyValueEntry& entry : index.entries(kManifestRows)) {
    const std::string_view repository = split_key(entry.key).repository;
    if (const auto row = decode_manifest_row(entry.value))
      for (const std::string& digest : row->blobs) used.insert(link_key(repository, digest));
    else
      damaged.emplace(repository);
  }
  std::erase_if(links, [&](const KeyValueEntry& link) {
    return used.contains(link.key) || damaged.contains(std::string(split_key(link.key).repository));
  });
  return links;
}

std::vector<KeyValueEntry> unreferenced_objects(const Index& index) {
  auto objects = index.entries(kObjectRows);
  std::unordered_set<std::string> used;
  for (const std::string_view kind : {kLinkRows, kManifestRows})
    for (const KeyValueEntry& entry : index.entries(kind)) used.emplace(split_key(entry.key).name);
  std::erase_if(objects, [&](const KeyValueEntry& object) {
    const std::string name = object.key.substr(kObjectRows.size());
    return used.contains(name) || !check_digest(name) || !decode_object_row(object.value);
  });
  return objects;
}

std::vector<KeyValueEntry> empty_repositories(const Index& index) {
  auto repositories = index.entries(kRepositoryRows);
  std::erase_if(repositories, [&](const KeyValueEntry& row) {
    return !index.entries(manifest_key(split_key(row.key).repository, "")).empty();
  });
  return repositories;
}

void PushWatch::look(const Index& index, std::int64_t idle_since_ms) {
  for (auto& [repository, uploads] : busy_) uploads = 0;
  for (const KeyValueEntry& entry : index.entries(kUploadRows))
    if (const auto upload = decode_object_row(entry.value); upload && upload->time_ms > idle_since_ms)
      ++busy_[upload->note];
  // Each push writes a link without a mark, or its repository's row. Collectors and removers write neither.
  std::int64_t highest = KeyValue::kAbsent;
  for (const std::string_view kind : {kLinkRows, kRepositoryRows})
    for (const KeyValueEntry& entry : index.entries(kind)) {
      if (entry.value == kMarkedLink) continue;
      if (seen_ && entry.revision > *seen_) busy_.try_emplace(std::string(split_key(entry.key).repository));
      highest = std::max(highest, entry.revision);
    }
  if (!seen_) seen_ = highest;
}

std::optional<std::size_t> PushWatch::pushes_to(std::string_view repository) const {
  const auto found = busy_.find(repository);
  return found == busy_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace sluice::images
