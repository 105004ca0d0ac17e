#include "protocol/native/connection_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "protocol/base/saved_text.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::native {
namespace {

constexpr std::string_view kLineSpace = " \t\r\n", kPinPrefix = "sha256:";
constexpr std::string_view kMadeSecretPrefix = "slu_", kHiddenSecret = "***";
constexpr std::size_t kPinDigits = 64, kMadeSecretDigits = 43;

struct PathOption {
  std::string_view start;
  std::string ConnectionLine::* path;
};
constexpr std::array kPathOptions = {PathOption{"token-file=", &ConnectionLine::token_file},
                                     PathOption{"cert=", &ConnectionLine::cert_file},
                                     PathOption{"key=", &ConnectionLine::key_file}};

auto bad_line(std::string_view why) { return fail(Errc::invalid_argument, fmt::format("the connection line {}", why)); }

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_base64url(char c) {
  return is_digit(c) || (lower_case(c) >= 'a' && lower_case(c) <= 'z') || c == '-' || c == '_';
}

std::string percent_encoded(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    if (is_base64url(c) || c == '.' || c == '~' || c == '/')
      text += c;
    else
      text += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return text;
}

std::optional<std::string> percent_decoded(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '%') {
      if (text.size() - at < 3) return std::nullopt;
      const char* const end = text.data() + at + 3;
      if (std::from_chars(end - 2, end, byte, 16).ptr != end) return std::nullopt;
      at += 2;
    }
    bytes += static_cast<char>(byte);
  }
  return is_printable(bytes) ? std::optional(std::move(bytes)) : std::nullopt;
}

base::Result<void> read_login(std::string_view text, ConnectionLine& line) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos || colon + 1 == text.size()) return bad_line("needs USER:SECRET before its @");
  auto user = percent_decoded(text.substr(0, colon)), secret = percent_decoded(text.substr(colon + 1));
  if (!user || !secret) return bad_line("has a wrong % in its user or secret; write %25 for the character itself");
  line.user = std::move(*user);
  line.secret = std::move(*secret);
  return {};
}

bool is_line_address(std::string_view text) {
  const bool bracketed = text.starts_with('[');
  const std::size_t end = bracketed ? text.find(']') : std::min(text.find(':'), text.size());
  if (end == std::string_view::npos) return false;
  const std::string_view host = bracketed ? text.substr(1, end - 1) : text.substr(0, end);
  const auto in_host = [&](char c) { return is_base64url(c) || c == '.' || (bracketed && (c == ':' || c == '%')); };
  if (host.empty() || !std::ranges::all_of(host, in_host)) return false;
  text.remove_prefix(bracketed ? end + 1 : end);
  if (text.empty()) return true;
  std::uint16_t port = 0;
  const char* const last = text.data() + text.size();
  return text.front() == ':' && std::from_chars(text.data() + 1, last, port).ptr == last && port != 0;
}

bool are_line_addresses(std::string_view text) {
  for (std::size_t count = 0; count < kMostLineAddresses; ++count) {
    const std::size_t comma = text.find(',');
    if (!is_line_address(text.substr(0, comma))) return false;
    if (comma == std::string_view::npos) return true;
    text.remove_prefix(comma + 1);
  }
  return false;
}

base::Result<void> read_ca(std::string_view value, ConnectionLine& line) {
  const std::string ca = percent_decoded(value).value_or("");
  if (ca.starts_with(kLineFile) && ca.size() > kLineFile.size()) {
    line.tls = ConnectionLine::Tls::file;
    line.ca = ca.substr(kLineFile.size());
    return {};
  }
  line.tls = ConnectionLine::Tls::pin;
  line.ca = lower_cased(ca);
  if (line.ca.starts_with(kPinPrefix) && line.ca.size() == kPinPrefix.size() + kPinDigits &&
      line.ca.find_first_not_of("0123456789abcdef", kPinPrefix.size()) == std::string::npos)
    return {};
  return bad_line("has a wrong or incomplete ca: it is sha256: and 64 hexadecimal digits, or file: and a path");
}

/// A path may begin with `file:`, as that of `ca` does.
base::Result<void> read_path(const PathOption& option, std::string_view text, ConnectionLine& line) {
  std::string path = percent_decoded(text.substr(option.start.size())).value_or("");
  while (path.starts_with(kLineFile)) path.erase(0, kLineFile.size());
  if (path.empty() || !(line.*option.path).empty())
    return bad_line(fmt::format("needs one path behind {}", option.start));
  line.*option.path = std::move(path);
  return {};
}

base::Result<void> check_login_files(const ConnectionLine& line) {
  if (!line.token_file.empty() && !line.secret.empty()) return bad_line("has both a secret and token-file=; keep one");
  if (!line.key_file.empty() && line.cert_file.empty()) return bad_line("has key= without cert=");
  if (!line.cert_file.empty() && line.tls == ConnectionLine::Tls::off)
    return bad_line("has cert= without TLS; add ca=sha256:HASH, ca=file:PATH or tls=on");
  return {};
}

