// The proxies that the environment names: https_proxy, http_proxy, all_proxy and no_proxy, each also in capitals.
// libcurl could read them itself, but it would then look their names up with a resolver that can block.
// Pure. Owner: the real Fetcher.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "protocol/transport/web/url.h"

namespace sluice::web {

struct Proxy {
  std::string variable;
  std::optional<Url> place = {};  ///< nullopt: the variable has no usable value
  std::string url = {};           ///< for libcurl. It has the login, so no message may show it
};

class Proxies {
 public:
  /// `variable` is as getenv().
  explicit Proxies(const std::function<const char*(const char*)>& variable);

  /// Returns null for a direct connection. Plain http to loopback is always direct, because it is safe only on this machine.
  const Proxy* choose(const Url& url) const;

 private:
  std::optional<Proxy> http_, https_;
  std::vector<std::string> exceptions_;
};

}  // namespace sluice::web
