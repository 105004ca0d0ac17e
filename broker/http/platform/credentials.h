// The credential of an HTTP request: Bearer, Basic, or Consul's X-Consul-Token. Every request brings its own.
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

struct LoginRefusal {
  int status = 401;
  std::string why;
  Nanos delay{0};  ///< of the answer
};
/// Returns the refusal of a client that may not stay; nullopt: it may.
std::optional<LoginRefusal> refusal_of_login(const AuthView& view, const Login& login, bool confidential);
struct LoginOptions {
  std::string_view client_id = {};  ///< empty: the User-Agent
  bool renews = false;              ///< as in Credential
};
tl::expected<CallerPtr, LoginRefusal> caller_of(AccessApi& access, const HttpRequest& request,
                                                LoginOptions options = {});

}  // namespace sluice::broker
