#include "protocol/transport/web/url.h"

#include <fmt/format.h>
#include <uriparser/Uri.h>

#include <charconv>
#include <memory>

#include "protocol/base/words.h"

namespace sluice::web {

std::string bracketed(const std::string& host) { return host.find(':') == std::string::npos ? host : "[" + host + "]"; }

std::string Url::authority() const {
  std::string text = bracketed(host);
  if (port != (https ? 443 : 80)) text += ":" + std::to_string(port);
  return text;
}

Result<Url> parse_url(std::string_view text) {
  const auto refuse = [](std::string_view why) { return fail(Errc::invalid_argument, fmt::format("the URL {}", why)); };
  if (text.empty()) return refuse("is empty");
  UriUriA parts{};
  const char* wrong = text.begin();
  if (uriParseSingleUriExA(&parts, text.begin(), text.end(), &wrong) != URI_SUCCESS)
    return refuse(fmt::format("has a wrong character at place {}; percent-encode it", wrong - text.begin() + 1));
  const std::unique_ptr<UriUriA, void (*)(UriUriA*)> owner(&parts, uriFreeUriMembersA);
  const auto text_of = [](const UriTextRangeA& range) { return std::string_view(range.first, range.afterLast); };

  Url url{.https = same_word(text_of(parts.scheme), "https"), .host = lower_cased(text_of(parts.hostText))};
  if (!url.https && !same_word(text_of(parts.scheme), "http")) return refuse("must begin with https:// or http://");
  if (url.host.empty() || url.host.find('%') != std::string::npos) return refuse("must name a host in ASCII");
  if (parts.userInfo.first != nullptr) return refuse("must not have a user or a password");
  if (parts.fragment.first != nullptr) return refuse("must not have a part behind '#'");
  url.port = url.https ? 443 : 80;
  if (const std::string_view port = text_of(parts.portText); !port.empty())
    if (std::from_chars(port.begin(), port.end(), url.port).ec != std::errc() || url.port < 1 || url.port > 65'535)
      return refuse("must have a port from 1 to 65535");
  if (const std::size_t start = text.find_first_of("/?", text.find("//") + 2); start != std::string_view::npos)
    url.target += text.substr(text[start] == '/' ? start + 1 : start);
  return url;
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    unsigned char byte = 0;
    const bool escape = text[at] == '%' && at + 2 < text.size() &&
                        std::from_chars(&text[at + 1], &text[at + 1] + 2, byte, 16).ptr == &text[at + 1] + 2;
    decoded += escape ? static_cast<char>(byte) : text[at];
    if (escape) at += 2;
  }
  return decoded;
}

std::string percent_encoded(std::string_view text, bool (*needs_escape)(unsigned char)) {
  std::string encoded;
  for (const char c : text) {
    if (const auto byte = static_cast<unsigned char>(c); needs_escape(byte))
      encoded += fmt::format("%{:02X}", byte);
    else
      encoded += c;
  }
  return encoded;
}

std::vector<std::string> query_values(std::string_view query, std::string_view name) {
  std::vector<std::string> values;
  while (!query.empty()) {
    std::string_view pair = take_item(query, '&');
    if (take_item(pair, '=') != name) continue;
    std::string value(pair);
    std::ranges::replace(value, '+', ' ');
    values.push_back(percent_decoded(value));
  }
  return values;
}

}  // namespace sluice::web