/// An unknown option is an error, because a misspelt `ca` would switch TLS off.
base::Result<void> read_options(std::string_view text, ConnectionLine& line) {
  do {
    const std::string_view option = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(option.size() + 1, text.size()));
    const auto* const file =
        std::ranges::find_if(kPathOptions, [&](const PathOption& one) { return option.starts_with(one.start); });
    if (file != kPathOptions.end()) {
      if (auto read = read_path(*file, option, line); !read) return read;
    } else if (option == "tls=on") {
      if (line.tls == ConnectionLine::Tls::off) line.tls = ConnectionLine::Tls::system;
    } else if (!option.starts_with("ca=") || !line.ca.empty()) {
      return bad_line(
          "has a wrong option: it takes one of ca=sha256:HASH, ca=file:PATH and tls=on, and also token-file=PATH, "
          "cert=PATH and key=PATH");
    } else if (auto read = read_ca(option.substr(3), line); !read) {
      return read;
    }
  } while (!text.empty());
  return check_login_files(line);
}

/// Hides everything between the user and the last @ of each line.
void hide_line_secrets(std::string& text) {
  for (std::size_t at = 0; (at = text.find("://", at)) != std::string::npos;) {
    at += 3;
    const std::size_t end = std::min(text.find_first_of(kLineSpace, at), text.size());
    const std::string_view rest = std::string_view(text).substr(at, end - at);
    const std::size_t sign = rest.rfind('@'), colon = rest.find(':');
    if (sign != std::string_view::npos && colon < sign) text.replace(at + colon + 1, sign - colon - 1, kHiddenSecret);
  }
}

}  // namespace

BrokerForm form_of_broker(std::string_view text) {
  if (text.starts_with(kLineFile) && !std::ranges::all_of(text.substr(kLineFile.size()), is_digit))
    return BrokerForm::file;  // not a port of the host `file`
  if (text.starts_with('/') || text.starts_with("./") || text.starts_with("../") || text == "." || text == "..")
    return BrokerForm::socket;
  if (text.find("://") != std::string_view::npos || text.find('@') != std::string_view::npos) return BrokerForm::line;
  const bool is_path = text.find('/') != std::string_view::npos && text.find(':') == std::string_view::npos;
  return is_path ? BrokerForm::socket : BrokerForm::address;
}

base::Result<ConnectionLine> parse_connection_line(std::string_view text) {
  text = trim_saved_text(text);
  if (!same_word(text.substr(0, kLineScheme.size()), kLineScheme)) return bad_line("does not begin with sluice://");
  if (text.size() > kMostLineBytes) return bad_line("is too long");
  if (!is_printable(text) || text.find(' ') != std::string_view::npos)
    return bad_line("contains a space or a control character");
  text.remove_prefix(kLineScheme.size());
  ConnectionLine line;
  const std::size_t question = text.find('?');
  std::string_view address = text.substr(0, question);
  if (const std::size_t sign = address.rfind('@'); sign != std::string_view::npos) {
    if (auto read = read_login(address.substr(0, sign), line); !read) return fail(read.error());
    address.remove_prefix(sign + 1);
  }
  if (address.ends_with('/')) address.remove_suffix(1);
  if (!are_line_addresses(address)) return bad_line("has no valid HOST or HOST:PORT; is it complete?");
  line.address = address;
  if (question != std::string_view::npos)
    if (auto read = read_options(text.substr(question + 1), line); !read) return fail(read.error());
  return line;
}

base::Result<ConnectionLine> first_connection_line(std::string_view content) {
  while (!content.empty()) {
    const std::string_view whole = content.substr(0, content.find('\n')), text = trim_saved_text(whole);
    if (!text.empty() && !text.starts_with('#')) return parse_connection_line(text);
    content.remove_prefix(std::min(whole.size() + 1, content.size()));
  }
  return bad_line("is missing");
}

std::string line_text(const ConnectionLine& line) {
  std::string text(kLineScheme);
  if (!line.secret.empty()) text += percent_encoded(line.user) + ":" + percent_encoded(line.secret) + "@";
  text += line.address;
  std::string options;
  switch (line.tls) {
    case ConnectionLine::Tls::off: break;
    case ConnectionLine::Tls::system: options = "&tls=on"; break;
    case ConnectionLine::Tls::pin: options = "&ca=" + line.ca; break;
    case ConnectionLine::Tls::file: options = "&ca=file:" + percent_encoded(line.ca); break;
  }
  for (const auto& [start, path] : kPathOptions)
    if (!(line.*path).empty()) options += fmt::format("&{}{}", start, percent_encoded(line.*path));
  return options.empty() ? text : text + "?" + options.substr(1);
}

std::vector<std::string*> ConnectionLine::paths() {
  std::vector<std::string*> all;
  if (tls == Tls::file) all.push_back(&ca);
  for (const PathOption& option : kPathOptions)
    if (!(this->*option.path).empty()) all.push_back(&(this->*option.path));
  return all;
}

std::string without_secrets(std::string_view text) {
  std::string shown(text);
  hide_line_secrets(shown);
  for (std::size_t at = 0; (at = shown.find(kMadeSecretPrefix, at)) != std::string::npos;) {
    at += kMadeSecretPrefix.size();
    const std::string_view digits = std::string_view(shown).substr(at, kMadeSecretDigits);
    if (digits.size() == kMadeSecretDigits && std::ranges::all_of(digits, is_base64url))
      shown.replace(at, kMadeSecretDigits, kHiddenSecret);
  }
  return shown;
}

}  // namespace sluice::native
