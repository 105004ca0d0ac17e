#include "tests/sim/client/objects/auditor.h"

#include <fmt/format.h>

#include "client/images/digest.h"
#include "protocol/platform/object_row.h"

namespace sluice::images::sim {
namespace {

const std::string kBlobRows = object_key("sha256:");

std::vector<std::string> targets_of(const std::optional<KeyValueEntry>& row) {
  if (!row) return {};
  const auto [repository, name] = split_key(row->key);
  if (row->key.starts_with(kLinkRows)) return {object_key(name)};
  if (row->key.starts_with(kTagRows)) return {manifest_key(repository, decode_tag_row(row->value).value().digest)};
  if (!row->key.starts_with(kManifestRows)) return {};
  const ManifestRow manifest = decode_manifest_row(row->value).value();
  std::vector keys = {object_key(name), repository_key(repository), anchor_key(repository, manifest.subject, name)};
  for (const std::string& digest : manifest.blobs) keys.push_back(link_key(repository, digest));
  for (const std::string& digest : manifest.children) keys.push_back(manifest_key(repository, digest));
  return keys;
}

bool is_file(const std::string& key) { return key.starts_with(kObjectRows) && !key.starts_with(kBlobRows); }
bool is_image(const std::string& key) { return key.starts_with(kManifestRows) || key.starts_with(kTagRows); }

}  // namespace

Auditor::Auditor(Yard& yard) : yard_(yard) {
  rows_ = yard.await([&] { return yard.bucket.index(true); }).value_or(KeyValue());
  rows_.watch("", [this, life = std::weak_ptr(life_)](const KeyValueChange& change) {
    if (!life.expired()) changed(change);
  });
}

void Auditor::changed(const KeyValueChange& change) {
  const std::string& key = change.key;
  if (change.before && change.after) {
    if (change.before->value == kMarkedLink && change.after->value.empty()) yard_.count("rescued links");
    if (key.starts_with(kBlobRows) && sources_[key].empty()) yard_.count("rescued objects");
  }
  for (const std::string& target : targets_of(change.before)) sources_[target].erase(key);
  for (const std::string& target : targets_of(change.after)) sources_[target].insert(key);
  if (change.after && is_file(key)) yard_.stored.insert(decode_object_row(change.after->value).value().digest);
  if (change.after) return check_targets(key);
  if (is_image(key) && !yard_.doomed.contains(key)) yard_.promises.broken(key + " is gone, and nobody deleted it");
  for (const std::string& source : sources_[key]) check_targets(source);
}

/// The view has the whole write already, while the watch still gets its rows one by one.
void Auditor::check_targets(const std::string& key) {
  for (const std::string& target : targets_of(rows_.get(key)))
    if (!rows_.get(target)) yard_.promises.broken(fmt::format("{} refers to the missing {}", key, target));
}

void Auditor::check_contents() {
  (void)yard_.await([this] { return rows_.catch_up(); });
  for (const auto& [key, digest] : yard_.acknowledged) {
    const auto found = read_manifest(ViewedIndex(rows_), split_key(key).repository, split_key(key).name);
    if (yard_.doomed.contains(key)) continue;
    if (!found || found->digest != digest) yard_.promises.broken(key + " was acknowledged, and is lost");
    yard_.count("lasting manifests and tags");
  }
  for (const std::string& digest : yard_.refused)
    if (yard_.stored.contains(digest)) yard_.promises.broken("a put got a conflict, and was stored");
  if (rows_.get(object_key("lasting")).value_or(KeyValueEntry()).revision < yard_.revisions["lasting"])
    yard_.promises.broken("an acknowledged file is lost");
  for (const KeyValueEntry& object : rows_.entries(kObjectRows)) {
    const std::string name = object.key.substr(kObjectRows.size());
    const std::string digest = digest_of(yard_.await([&] { return yard_.bucket.get(name); }).value_or(""));
    if (is_file(object.key) ? !yard_.files.contains(digest) : digest != name)
      yard_.promises.broken(name + " has wrong bytes");
  }
}

std::string Auditor::garbage() {
  if (chunks_.failure())
    chunks_ = yard_.await([this] { return yard_.client.key_value(bucket_data_topic(kImageBucket), {}); })
                  .value_or(KeyValue());
  for (const KeyValue& view : {rows_, chunks_}) (void)yard_.await([&] { return view.catch_up(); });
  std::set<std::string> listed;
  for (const KeyValueEntry& row : rows_.entries()) {
    if (!is_file(row.key) && !is_image(row.key) && sources_[row.key].empty()) return "the row " + row.key;
    const ObjectRow object = decode_object_row(row.value).value_or(ObjectRow());
    for (const ObjectExtent& extent : object.extents)
      for (std::uint32_t nth = 0; nth < object.chunks_of(extent); ++nth)
        listed.insert(chunk_key({object.upload, extent.first_chunk + nth}));
  }
  for (const KeyValueEntry& chunk : chunks_.entries())
    if (!listed.contains(chunk.key)) return "the chunk " + chunk.key;
  return {};
}

}  // namespace sluice::images::sim
