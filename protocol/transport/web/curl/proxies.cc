#include "protocol/transport/web/curl/proxies.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/words.h"
#include "protocol/transport/web/ip_address.h"

namespace sluice::web {
namespace {

Proxy proxy_in(const char* variable, std::string_view text) {
  std::string scheme = "http", login;
  if (const std::size_t end = text.find("://"); end != std::string_view::npos) {
    scheme = lower_cased(text.substr(0, end));
    text.remove_prefix(end + 3);
  }
  if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
    login = percent_encoded(
                text.substr(0, at),
                [](unsigned char c) { return c <= ' ' || c > '~' || c == '@' || c == '/' || c == '?' || c == '#'; }) +
            "@";
    text.remove_prefix(at + 1);
  }
  if (scheme == "socks5") scheme = "socks5h";  // else libcurl would look names up
  auto place = parse_url(fmt::format("{}://{}", scheme == "socks5h" ? "http" : scheme, text));
  if (!place) return {variable};
  if (scheme == "socks5h" && place->port == 80 && text.find(":80") == std::string_view::npos) place->port = 1'080;
  return {variable, *place, fmt::format("{}://{}{}:{}", scheme, login, bracketed(place->host), place->port)};
}

/// An exception is `*`, a range of addresses, or a host with its subdomains and perhaps a port.
bool is_exception_for(std::string_view exception, const Url& url) {
  if (exception == "*") return true;
  if (const std::string port = fmt::format(":{}", url.port); exception.ends_with(port) && !IpAddress::parse(exception))
    exception.remove_suffix(port.size());
  if (exception.starts_with('[') && exception.ends_with(']')) exception = exception.substr(1, exception.size() - 2);
  if (const auto address = IpAddress::parse(url.host)) {
    const auto range = IpRange::parse(exception);
    return range && range->contains(*address);
  }
  std::string_view host = url.host;
  if (host.ends_with('.')) host.remove_suffix(1);
  if (exception.ends_with('.')) exception.remove_suffix(1);
  exception.remove_prefix(exception.starts_with("*.") ? 2 : exception.starts_with('.') ? 1 : 0);
  return host == exception || (host.ends_with(exception) && host[host.size() - exception.size() - 1] == '.');
}

}  // namespace

Proxies::Proxies(const std::function<const char*(const char*)>& variable) {
  const auto value_of = [&](const char* name) {
    const char* const value = variable(name);
    return trimmed(value != nullptr ? value : "");
  };
  const auto first_of = [&](const char* lower, const char* upper) -> std::optional<Proxy> {
    for (const char* const name : {lower, upper, "all_proxy", "ALL_PROXY"})
      if (!value_of(name).empty()) return proxy_in(name, value_of(name));
    return std::nullopt;
  };
  http_ = first_of("http_proxy", "HTTP_PROXY");
  https_ = first_of("https_proxy", "HTTPS_PROXY");
  std::string list = lower_cased(value_of(value_of("no_proxy").empty() ? "NO_PROXY" : "no_proxy"));
  std::ranges::replace(list, ' ', ',');
  for (std::string_view rest = list; !rest.empty();)
    if (const std::string_view item = take_item(rest); !item.empty()) exceptions_.emplace_back(item);
}

const Proxy* Proxies::choose(const Url& url) const {
  const std::optional<Proxy>& proxy = url.https ? https_ : http_;
  if (!proxy) return nullptr;
  const auto address = IpAddress::parse(url.host);
  if (!url.https && (address ? address->is_loopback() : url.host == "localhost")) return nullptr;
  const auto applies = [&](const std::string& exception) { return is_exception_for(exception, url); };
  return std::ranges::any_of(exceptions_, applies) ? nullptr : &*proxy;
}

}  // namespace sluice::web
