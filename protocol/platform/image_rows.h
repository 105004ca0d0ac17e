// The rows that images add to the index of the bucket `oci`. docs/internals/images.md explains them. Pure.
//
//   link/REPO@DIGEST            empty, or `marked`: the repository may use this blob
//   manifest/REPO@DIGEST        a ManifestRow
//   anchor/REPO@SUBJECT/DIGEST  empty: its revision changes with each new reference to the manifest
//   tag/REPO:TAG                a TagRow
//   repository/REPO             empty: the repository has manifests
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/platform/bucket_names.h"

namespace sluice::images {

inline constexpr std::string_view kLinkRows = "link/", kManifestRows = "manifest/", kAnchorRows = "anchor/",
                                  kTagRows = "tag/", kRepositoryRows = "repository/";
inline constexpr std::string_view kMarkedLink = "marked";

/// The user and the time of a push.
struct Pushed {
  std::string user = {};   ///< empty: the broker is open
  std::int64_t at_ms = 0;  ///< since 1970 UTC
};

struct ManifestRow {
  std::string media_type = {}, artifact_type = {};
  std::string subject = {};  ///< a digest, or empty
  std::uint64_t size_bytes = 0;
  std::uint64_t image_bytes = 0;                       ///< with its blobs, and with the images of its children
  std::vector<std::string> blobs = {}, children = {};  ///< digests
  Pushed pushed = {};
  /// The movable tags that name it or have named it, the latest first. Instances with such a version may still run it.
  std::vector<std::string> movable_tags = {};
};

struct TagRow {
  std::string digest = {};
  Pushed pushed = {};
};

// With an empty last argument, these give the prefix of such keys.
std::string link_key(std::string_view repository, std::string_view digest);
std::string manifest_key(std::string_view repository, std::string_view digest);
std::string anchor_key(std::string_view repository, std::string_view subject, std::string_view digest);
std::string tag_key(std::string_view repository, std::string_view tag);
std::string repository_key(std::string_view repository);

struct KeyParts {
  std::string_view repository, name;  ///< the name is the digest or the tag
};
/// Splits the key of a link, manifest, tag or repository.
KeyParts split_key(std::string_view key);

std::string encode(const ManifestRow& row);
std::string encode(const TagRow& row);
/// None: the row is damaged.
std::optional<ManifestRow> decode_manifest_row(std::string_view value);
std::optional<TagRow> decode_tag_row(std::string_view value);

/// The service that runs a repository's images: `orders` for `shop/orders`. Its versions are the tags.
inline std::string_view service_of(std::string_view repository) { return repository.substr(repository.rfind('/') + 1); }

}  // namespace sluice::images
