#include "storage/s3/credentials.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/plain_text.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/words.h"

namespace sluice::storage::s3 {
namespace {

/// Removes quotes and a comment. A comment needs a blank before it, because a password may contain `#`.
std::string_view bare_value(std::string_view value) {
  value = trim_saved_text(value);
  if (value.starts_with('"') || value.starts_with('\''))
    if (const std::size_t end = value.find(value.front(), 1); end != std::string_view::npos)
      return value.substr(1, end - 1);
  for (const std::string_view comment : {" #", "\t#", " ;", "\t;"}) value = value.substr(0, value.find(comment));
  return trim_saved_text(value);
}

std::string_view without_word(std::string_view text, std::string_view first_word) {
  text = trim_saved_text(text);
  return text.starts_with(first_word) ? trim_saved_text(text.substr(first_word.size())) : text;
}

void take_assignment(std::string_view line, Credentials& into) {
  const std::size_t sign = line.find_first_of("=:");
  if (sign == std::string_view::npos) return;
  const std::string_view name = without_word(line.substr(0, sign), "export "),
                         value = bare_value(line.substr(sign + 1));
  if (same_word(name, "aws_access_key_id")) into.key_id = value;
  if (same_word(name, "aws_secret_access_key")) into.secret = value;
  if (same_word(name, "aws_session_token")) into.session_token = value;
}

}  // namespace

bool fits_header(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

bool Credentials::are_usable() const {
  return !key_id.empty() && !secret.empty() && fits_header(key_id) && fits_header(secret) && fits_header(session_token);
}

Result<Credentials> parse_credentials_file(std::string_view text, std::string_view profile) {
  if (text.find('\0') != std::string_view::npos)
    return fail(Errc::config, "is in UTF-16, or is no text. Save it as UTF-8");
  if (profile.empty()) profile = "default";
  Credentials found;
  std::string_view section = "default";
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size() - 1) + 1;
    const std::string_view line = trim_saved_text(text.substr(0, end));
    text.remove_prefix(end);
    if (line.starts_with('['))
      section = bare_value(without_word(line.substr(1, line.find(']') - 1), "profile "));
    else if (section == profile)
      take_assignment(line, found);
  }
  if (found.key_id.empty() || found.secret.empty())
    return fail(Errc::config,
                fmt::format("has no {} in the profile [{}]. Add that line, or choose a profile with AWS_PROFILE",
                            found.key_id.empty() ? "aws_access_key_id" : "aws_secret_access_key", visible(profile)));
  if (!found.are_usable())
    return fail(Errc::config, "has a key with characters that are not printable ASCII. Copy the key again");
  return found;
}

}  // namespace sluice::storage::s3
