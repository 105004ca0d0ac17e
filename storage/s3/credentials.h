// The credentials that sign a request, and AWS's format of a file with them. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::storage::s3 {

struct Credentials {
  std::string key_id = {}, secret = {}, session_token = {};
  std::optional<WallTime> expiration = {};

  /// Whether the id and the secret are there, and all texts fit into a header.
  bool are_usable() const;
  friend bool operator==(const Credentials&, const Credentials&) = default;
};

/// Whether the text has only printable ASCII, so that it can't end a header's line.
bool fits_header(std::string_view text);

/// An empty `profile` means `default`, which includes the lines before the first section.
/// Errors: config. The message continues "the file", and quotes nothing of it.
Result<Credentials> parse_credentials_file(std::string_view text, std::string_view profile);

}  // namespace sluice::storage::s3
