// The credential of an HTTP request: Bearer, Basic, or Consul's X-Consul-Token. Pure.
#pragma once

#include <optional>
#include <string>

#include "broker/api/access_api.h"
#include "broker/http/request.h"

namespace sluice::broker {

struct HttpCredential {
  std::string text, user;
  std::string_view mechanism;

  Credential view() const { return {text, user, mechanism}; }
};

/// nullopt: the request has none. A field that cannot be read gives a credential that is wrong.
std::optional<HttpCredential> credential_of(const HttpRequest& request);

}  // namespace sluice::broker
