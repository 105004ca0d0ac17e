#include "protocol/platform/image_rows.h"

#include <fmt/format.h>

#include "protocol/platform/row_text.h"

namespace sluice::images {

namespace {

void add_text_field(std::string& value, std::string_view name, std::string_view text) {
  if (!text.empty()) value += fmt::format(" {}={}", name, text);
}

void add_list_field(std::string& value, std::string_view name, const std::vector<std::string>& items) {
  std::string list;
  for (const std::string& item : items) list.append(list.empty() ? "" : ",").append(item);
  add_text_field(value, name, list);
}

/// The user comes last, because a name may have spaces.
std::string with_pusher(const std::string& fields, const Pushed& pushed) {
  return fmt::format("v=1{} time={} user={}", fields, std::max<std::int64_t>(pushed.at_ms, 0), pushed.user);
}

bool read_image_field(std::string_view name, std::string_view text, ManifestRow& row) {
  if (name == "size") return read_row_number(text, row.size_bytes);
  if (name == "image") return read_row_number(text, row.image_bytes);
  if (name == "type") row.media_type = text;
  if (name == "artifact") row.artifact_type = text;
  if (name == "subject") row.subject = text;
  while (name == "blobs" && !text.empty()) row.blobs.emplace_back(take_row_part(text, ','));
  while (name == "children" && !text.empty()) row.children.emplace_back(take_row_part(text, ','));
  while (name == "tags" && !text.empty()) row.movable_tags.emplace_back(take_row_part(text, ','));
  return true;
}

bool read_image_field(std::string_view name, std::string_view text, TagRow& row) {
  if (name == "digest") row.digest = text;
  return true;
}

template <class Row>
bool read_image_row(std::string_view value, Row& row) {
  if (take_row_part(value, ' ') != "v=1") return false;
  while (!value.starts_with("user=")) {
    std::string_view text = take_row_part(value, ' ');
    if (value.empty() || std::ranges::any_of(text, [](char c) { return c < '!' || c > '~'; })) return false;
    const std::string_view name = take_row_part(text, '=');
    if (!(name == "time" ? read_row_number(text, row.pushed.at_ms) : read_image_field(name, text, row))) return false;
  }
  take_row_part(value, '=');
  row.pushed.user = value;
  return true;
}

}  // namespace

std::string link_key(std::string_view repository, std::string_view digest) {
  return fmt::format("{}{}@{}", kLinkRows, repository, digest);
}

std::string manifest_key(std::string_view repository, std::string_view digest) {
  return fmt::format("{}{}@{}", kManifestRows, repository, digest);
}

std::string anchor_key(std::string_view repository, std::string_view subject, std::string_view digest) {
  return fmt::format("{}{}@{}/{}", kAnchorRows, repository, subject, digest);
}

std::string tag_key(std::string_view repository, std::string_view tag) {
  return fmt::format("{}{}:{}", kTagRows, repository, tag);
}

std::string repository_key(std::string_view repository) { return std::string(kRepositoryRows).append(repository); }

KeyParts split_key(std::string_view key) {
  const char separator = key.starts_with(kTagRows) ? ':' : '@';
  take_row_part(key, '/');
  const std::string_view repository = take_row_part(key, separator);
  return {repository, key};
}

std::string encode(const ManifestRow& row) {
  std::string fields = fmt::format(" type={} size={} image={}", row.media_type, row.size_bytes, row.image_bytes);
  add_text_field(fields, "artifact", row.artifact_type);
  add_text_field(fields, "subject", row.subject);
  add_list_field(fields, "blobs", row.blobs);
  add_list_field(fields, "children", row.children);
  add_list_field(fields, "tags", row.movable_tags);
  return with_pusher(fields, row.pushed);
}

std::string encode(const TagRow& row) { return with_pusher(" digest=" + row.digest, row.pushed); }

std::optional<ManifestRow> decode_manifest_row(std::string_view value) {
  ManifestRow row;
  if (!read_image_row(value, row) || row.media_type.empty()) return std::nullopt;
  return row;
}

std::optional<TagRow> decode_tag_row(std::string_view value) {
  TagRow row;
  if (!read_image_row(value, row) || row.digest.empty()) return std::nullopt;
  return row;
}

}  // namespace sluice::images
