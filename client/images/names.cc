#include "client/images/names.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/images/fault.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/row_text.h"

namespace sluice::images {

namespace {

constexpr auto kNowhere = std::string_view::npos;
constexpr std::string_view kLettersAndDigits = "abcdefghijklmnopqrstuvwxyz0123456789";

bool is_name_separator(std::string_view text) {
  return text == "/" || text == "." || text == "_" || text == "__" || text.find_first_not_of('-') == kNowhere;
}

bool is_repository(std::string_view name) {
  if (name.empty() || name.size() > kLongestRepository) return false;
  for (std::size_t gap = name.find_first_not_of(kLettersAndDigits); gap != kNowhere;) {
    const std::size_t word = name.find_first_of(kLettersAndDigits, gap);
    if (gap == 0 || word == kNowhere || !is_name_separator(name.substr(gap, word - gap))) return false;
    gap = name.find_first_not_of(kLettersAndDigits, word);
  }
  return true;
}

bool is_digest(std::string_view text) {
  const std::string_view algorithm = take_row_part(text, ':');
  return ((algorithm == "sha256" && text.size() == 64) || (algorithm == "sha512" && text.size() == 128)) &&
         text.find_first_not_of("0123456789abcdef") == kNowhere;
}

bool matches_tag(std::string_view pattern, std::string_view tag) {
  if (pattern.find('*') == kNowhere) return pattern == tag;
  for (bool is_first = true; pattern.find('*') != kNowhere; is_first = false) {
    const std::string_view part = take_row_part(pattern, '*');
    const std::size_t at = tag.find(part);
    if (at == kNowhere || (is_first && at != 0)) return false;
    tag.remove_prefix(at + part.size());
  }
  return tag.ends_with(pattern);
}

}  // namespace

Result<void> check_repository(std::string_view name) {
  if (is_repository(name)) return {};
  return fault(Fault::name_invalid,
               fmt::format("{} is not a repository's name. A name such as shop/orders has no host, and up to {} "
                           "characters: lower-case letters and digits, with '/', '.', '_' or '-' between them",
                           quoted_name(name), kLongestRepository));
}

Result<void> check_tag(std::string_view tag) {
  const auto may_begin = [](char c) { return c == '_' || kLettersAndDigits.find(lower_case(c)) != kNowhere; };
  const auto may_follow = [&](char c) { return may_begin(c) || c == '.' || c == '-'; };
  if (!tag.empty() && tag.size() <= kLongestTag && may_begin(tag.front()) && std::ranges::all_of(tag, may_follow))
    return {};
  return fault(Fault::tag_invalid,
               fmt::format("{} is not a tag. A tag has up to {} letters, digits, '_', '.' and '-', and does not begin "
                           "with '.' or '-'",
                           quoted_name(tag), kLongestTag));
}

Result<void> check_digest(std::string_view digest) {
  if (is_digest(digest)) return {};
  return fault(Fault::digest_invalid,
               fmt::format("{} is not a digest. A digest is 'sha256:' with 64 lower-case hexadecimal digits, or "
                           "'sha512:' with 128",
                           quoted_name(digest)));
}

Result<ImageName> parse_image_name(std::string_view text) {
  const std::size_t at = text.find('@');
  const std::string_view tagged = text.substr(0, at);
  const std::size_t colon = tagged.find(':', tagged.rfind('/') + 1);
  const std::string_view repository = tagged.substr(0, colon);
  if (auto sound = check_repository(repository); !sound) return sound.error();
  if (at == kNowhere && colon == kNowhere)
    return fault(Fault::tag_invalid, fmt::format("'{0}' names no image. Write {0}:TAG or {0}@DIGEST", repository));
  const std::string_view reference = text.substr((at != kNowhere ? at : colon) + 1);
  if (auto sound = at != kNowhere ? check_digest(reference) : check_tag(reference); !sound) return sound.error();
  return ImageName{std::string(repository), std::string(reference)};
}

std::string image_name(std::string_view repository, std::string_view reference) {
  return fmt::format("{}{}{}", repository, names_digest(reference) ? '@' : ':', reference);
}

bool is_movable(const std::vector<std::string>& patterns, std::string_view tag) {
  return std::ranges::any_of(patterns, [&](std::string_view pattern) { return matches_tag(pattern, tag); });
}

std::string subject_of_tag(std::string_view tag) {
  if (take_row_part(tag, '-') != "sha256") return {};
  std::string digest = std::string("sha256:").append(take_row_part(tag, '.'));
  if (!is_digest(digest)) return {};
  return digest;
}

std::string quoted_name(std::string_view text) {
  constexpr std::size_t kShownBytes = 400;
  const std::string escaped = fmt::format("{:?}", to_utf8(text.substr(0, kShownBytes)));
  return fmt::format("'{}{}'", escaped.substr(1, escaped.size() - 2), text.size() > kShownBytes ? "..." : "");
}

}  // namespace sluice::images
