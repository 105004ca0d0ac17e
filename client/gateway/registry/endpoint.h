// Reads the paths, methods and ranges of the OCI distribution API 1.1. Pure. Owner: client/gateway/registry.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/gateway/registry/failure.h"

namespace sluice::gateway::registry {

struct Endpoint {
  /// All are below /v2/. NAME may have slashes, and the words of this list.
  enum class Kind : std::uint8_t {
    root,
    token,      ///< _token
    catalog,    ///< _catalog
    tags,       ///< NAME/tags/list
    referrers,  ///< NAME/referrers/DIGEST
    manifest,   ///< NAME/manifests/REFERENCE
    blob,       ///< NAME/blobs/DIGEST
    uploads,    ///< NAME/blobs/uploads/
    upload,     ///< NAME/blobs/uploads/ID
  };
  Kind kind = Kind::root;
  std::string repository = {};  ///< valid; empty for the first three kinds
  std::string reference = {};   ///< the last part of the path. A digest is valid, and a tag or an id need not be
};

tl::expected<Endpoint, Failure> endpoint_of(std::string_view method, std::string_view path);

/// Takes only digits. A larger number than INT64_MAX counts as that.
std::optional<std::uint64_t> count_in(std::string_view text);

struct ByteRange {
  std::uint64_t from = 0, length = 0;
  friend bool operator==(const ByteRange&, const ByteRange&) = default;
};

/// Reads a download's Range (RFC 9110, 14.2). nullopt: the answer has all bytes. The length 0: the range has no byte.
std::optional<ByteRange> download_range(std::string_view field, std::uint64_t size);
/// Reads an upload's Content-Range, `FIRST-LAST`. nullopt: it is malformed.
std::optional<ByteRange> upload_range(std::string_view field);

}  // namespace sluice::gateway::registry
