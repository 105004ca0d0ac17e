// Small manifests for tests.
#pragma once

#include <fmt/format.h>

#include "client/images/digest.h"
#include "client/images/manifest.h"

namespace sluice::images {

using Texts = std::vector<std::string>;

inline std::string descriptors_of(const Texts& contents, std::string_view type) {
  std::string list;
  for (const std::string& bytes : contents)
    list += fmt::format(R"({}{{"mediaType":"{}","digest":"{}","size":{}}})", list.empty() ? "" : ",", type,
                        digest_of(bytes), bytes.size());
  return list;
}

/// The first blob is the config. `more` has further members, each with a comma before it.
inline std::string image_of(const Texts& blobs, std::string_view more = {}) {
  return fmt::format(R"({{"schemaVersion":2,"config":{},"layers":[{}]{}}})",
                     descriptors_of({blobs.front()}, "x/config"),
                     descriptors_of({blobs.begin() + 1, blobs.end()}, "x/layer"), more);
}

inline std::string index_of(const Texts& manifests, std::string_view more = {}) {
  return fmt::format(R"({{"schemaVersion":2,"manifests":[{}]{}}})", descriptors_of(manifests, kOciManifest), more);
}

inline std::string with_subject(const std::string& manifest) {
  return R"(,"subject":)" + descriptors_of({manifest}, kOciManifest);
}

}  // namespace sluice::images
