#include "client/images/references.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/images/digest.h"
#include "client/images/fault.h"
#include "client/images/names.h"
#include "client/images/repository.h"
#include "protocol/platform/object_row.h"

namespace sluice::images {

namespace {

std::int64_t revision_of(const std::optional<KeyValueEntry>& row) { return row ? row->revision : KeyValue::kAbsent; }

Error unknown_blob(std::string_view repository, std::string_view digest) {
  return fault(Fault::blob_unknown,
               fmt::format("the repository {} has no blob {}", quoted_name(repository), quoted_name(digest)));
}

Addition refer_to_object(const Index& index, std::string_view digest) {
  Addition addition{.target = {.digest = std::string(digest)}};
  const auto object = index.get(object_key(digest));
  if (object && decode_object_row(object->value))
    addition.writes.push_back({object->key, object->value, object->revision});
  else
    addition.stores_object = revision_of(object);
  return addition;
}

class ManifestPlan {
 public:
  ManifestPlan(const Index& index, const ManifestPush& push, const CheckedPush& checked)
      : index_(index), push_(push), checked_(checked), addition_(refer_to_object(index, checked.digest)) {}

  Result<Addition> make() {
    const Manifest& manifest = checked_.manifest;
    begin_row();
    for (const std::string& tag : checked_.tags)
      if (auto set = set_tag(tag); !set) return set.error();
    for (const std::string& digest : manifest.blobs)
      if (!refer_to_blob(digest)) return missing("blob", digest);
    for (const std::string& digest : manifest.foreign_blobs)
      if (!std::binary_search(manifest.blobs.begin(), manifest.blobs.end(), digest)) refer_to_blob(digest);
    for (const std::string& digest : manifest.children)
      if (!refer_to_child(digest)) return missing("manifest", digest);
    // Release 0.3 has stored such manifests, and they may still get tags.
    if (wrong_size_ && !read_manifest(index_, push_.repository, checked_.digest)) return *wrong_size_;
    addition_.writes.push_back({manifest_key(push_.repository, checked_.digest), encode(row_)});
    addition_.writes.push_back({repository_key(push_.repository), ""});
    return std::move(addition_);
  }

 private:
  /// A manifest that exists keeps its type, its first pusher and its movable tags.
  void begin_row() {
    const Manifest& manifest = checked_.manifest;
    const std::string anchor = anchor_key(push_.repository, manifest.subject, checked_.digest);
    addition_.writes.push_back({anchor, "", revision_of(index_.get(anchor))});
    const auto before = read_manifest(index_, push_.repository, checked_.digest);
    row_ = {.media_type = before ? before->row.media_type : manifest.media_type,
            .artifact_type = manifest.artifact_type,
            .subject = manifest.subject,
            .size_bytes = push_.bytes.size(),
            .image_bytes = push_.bytes.size(),
            .pushed = before ? before->row.pushed : push_.pushed};
    if (before) row_.movable_tags = before->row.movable_tags;
  }

  void remember(const std::string& tag) {
    std::vector<std::string>& tags = row_.movable_tags;
    std::erase(tags, tag);
    tags.insert(tags.begin(), tag);
    if (tags.size() > kMostTagsOfAPush) tags.pop_back();
  }

  Result<void> set_tag(const std::string& tag) {
    const std::string key = tag_key(push_.repository, tag);
    const auto entry = index_.get(key);
    const auto before = entry ? decode_tag_row(entry->value) : std::nullopt;
    const bool stays = before && before->digest == checked_.digest;
    if (entry && !stays && !is_movable(push_.movable_tags, tag))
      return fault(
          Fault::tag_immutable,
          fmt::format("the tag {} already names {}, and a tag never moves. Push a new tag, or list this one in "
                      "the gateway's --movable-tags",
                      image_name(push_.repository, tag), before ? before->digest : "another image"));
    if (push_.remembers_tags && is_movable(push_.movable_tags, tag)) remember(tag);
    addition_.writes.push_back(
        {key, stays ? entry->value : encode(TagRow{checked_.digest, push_.pushed}), revision_of(entry)});
    return {};
  }

  /// The write also takes a link's mark away.
  bool refer_to_blob(const std::string& digest) {
    const auto link = index_.get(link_key(push_.repository, digest));
    const auto blob = read_blob(index_, push_.repository, digest);
    if (!link || !blob) return false;
    addition_.writes.push_back({link->key, "", link->revision});
    row_.blobs.push_back(digest);
    compare_size(digest, blob->size_bytes);
    add_bytes(blob->size_bytes);
    return true;
  }

