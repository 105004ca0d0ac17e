// Finds the rows to which nothing refers. Pure.
//
// Rule 2: each function reads its candidates before the rows that could refer to them. A reference is then either seen,
// or it has changed the candidate's revision. So the removal of a row must expect the revision that is returned here.
#pragma once

#include <map>

#include "client/images/index.h"

namespace sluice::images {

/// A repository with a damaged manifest row keeps all its links.
std::vector<KeyValueEntry> unreferenced_links(const Index& index);
/// Objects whose names are not digests stay.
std::vector<KeyValueEntry> unreferenced_objects(const Index& index);
std::vector<KeyValueEntry> empty_repositories(const Index& index);

/// Notices pushes under way. It only keeps them from failing; the safety of images does not depend on it.
class PushWatch {
 public:
  /// Notes the repositories with open uploads, and those that a push has changed since the first look. An upload whose
  /// last write is not after `idle_since_ms` counts as abandoned.
  void look(const Index& index, std::int64_t idle_since_ms);
  /// None: no look has seen a push. Otherwise the number of open uploads at the last look.
  std::optional<std::size_t> pushes_to(std::string_view repository) const;

 private:
  std::optional<std::int64_t> seen_;  ///< the highest revision of the first look
  std::map<std::string, std::size_t, std::less<>> busy_;
};

}  // namespace sluice::images
