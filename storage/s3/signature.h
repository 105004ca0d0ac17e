// AWS's Signature Version 4. libcurl could sign too, but its releases disagree about the query: 8.14 signs a `+` in a
// listing's token as a space, so the server refuses the second page.
#pragma once

#include <ctime>
#include <string>
#include <vector>

#include "storage/s3/http_message.h"

namespace sluice::storage::s3 {

/// Returns the request's headers, together with those that sign it at the time `now`. The URL's path and query must be
/// canonical, as Bucket writes them. The signature does not cover the body, unless a header has its SHA-256.
std::vector<std::string> signed_headers(const HttpRequest& request, std::time_t now);

}  // namespace sluice::storage::s3
