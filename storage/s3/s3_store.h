// The ObjectStore in a bucket of S3, or of a server with the same API. docs/operate/s3.md describes the settings.
// Invariants: each request has a deadline, and no error shows a secret. Thread safety: as for any ObjectStore.
#pragma once

#include <cstdlib>
#include <functional>
#include <memory>
#include <string>

#include "protocol/base/clock.h"
#include "storage/objects/object_store.h"

namespace sluice::storage {

/// The texts are the settings `archive.*` of the same names. An empty one is not set.
struct S3Options {
  std::string url = {};  ///< s3://BUCKET[/PREFIX]
  std::string endpoint = {};
  std::string region = {};  ///< the defaults are AWS_REGION, AWS_DEFAULT_REGION and us-east-1
  std::string ca_file = {};
  std::string credentials = {};  ///< a file, or the word `instance`

  // Only tests change the rest.
  Millis stall_timeout = std::chrono::seconds(30);  ///< a request fails if no byte moves for so long
  Millis first_retry_pause = Millis(100);
  std::function<const char*(const char*)> variable = [](const char* name) { return std::getenv(name); };
  /// This clock decides when credentials are renewed. libcurl signs with the system's.
  std::function<WallTime()> wall = [] {
    return std::chrono::duration_cast<WallTime>(std::chrono::system_clock::now().time_since_epoch());
  };
};

/// Checks the options and the files that they name, and makes no request. Errors: config.
Result<std::unique_ptr<ObjectStore>> open_s3_store(S3Options options);

}  // namespace sluice::storage
