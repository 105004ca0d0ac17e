// Finds blobs and manifests, and plans the writes that add references to them. Pure.
//
// Rule 1: a write that adds a reference also rewrites each row that it refers to, and expects its revision.
//
//   tag, index --> the manifest's anchor      manifest --> its links, and its own object      link --> its object
#pragma once

#include "client/images/index.h"
#include "client/images/manifest.h"

namespace sluice::images {

inline constexpr std::size_t kMostTagsOfAPush = 100;
/// From this feature level on, a manifest remembers its movable tags.
inline constexpr std::uint32_t kLevelOfRememberedTags = 3;

struct ManifestPush {
  std::string repository = {};
  std::string reference = {};               ///< a tag, or the digest that the bytes must have
  std::vector<std::string> more_tags = {};  ///< from `?tag=`
  std::string content_type = {}, bytes = {};
  std::vector<std::string> movable_tags = {};  ///< patterns
  Pushed pushed = {};
  bool remembers_tags = false;  ///< the cluster has kLevelOfRememberedTags
};

/// Its bytes are the object with the name `digest`.
struct StoredManifest {
  std::string digest = {};
  ManifestRow row = {};
};

/// Its bytes are the object with the name of its digest.
struct LinkedBlob {
  std::uint64_t size_bytes = 0;
  bool marked = false;  ///< it may go soon, so HEAD answers 404
};

/// Fault: blob_unknown.
Result<LinkedBlob> read_blob(const Index& index, std::string_view repository, std::string_view digest);
/// Fault: manifest_unknown.
Result<StoredManifest> read_manifest(const Index& index, std::string_view repository, std::string_view reference);

/// One write.
struct Addition {
  Writes writes = {};  ///< the first one rewrites the object, if that exists
  /// Set: the object is missing. The same write must store it, and expect this revision of its name.
  std::optional<std::int64_t> stores_object = {};
  StoredManifest target = {};  ///< a blob has only its digest
};

Addition plan_link(const Index& index, std::string_view repository, std::string_view digest);
/// Fault: blob_unknown.
Result<Addition> plan_mount(const Index& index, std::string_view repository, std::string_view digest,
                            std::string_view from);

struct CheckedPush {
  std::string digest = {};
  std::vector<std::string> tags = {};
  Manifest manifest = {};
};
/// Checks everything that needs no rows. Faults: *_invalid, manifest_too_large.
Result<CheckedPush> check_push(const ManifestPush& push);
/// Faults: manifest_blob_unknown, manifest_invalid (a size is wrong), tag_immutable.
Result<Addition> plan_manifest(const Index& index, const ManifestPush& push, const CheckedPush& checked);

}  // namespace sluice::images
