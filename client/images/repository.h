// The manifests and tags of one repository, for lists and for removals. Pure.
//
// Invariant: a reference that is missing here has made its target's `anchor_revision` outdated.
#pragma once

#include <map>

#include "client/images/index.h"

namespace sluice::images {

struct Repository {
  struct Entry {
    ManifestRow row = {};
    std::vector<std::string> tags = {};
    std::vector<std::string> parents = {};    ///< the indexes that list it
    std::vector<std::string> referrers = {};  ///< they name it as their subject, or by a tag `sha256-HEX...`
    bool is_referrer = false;                 ///< of a manifest that exists
    std::int64_t anchor_revision = KeyValue::kAbsent;
  };
  struct Tag {
    TagRow row = {};
    std::int64_t revision = 0;
  };

  std::string name = {};
  std::map<std::string, Entry, std::less<>> manifests = {};  ///< by digest
  std::map<std::string, Tag, std::less<>> tags = {};         ///< each names one of `manifests`
  std::vector<std::string> damaged = {};                     ///< the keys of rows that can't be read

  /// Returns the digest of a tag, or a digest that exists. Fault: manifest_unknown.
  Result<std::string> resolve(std::string_view reference) const;
};

/// Fault: name_unknown.
Result<Repository> read_repository(const Index& index, std::string_view name);

// The errors for things that are missing.
Error unknown_repository(std::string_view name);
Error unknown_manifest(std::string_view repository, std::string_view reference);

}  // namespace sluice::images
