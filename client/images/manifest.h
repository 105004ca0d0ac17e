// Reads the manifests and indexes of OCI, and those of Docker's schema 2. Pure. The cost is linear in the size.
#pragma once

#include <sluice/error.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::images {

inline constexpr std::size_t kMostManifestBytes = 4U << 20, kMostReferences = 1'000;
inline constexpr std::string_view kOciManifest = "application/vnd.oci.image.manifest.v1+json",
                                  kOciIndex = "application/vnd.oci.image.index.v1+json";

struct Manifest {
  std::string media_type = {};
  std::string artifact_type = {};  ///< an image without one has the media type of its config
  std::string subject = {};        ///< a digest, or empty
  /// Sorted digests. Each comes once in its list. Foreign blobs are layers with `urls`, which a registry may lack.
  std::vector<std::string> blobs = {}, foreign_blobs = {}, children = {};
  std::string annotations = {};                          ///< a JSON object, or empty
  std::multimap<std::string, std::uint64_t> sizes = {};  ///< of all descriptors, by digest
};

/// `content_type` is that of the request, and may be empty. Faults: manifest_invalid, manifest_too_large.
Result<Manifest> parse_manifest(std::string_view bytes, std::string_view content_type);

}  // namespace sluice::images
