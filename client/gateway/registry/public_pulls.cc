#include "client/gateway/registry/public_pulls.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "client/gateway/base/json_text.h"
#include "client/gateway/visits/passed_fields.h"
#include "protocol/platform/image_rights.h"
#include "protocol/transport/web/ip_address.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::registry {
namespace {

constexpr const char* kAnonymousToken = "anonymous";

std::string secret_in(Credential credential) {
  return credential.form == Credential::Form::basic ? parts_of_basic(credential.text).second
                                                    : std::string(credential.text);
}

bool names_loopback(std::string_view host) {
  const auto url = web::parse_url(std::string("http://").append(host));
  if (!url) return false;
  const auto address = web::IpAddress::parse(url->host);
  return address ? address->is_loopback() : url->host == "localhost";
}

}  // namespace

const broker::Access& PublicPulls::rights() {
  if (std::exchange(seen_changes_, view_.changes()) == view_.changes()) return rights_;
  std::vector<broker::Rule> rules;
  for (const std::string& key : view_.rule_keys_of(broker::kAnonymous)) {
    const broker::Rule& rule = view_.rules().at(key);
    if (rule.deny || (rule.operation == Operation::read && broker::repository_in(rule.resource, rule.name)))
      rules.push_back(rule);
  }
  rights_ = broker::Access(std::vector{std::make_shared<const broker::RuleSet>(std::move(rules))});
  return rights_;
}

bool is_anonymous(const web::Fields& request) {
  const auto credential = credential_in(request.get("authorization").value_or(""));
  if (!credential) return !request.get("x-api-key");
  return credential->text == kAnonymousToken || secret_in(*credential).empty();
}

std::optional<std::string> token_challenge(const web::Fields& request, bool is_https) {
  const std::string_view host = request.get("host").value_or("");
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view(".-_:[]").find(c) != std::string_view::npos;
  };
  if (host.empty() || !std::ranges::all_of(host, is_plain)) return std::nullopt;
  // Behind an unknown TLS proxy, a realm with http would make the client send its secret in plaintext.
  if (!is_https && !names_loopback(host)) return std::nullopt;
  return fmt::format(R"(Bearer realm="{}://{}/v2/_token",service="sluice")", is_https ? "https" : "http", host);
}

std::string token_answer(const CallerPtr& caller) {
  std::string json = R"({"token":)";
  append_json_text(json, caller ? secret_in({caller->form, caller->credential}) : kAnonymousToken);
  return json + "}\n";
}

}  // namespace sluice::gateway::registry
