// A request to S3 or to a service for credentials, and its answer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/transport/web/url.h"
#include "storage/s3/credentials.h"

namespace sluice::storage::s3 {

struct HttpRequest {
  std::string method = "GET";
  web::Url url = {};
  std::string setting = {};  ///< errors name it as the origin of the URL
  /// Each is `name: value`. In a signed request, the names are in lower case and no value is empty.
  std::vector<std::string> headers = {};
  ByteSpan body = {};
  /// Unless this is empty, it gets the object's bytes from `position` on.
  MutableByteSpan into = {};
  std::uint64_t position = 0;
  Credentials signer = {};  ///< the request is unsigned if these are empty
  std::string region = {};
  bool may_use_proxy = true;
};

struct HttpAnswer {
  long status = 0;
  std::string body = {};
  std::size_t filled_bytes = 0;  ///< of the request's `into`
  std::string etag = {}, bucket_region = {};

  bool is_success() const { return status / 100 == 2; }
  /// Whether the status says that the same request may succeed soon.
  bool is_transient() const {
    return (status >= 500 && status != 501 && status != 507) || status == 429 || status == 408;
  }
};

}  // namespace sluice::storage::s3
