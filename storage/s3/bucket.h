// The place of a bucket, and the URLs of its objects and listings. Pure.
#pragma once

#include <string>
#include <string_view>

#include "protocol/transport/web/url.h"
#include "storage/s3/s3_store.h"

namespace sluice::storage::s3 {

struct Bucket {
  std::string name = {};
  std::string prefix = {};  ///< it is empty, or ends with `/`
  std::string region = {};
  web::Url root = {};  ///< its target is `/BUCKET`, or empty if the host has the bucket's name

  web::Url object_url(std::string_view object) const;
  /// `token` continues a listing. With `only_top`, the server names each subfolder in place of its objects.
  web::Url listing_url(std::string_view folder, bool only_top, std::string_view token) const;
};

/// Errors: config.
Result<Bucket> bucket_of(const S3Options& options);

/// Returns a variable of the environment without the blanks around it, or an empty text.
std::string variable_of(const S3Options& options, const char* name);
std::string aws_host(std::string_view service, std::string_view region);
/// Encodes all but the unreserved characters of RFC 3986, as Signature Version 4 requires.
std::string query_encoded(std::string_view text);
/// Whether the text has 1 to 255 letters, digits, `-`, `_` and `.`, and nothing else.
bool is_plain_name(std::string_view text);

}  // namespace sluice::storage::s3
