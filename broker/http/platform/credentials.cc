#include "broker/http/platform/credentials.h"

#include <fmt/format.h>

#include "protocol/base/base64.h"
#include "protocol/base/words.h"

namespace sluice::broker {

std::optional<HttpCredential> credential_of(const HttpRequest& request) {
  constexpr std::string_view kBearer = "http-bearer", kBasic = "http-basic";
  // Consul's clients send an empty field if they have no token.
  if (const std::string_view token = request.header("X-Consul-Token").value_or(""); !token.empty())
    return HttpCredential{std::string(token), {}, kBearer};
  const std::string_view field = request.header("Authorization").value_or("");
  if (field.empty()) {
    // Older clients of Consul, such as python3-consul, know only this parameter.
    const std::string token = request.query.empty() ? std::string() : request.parameter("token").value_or("");
    return token.empty() ? std::nullopt : std::optional(HttpCredential{token, {}, kBearer});
  }
  const std::string_view scheme = field.substr(0, field.find(' '));
  const std::string_view value = field.substr(std::min(field.find_first_not_of(' ', scheme.size()), field.size()));
  if (same_word(scheme, "Bearer")) return HttpCredential{std::string(value), {}, kBearer};
  const std::string pair = same_word(scheme, "Basic") ? from_base64(value).value_or("") : "";
  const std::size_t colon = pair.find(':');
  if (colon == std::string::npos) return HttpCredential{{}, {}, kBasic};
  return HttpCredential{pair.substr(colon + 1), pair.substr(0, colon), kBasic};
}

std::optional<LoginRefusal> refusal_of_login(const AuthView& view, const Login& login, bool confidential) {
  const std::string_view objection = view.objection(login, confidential);
  if (objection.empty()) return std::nullopt;
  if (view.policy().tls && !confidential) return LoginRefusal{403, fmt::format("{}: use https", objection)};
  if (login.is_user()) return LoginRefusal{401, std::string(objection)};
  return LoginRefusal{
      401, fmt::format("{}: send a user's secret as `Authorization: Bearer SECRET`, or as Consul's token", objection)};
}

tl::expected<CallerPtr, LoginRefusal> caller_of(AccessApi& access, const HttpRequest& request, LoginOptions options) {
  CallerPtr caller =
      caller_named(nullptr, options.client_id.empty() ? request.header("User-Agent").value_or("") : options.client_id,
                   request.peer, request.wait);
  // On an open node, a client that still sends the token of its Consul stays anonymous.
  const auto credential = access.view().written() ? credential_of(request) : std::nullopt;
  if (credential && (access.view().policy().login || access.is_own(credential->view()))) {
    if (!request.confidential)
      return tl::unexpected(
          LoginRefusal{403, "a client on another machine may send its secret or token only over TLS: use https"});
    auto login =
        access.log_in({credential->text, credential->user, credential->mechanism, options.renews}, request.peer);
    if (!login) return tl::unexpected(LoginRefusal{401, login.error().message, kFailedLoginDelay});
    caller = caller_as(*caller, std::move(*login));
  }
  access.note_client(*caller, "http", {}, request.confidential);
  if (auto refusal = refusal_of_login(access.view(), caller->login, request.confidential))
    return tl::unexpected(std::move(*refusal));
  return caller;
}

}  // namespace sluice::broker
