#include "broker/http/platform/check_urls.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>

#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// The result has no fragment, and no byte that could end a request's line.
std::string location_in(std::string_view head) {
  constexpr std::string_view kField = "\nlocation:";
  const std::size_t at = lower_cased(head).find(kField);
  if (at == std::string::npos) return {};
  std::string_view value = head.substr(at + kField.size());
  value = value.substr(0, value.find_first_of("\r\n#"));
  value = value.substr(0, value.find_last_not_of(" \t") + 1);
  std::string location;
  for (const char c : value.substr(std::min(value.find_first_not_of(" \t"), value.size())))
    location += c > ' ' && c <= '~' ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return location;
}

/// `path` begins with a slash.
std::string without_dot_segments(std::string_view path) {
  std::string plain;
  while (!path.empty()) {
    const std::string_view segment = path.substr(0, path.find('/', 1));
    path.remove_prefix(segment.size());
    if (segment == "/.." && !plain.empty()) plain.resize(plain.rfind('/'));
    plain += segment != "/." && segment != "/.." ? segment : path.empty() ? "/" : "";
  }
  return plain;
}

/// Servers build their URLs from the Host header, or from their own address.
bool is_same_server(const Probe& probe, std::string_view authority) {
  const std::string_view host = host_in(authority);
  if (host.empty() || authority.find('@') != std::string_view::npos) return false;
  return same_word(authority, probe.host) || (port_in(authority, probe.tls_name.empty() ? 80 : 443) == probe.port &&
                                              (same_word(host, host_in(probe.host)) || same_word(host, probe.address)));
}

}  // namespace

std::string_view host_in(std::string_view authority) {
  return authority.starts_with('[') ? authority.substr(1, authority.find(']') - 1)
                                    : authority.substr(0, authority.rfind(':'));
}

int port_in(std::string_view authority, int usual) {
  const std::size_t colon = authority.rfind(':');
  if (colon == std::string_view::npos || authority.ends_with(']')) return usual;
  int port = 0;
  const auto read = std::from_chars(authority.data() + colon + 1, authority.data() + authority.size(), port);
  return read.ptr == authority.data() + authority.size() ? port : 0;
}

Result<void> follow_redirect(Probe& probe, int status, std::string_view head) {
  std::string target = location_in(head);
  if (target.empty()) return fail(Errc::invalid_argument, "the redirect has no Location");
  const auto elsewhere = fail(Errc::invalid_argument, "a check follows no redirect to another scheme, host or port");
  if (const std::size_t colon = target.find(':'); colon < target.find_first_of("/?")) {
    if (!same_word(target.substr(0, colon), probe.tls_name.empty() ? "http" : "https")) return elsewhere;
    target.erase(0, colon + 1);
  }
  if (target.starts_with("//")) {
    const std::size_t end = std::min(target.find_first_of("/?", 2), target.size());
    if (!is_same_server(probe, target.substr(2, end - 2))) return elsewhere;
    target.replace(0, end, target[end] == '/' ? "" : "/");
  } else if (!target.starts_with('/')) {
    const std::string base = probe.path.substr(0, probe.path.find('?'));
    target.insert(0, target.starts_with('?') ? base : base.substr(0, base.rfind('/') + 1));
  }
  const std::size_t query = std::min(target.find('?'), target.size());
  probe.path = without_dot_segments(target.substr(0, query)) + target.substr(query);
  if (status <= 303) {
    if (probe.method != "HEAD") probe.method = "GET";
    probe.body.clear();
  }
  return {};
}

}  // namespace sluice::broker
