// The sources of credentials: a file, the environment, a web identity, a container's agent, and the role of an EC2 instance.
// Invariants: only the word `instance` leads to the metadata service. Files are read at each fetch, because they are rotated.
#pragma once

#include <functional>
#include <string>

#include "storage/s3/credentials.h"
#include "storage/s3/s3_store.h"

namespace sluice::storage::s3 {

class HttpClient;

struct CredentialSource {
  std::string name;                            ///< the setting or the variable, for errors
  std::function<Result<Credentials>()> fetch;  ///< it blocks
};

/// Chooses the first source that is set, and makes no request. `http` must outlive the result. Errors: config.
Result<CredentialSource> choose_credential_source(const S3Options& options, const std::string& region,
                                                  HttpClient& http);

}  // namespace sluice::storage::s3
