#include "client/images/repository.h"

#include <fmt/format.h>

#include "client/images/fault.h"
#include "client/images/names.h"

namespace sluice::images {

namespace {

void add_referrer(Repository& repository, const std::string& digest, const std::string& subject) {
  const auto found = repository.manifests.find(subject);
  if (found == repository.manifests.end() || subject == digest) return;
  found->second.referrers.push_back(digest);
  repository.manifests.at(digest).is_referrer = true;
}

void add_tag(Repository& repository, const KeyValueEntry& entry) {
  const auto row = decode_tag_row(entry.value);
  if (!row) return repository.damaged.push_back(entry.key);
  const auto manifest = repository.manifests.find(row->digest);
  if (manifest == repository.manifests.end()) return;  // it was pushed after the manifests were read
  const std::string tag(split_key(entry.key).name);
  manifest->second.tags.push_back(tag);
  repository.tags[tag] = {*row, entry.revision};
  const std::string subject = subject_of_tag(tag);
  if (subject != manifest->second.row.subject) add_referrer(repository, row->digest, subject);
}

}  // namespace

Result<Repository> read_repository(const Index& index, std::string_view name) {
  // The anchors come first. A reference is then either read below, or it has changed an anchor since.
  std::map<std::string, std::int64_t> anchors;
  for (const KeyValueEntry& entry : index.entries(fmt::format("{}{}@", kAnchorRows, name)))
    anchors[entry.key] = entry.revision;
  Repository repository{.name = std::string(name)};
  for (const KeyValueEntry& entry : index.entries(manifest_key(name, ""))) {
    if (auto row = decode_manifest_row(entry.value))
      repository.manifests[std::string(split_key(entry.key).name)].row = std::move(*row);
    else
      repository.damaged.push_back(entry.key);
  }
  for (auto& [digest, manifest] : repository.manifests) {
    if (const auto anchor = anchors.find(anchor_key(name, manifest.row.subject, digest)); anchor != anchors.end())
      manifest.anchor_revision = anchor->second;
    for (const std::string& child : manifest.row.children)
      if (repository.manifests.contains(child)) repository.manifests.at(child).parents.push_back(digest);
    add_referrer(repository, digest, manifest.row.subject);
  }
  for (const KeyValueEntry& entry : index.entries(tag_key(name, ""))) add_tag(repository, entry);
  if (repository.manifests.empty() && repository.damaged.empty()) return unknown_repository(name);
  return repository;
}

Result<std::string> Repository::resolve(std::string_view reference) const {
  if (manifests.contains(reference)) return std::string(reference);
  const auto tag = tags.find(reference);
  if (tag == tags.end()) return unknown_manifest(name, reference);
  return tag->second.row.digest;
}

Error unknown_repository(std::string_view name) {
  return fault(Fault::name_unknown, fmt::format("the repository {} has no images", quoted_name(name)));
}

Error unknown_manifest(std::string_view repository, std::string_view reference) {
  return fault(Fault::manifest_unknown,
               fmt::format("the image {} does not exist", quoted_name(image_name(repository, reference))));
}

}  // namespace sluice::images
