// Files that the build has put into the program (scripts/embed_files).
#pragma once

#include <span>
#include <string_view>

namespace sluice::broker {

struct EmbeddedFile {
  std::string_view name;
  std::span<const unsigned char> gzip;
};
struct EmbeddedFiles {
  std::span<const EmbeddedFile> files = {};
  std::string_view build = {};  ///< a hash of all of them
};

/// openapi.json
EmbeddedFiles api_files();
/// The console's pages, or none if the build had no npm. Only the program `sluiced` has this function.
EmbeddedFiles page_files();

}  // namespace sluice::broker
