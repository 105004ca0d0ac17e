#include "broker/http/platform/credentials.h"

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

}  // namespace sluice::broker
