#include "broker/http/platform/browser_guard.h"

#include <fmt/format.h>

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

std::optional<std::string> objection_to_host(const HttpRequest& request, const std::vector<std::string>& names) {
  const std::string_view host = request.header("Host").value_or("");
  if (!request.header("Accept-Language") || request.header("Sec-Fetch-Mode") || is_known_host(host, names))
    return std::nullopt;
  return fmt::format(
      "a browser may not use this name of the node. If it is the node's own, start sluiced with the setting tls.names "
      "= \"{}\"",
      host.substr(0, host.find(':')));
}

std::optional<std::string> objection_to_site(const HttpRequest& request, const std::vector<std::string>& names) {
  if (const auto site = request.header("Sec-Fetch-Site"))
    return site == "same-origin" || site == "none"
               ? std::nullopt
               : std::optional<std::string>("only the console's own pages may call this API");
  const auto origin = request.header("Origin");
  if (!origin) return std::nullopt;
  const std::size_t scheme = origin->find("://");
  const std::string_view address = scheme == std::string_view::npos ? "" : origin->substr(scheme + 3);
  const std::string_view name =
      address.starts_with('[') ? address.substr(1, address.find(']') - 1) : address.substr(0, address.find(':'));
  // A proxy may have replaced the field Host.
  if (!name.empty() &&
      (same_word(address, request.header("Host").value_or("")) || find_word(names, name) != names.end()))
    return std::nullopt;
  return fmt::format(
      "the page's Origin is not this node's Host. If a proxy has that name, start sluiced with the setting tls.names = "
      "\"{}\"",
      name);
}

std::optional<HttpReply> refusal_of_page(const HttpRequest& request, const std::vector<std::string>& names) {
  if (const auto why = objection_to_host(request, names)) return http_error(421, *why);
  if (request.header("Origin") && request.method != "GET" && request.method != "HEAD")
    return http_error(403, "a web page may not change anything here; other programs send no Origin");
  return std::nullopt;
}

}  // namespace sluice::broker
