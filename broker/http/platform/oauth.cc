// The node as an issuer of tokens: its description (OpenID Connect Discovery), its public keys, and the grant
// client_credentials of RFC 6749. No reply depends on the request's Host.
#include <fmt/format.h>

#include <algorithm>

#include "broker/http/platform/call.h"
#include "broker/http/platform/credentials.h"
#include "broker/http/platform/json.h"
#include "protocol/base/words.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kNoStore = "Cache-Control: no-store\r\nPragma: no-cache\r\n";
constexpr std::size_t kMostFormBytes = 32U << 10;

HttpReply oauth_error(int status, std::string_view code, std::string_view description) {
  HttpReply reply =
      json_reply(fmt::format(R"({{"error":"{}","error_description":{}}})", code, json_string(description)));
  reply.status = status;
  reply.headers = kNoStore;
  if (status == 401) reply.headers += "WWW-Authenticate: Basic realm=\"sluice\"\r\n";
  return reply;
}

HttpReply oauth_error(const Error& error) {
  switch (error.code) {
    case Errc::malformed: return oauth_error(400, "invalid_request", error.message);
    case Errc::unsupported: return oauth_error(400, "unsupported_grant_type", error.message);
    case Errc::invalid_argument:
    case Errc::unauthorized: return oauth_error(400, "invalid_target", error.message);
    case Errc::unauthenticated: return oauth_error(401, "invalid_client", error.message);
    // Java's client gives up on 429, as on most other statuses from 400 on.
    default: return oauth_error(503, "temporarily_unavailable", error.message);
  }
}

/// Keys that came in plaintext could be anybody's.
bool refuses_plaintext(PlatformCall& call) {
  if (call.request.confidential || !call.broker.access().view().policy().tls) return false;
  call.done(http_error(403, "this node requires TLS from clients on other machines: use https"));
  return true;
}

/// Returns a request whose parameters are the fields of the form. Errors: malformed, unsupported.
Result<HttpRequest> grant_form(const HttpRequest& request) {
  constexpr std::string_view kFormType = "application/x-www-form-urlencoded";
  // Java's client names no type.
  const std::string_view type = request.header("Content-Type").value_or(kFormType);
  if (!same_word(type.substr(0, type.find_first_of("; ")), kFormType) || request.body.size() > kMostFormBytes)
    return fail(Errc::malformed, fmt::format("the body must be {} of at most {} bytes", kFormType, kMostFormBytes));
  HttpRequest form{.method = {}, .path = {}, .query = request.body};
  for (const std::string_view name : {"grant_type", "audience", "client_id", "client_secret"})
    if (form.parameters(name).size() > 1) return fail(Errc::malformed, fmt::format("the form has {} twice", name));
  const std::string grant = form.parameter("grant_type").value_or("");
  if (grant.empty()) return fail(Errc::malformed, "the body lacks grant_type=client_credentials");
  if (grant != "client_credentials") return fail(Errc::unsupported, "the only grant is client_credentials");
  return form;
}

/// RFC 6749 wants both parts of Basic URL-encoded, and librdkafka sends them as they are. No user's name contains a
/// percent sign, but a secret that was generated elsewhere may.
void decode_basic(const AuthView& view, HttpCredential& credential) {
  credential.user = percent_decoded(credential.user);
  std::string spaced = credential.text;
  std::ranges::replace(spaced, '+', ' ');
  std::string decoded = percent_decoded(spaced);
  if (decoded == credential.text) return;
  const auto* const holder = view.secret_with_hash(sasl::digest(sasl::Hash::sha256, decoded));
  if (holder != nullptr && holder->first == credential.user) credential.text = std::move(decoded);
}

/// Errors: malformed, unauthenticated.
Result<HttpCredential> client_credential(const AuthView& view, const HttpRequest& request, const HttpRequest& form) {
  std::string id = form.parameter("client_id").value_or(""), secret = form.parameter("client_secret").value_or("");
  std::optional<HttpCredential> credential = request.header("Authorization") ? credential_of(request) : std::nullopt;
  if (!credential && secret.empty())
    return fail(Errc::unauthenticated, "send the user's name and secret in Basic, or as client_id and client_secret");
  if (!request.confidential)
    return fail(Errc::unauthenticated, "a client on another machine may send its secret only over TLS: use https");
  if (!credential) return HttpCredential{std::move(secret), std::move(id), "http-form"};
  decode_basic(view, *credential);
  // Some clients send their secret in both places.
  if ((!secret.empty() && secret != credential->text) ||
      (!id.empty() && !credential->user.empty() && id != credential->user))
    return fail(Errc::malformed, "the form and the field Authorization name different clients or secrets");
  if (credential->user.empty()) credential->user = std::move(id);
  return std::move(*credential);
}

}  // namespace

void get_openid_configuration(PlatformCall& call) {
  if (refuses_plaintext(call)) return;
  const std::string issuer = call.broker.access().token_issuer();
  const std::string base = issuer.ends_with('/') ? issuer : issuer + "/";
  // Some libraries insist on the last three members, although the node has no login page and issues no ID tokens.
  call.done(json_reply(
      fmt::format(R"({{"issuer":{},"token_endpoint":{},"jwks_uri":{},"grant_types_supported":["client_credentials"],)"
                  R"("token_endpoint_auth_methods_supported":["client_secret_basic","client_secret_post"],)"
                  R"("response_types_supported":["token"],"subject_types_supported":["public"],)"
                  R"("id_token_signing_alg_values_supported":["ES256"]}})",
                  json_string(issuer), json_string(base + "oauth2/token"), json_string(base + "oauth2/jwks.json"))));
}

void get_jwks(PlatformCall& call) {
  if (refuses_plaintext(call)) return;
  AccessApi& access = call.broker.access();
  access.published_keys([&access, done = std::move(call.done)](Result<std::string> keys) mutable {
    if (!keys) return done(http_error(503, keys.error().message));
    HttpReply reply = json_reply(std::move(*keys));
    // The first key signs at once, so an empty set must not be cached.
    reply.headers = access.view().signing_keys().empty() ? kNoStore : "Cache-Control: max-age=3600\r\n";
    done(std::move(reply));
  });
}

void post_token(PlatformCall& call) {
  AccessApi& access = call.broker.access();
  const Result<HttpRequest> form = grant_form(call.request);
  if (!form) return call.done(oauth_error(form.error()));
  const Result<HttpCredential> credential = client_credential(access.view(), call.request, *form);
  if (!credential) return call.done(oauth_error(credential.error()));
  Result<Login> login = access.log_in(credential->view(), call.request.peer);
  if (!login) {
    call.clock.call_after(kFailedLoginDelay,
                          [done = std::move(call.done), why = login.error()]() mutable { done(oauth_error(why)); });
    return;
  }
  access.issue_token(caller_as(*call.caller, std::move(*login)), form->parameter("audience").value_or(""),
                     [done = std::move(call.done)](const Result<IssuedToken>& issued) mutable {
                       if (!issued) return done(oauth_error(issued.error()));
                       HttpReply reply =
                           json_reply(fmt::format(R"({{"access_token":"{}","token_type":"Bearer","expires_in":{}}})",
                                                  issued->token, issued->lifetime.count() / 1000));
                       reply.headers = kNoStore;
                       done(std::move(reply));
                     });
}

}  // namespace sluice::broker
