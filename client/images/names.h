// The names of repositories, tags and digests, as the OCI distribution specification 1.1 defines them. Pure.
#pragma once

#include <sluice/error.h>

#include <string>
#include <string_view>
#include <vector>

namespace sluice::images {

inline constexpr std::size_t kLongestRepository = 255, kLongestTag = 128;

// Each error states the rule.
Result<void> check_repository(std::string_view name);
Result<void> check_tag(std::string_view tag);
/// Takes `sha256:` and `sha512:`, with lower-case hex.
Result<void> check_digest(std::string_view digest);

/// A *reference* is a tag or a digest. Only a digest has a colon.
inline bool names_digest(std::string_view reference) { return reference.find(':') != std::string_view::npos; }

struct ImageName {
  std::string repository = {}, reference = {};
};
/// Takes `REPO:TAG`, `REPO@DIGEST` and `REPO:TAG@DIGEST`, in which the digest counts.
Result<ImageName> parse_image_name(std::string_view text);
std::string image_name(std::string_view repository, std::string_view reference);

/// Whether a pattern matches the tag. `*` stands for any characters.
bool is_movable(const std::vector<std::string>& patterns, std::string_view tag);

/// Signing tools attach things to a manifest by tags such as `sha256-HEX.sig`. Returns that manifest's digest, or "".
std::string subject_of_tag(std::string_view tag);

/// A user's text for a message: in quotes, shortened, and without control characters.
std::string quoted_name(std::string_view text);

}  // namespace sluice::images
