#include "broker/http/platform/browser_guard.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// Known names are addresses, names that nobody can register, and the node's own.
bool is_known_host(std::string_view host, const std::vector<std::string>& names) {
  constexpr std::array<std::string_view, 3> kPrivateEnds = {".localhost", ".local", ".internal"};
  if (host.starts_with('[')) return true;
  host = host.substr(0, host.find(':'));
  if (host.ends_with('.')) host.remove_suffix(1);
  const auto ends_with = [&](std::string_view end) {
    return host.size() >= end.size() && same_word(host.substr(host.size() - end.size()), end);
  };
  return host.find('.') == std::string_view::npos || host.find_first_not_of("0123456789.") == std::string_view::npos ||
         std::ranges::any_of(kPrivateEnds, ends_with) || find_word(names, host) != names.end();
}

}  // namespace

bool is_of_browser(const HttpRequest& request) {
  return request.header("Accept-Language") || request.header("Sec-Fetch-Site") || request.header("Origin");
}

std::optional<HttpReply> refusal_of_page(const HttpRequest& request, const std::vector<std::string>& names) {
  const std::string_view host = request.header("Host").value_or("");
  if (request.header("Accept-Language") && !request.header("Sec-Fetch-Mode") && !is_known_host(host, names))
    return http_error(421, fmt::format("a browser may not use this name of the node. If it is the node's own, start "
                                       "sluiced with the setting tls.names = \"{}\"",
                                       host.substr(0, host.find(':'))));
  if (request.header("Origin") && request.method != "GET" && request.method != "HEAD")
    return http_error(403, "a web page may not change anything here; other programs send no Origin");
  return std::nullopt;
}

}  // namespace sluice::broker