  bool refer_to_child(const std::string& digest) {
    const auto child = read_manifest(index_, push_.repository, digest);
    const auto anchor = child ? index_.get(anchor_key(push_.repository, child->row.subject, digest)) : std::nullopt;
    if (!anchor) return false;
    addition_.writes.push_back({anchor->key, "", anchor->revision});
    row_.children.push_back(digest);
    compare_size(digest, child->row.size_bytes);
    add_bytes(child->row.image_bytes);
    return true;
  }

  /// Clients refuse to pull such an image, and its tag could never be corrected.
  void compare_size(const std::string& digest, std::uint64_t actual) {
    for (auto [at, end] = checked_.manifest.sizes.equal_range(digest); at != end && !wrong_size_; ++at)
      if (at->second != actual)
        wrong_size_ =
            fault(Fault::manifest_invalid,
                  fmt::format("the manifest gives {} the size {}, but it has {} bytes. Correct that descriptor", digest,
                              at->second, actual));
  }

  /// Nested indexes can double the sum at each level.
  void add_bytes(std::uint64_t bytes) { row_.image_bytes = std::min(row_.image_bytes + bytes, std::uint64_t{1} << 60); }

  Error missing(std::string_view kind, std::string_view digest) const {
    return fault(
        Fault::manifest_blob_unknown,
        fmt::format("the manifest refers to the {0} {1}, which the repository '{2}' lacks. Push that {0} first", kind,
                    digest, push_.repository));
  }

  const Index& index_;
  const ManifestPush& push_;
  const CheckedPush& checked_;
  Addition addition_;
  ManifestRow& row_ = addition_.target.row;
  std::optional<Error> wrong_size_;
};

Result<std::vector<std::string>> tags_of(const ManifestPush& push) {
  std::vector<std::string> tags = push.more_tags;
  if (!names_digest(push.reference)) tags.push_back(push.reference);
  if (tags.size() > kMostTagsOfAPush)
    return fault(Fault::tag_invalid,
                 fmt::format("one push sets up to {} tags. Push again for the others", kMostTagsOfAPush));
  for (const std::string& tag : tags)
    if (auto sound = check_tag(tag); !sound) return sound.error();
  std::sort(tags.begin(), tags.end());
  tags.erase(std::unique(tags.begin(), tags.end()), tags.end());
  return tags;
}

}  // namespace

Result<LinkedBlob> read_blob(const Index& index, std::string_view repository, std::string_view digest) {
  const auto link = index.get(link_key(repository, digest));
  const auto object = link ? index.get(object_key(digest)) : std::nullopt;
  const auto row = object ? decode_object_row(object->value) : std::nullopt;
  if (!row) return unknown_blob(repository, digest);
  return LinkedBlob{row->size(), link->value == kMarkedLink};
}

Result<StoredManifest> read_manifest(const Index& index, std::string_view repository, std::string_view reference) {
  std::string digest(reference);
  if (const auto tag = names_digest(reference) ? std::nullopt : index.get(tag_key(repository, reference)))
    digest = decode_tag_row(tag->value).value_or(TagRow()).digest;
  const auto entry = index.get(manifest_key(repository, digest));
  auto row = entry ? decode_manifest_row(entry->value) : std::nullopt;
  if (!row) return unknown_manifest(repository, reference);
  return StoredManifest{std::move(digest), std::move(*row)};
}

Addition plan_link(const Index& index, std::string_view repository, std::string_view digest) {
  Addition addition = refer_to_object(index, digest);
  addition.writes.push_back({link_key(repository, digest), ""});
  return addition;
}

Result<Addition> plan_mount(const Index& index, std::string_view repository, std::string_view digest,
                            std::string_view from) {
  const auto source = read_blob(index, from, digest);
  Addition addition = plan_link(index, repository, digest);
  if (!source || source->marked || addition.stores_object) return unknown_blob(from, digest);
  return addition;
}

Result<CheckedPush> check_push(const ManifestPush& push) {
  if (auto sound = check_repository(push.repository); !sound) return sound.error();
  const bool by_digest = names_digest(push.reference);
  if (auto sound = check_digest(push.reference); by_digest && !sound) return sound.error();
  auto tags = tags_of(push);
  if (!tags) return tags.error();
  std::string digest = digest_of(push.bytes, push.reference);
  if (by_digest && digest != push.reference)
    return fault(Fault::digest_invalid,
                 fmt::format("the manifest has the digest {}, and not {}. Nothing was stored", digest, push.reference));
  auto manifest = parse_manifest(push.bytes, push.content_type);
  if (!manifest) return manifest.error();
  manifest->annotations.clear();  // they may have megabytes, and no row has them
  manifest->annotations.shrink_to_fit();
  return CheckedPush{std::move(digest), std::move(*tags), std::move(*manifest)};
}

Result<Addition> plan_manifest(const Index& index, const ManifestPush& push, const CheckedPush& checked) {
  return ManifestPlan(index, push, checked).make();
}

}  // namespace sluice::images
