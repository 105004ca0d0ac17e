// Reads the answers of S3 and of the services for credentials. Each function takes any bytes. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/objects/object_store.h"
#include "storage/s3/credentials.h"

namespace sluice::storage::s3 {

/// One answer to ListObjectsV2. The names are whole keys.
struct ListingPage {
  std::vector<ListedObject> objects = {};
  std::vector<std::string> folders = {};
  std::string next_token = {};  ///< it is empty on the last page
};
std::optional<ListingPage> parse_listing(std::string_view xml);

/// An error of S3 or STS. Each field is a plain name, or empty. The server's message is left out, because it can quote a token.
struct Refusal {
  std::string code = {}, region = {};
};
Refusal parse_refusal(std::string_view xml);

/// The answer to AssumeRoleWithWebIdentity.
std::optional<Credentials> parse_sts_credentials(std::string_view xml);
/// The answer of a container's agent, or of an instance's metadata service.
std::optional<Credentials> parse_json_credentials(std::string_view json);

/// A time of RFC 3339, without the fraction of its second.
std::optional<WallTime> parse_timestamp(std::string_view text);

struct ContentRange {
  std::uint64_t first = 0, object_bytes = 0;
};
/// `bytes FIRST-LAST/SIZE`
std::optional<ContentRange> parse_content_range(std::string_view text);

}  // namespace sluice::storage::s3
