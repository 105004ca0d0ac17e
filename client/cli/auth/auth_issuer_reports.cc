// `sluice auth issuer list` and `test`.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/auth/auth.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/words.h"
#include "protocol/sasl/client_certificate.h"

namespace sluice::cli {
namespace {

std::vector<std::string> match_texts(const std::set<broker::ClaimMatch>& matches) {
  std::vector<std::string> texts;
  for (const broker::ClaimMatch& match : matches) texts.push_back(broker::match_text(match));
  return texts;
}

nlohmann::ordered_json text_or_null(const std::string& text) {
  return text.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(text);
}

std::vector<std::string> issuer_line(const AuthRows& rows, const std::string& name, const broker::Issuer& issuer) {
  const broker::IssuerKeys known = rows.keys_of(name);
  std::vector<std::string> sources, checks;
  for (const std::string& der : issuer.authorities)
    if (const auto facts = sasl::inspect_authority(der)) sources.push_back(facts->subject);
  for (const std::string& audience : issuer.audiences)
    checks.push_back(fmt::format("{}={}", issuer.audience_claim, audience));
  for (std::string& text : match_texts(issuer.requirements)) checks.push_back(std::move(text));
  const char* const state = issuer.has_given_keys ? ", given" : known.failure.empty() ? "" : ", failing";
  return {name,
          issuer.issues_tokens() ? visible(issuer.url) : listed(sources),
          issuer.logins ? "yes" : "no",
          issuer.issues_tokens() ? count_text(known.keys.size()) + state : count_of(issuer.authorities.size(), "CA"),
          visible(issuer.name_claim),
          listed(checks),
          listed(match_texts(issuer.roles))};
}

int list_issuers(Session& session, const std::string& output) {
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  using namespace broker::auth_key;
  const auto rows = auth->read({std::string(kIssuers), std::string(kIssuerKeys), std::string(kLinks)});
  if (!rows) return complain_of_auth(session, "cannot list the issuers", rows.error());
  if (output == "json") return session.print(config_json(issuers_json(*rows)));
  if (rows->issuers.empty()) {
    if (session.terminal.err) session.note("there is none; `sluice auth issuer create ISSUER URL` adds one");
    return kDone;
  }
  std::string text = issuers_table(session, *rows);
  std::vector<std::vector<std::string>> links;
  for (const AuthRows::Link& link : rows->links) links.push_back({link.issuer, link.subject, link.user});
  if (!links.empty())
    text += "\n" + table({{"ISSUER"}, {"SUBJECT"}, {"LOGS IN AS"}}, std::move(links), session.terminal.colour_out);
  return session.print(text);
}

/// People also have a token in a header, or in the answer of a token endpoint. A private key never leaves this machine.
base::Result<std::string> credential_in(std::string_view input) {
  constexpr std::string_view kBearer = "Bearer ";
  input = trim_saved_text(input);
  if (input.find("-----BEGIN ") != std::string_view::npos)
    return sasl::certificates_of_pem(input).map([](const auto& all) { return sasl::pem_of_certificates(all); });
  if (const auto answer = nlohmann::json::parse(input, nullptr, false);
      answer.contains("access_token") && answer["access_token"].is_string())
    return answer["access_token"].get<std::string>();
  if (same_word(input.substr(0, kBearer.size()), kBearer)) input.remove_prefix(kBearer.size());
  if (input.empty()) return fail(Errc::invalid_argument, "it is empty");
  return std::string(input);
}

int report_check(const Session& session, const CheckedCredential& checked, const std::string& output) {
  const bool passed = checked.failure.empty();
  if (output == "json") {
    const int printed = session.print(
        config_json({{"valid", passed},
                     {"failure", text_or_null(checked.failure)},
                     {"issuer", text_or_null(checked.issuer)},
                     {"subject", text_or_null(checked.subject)},
                     {"principal", text_or_null(checked.principal)},
                     {"roles", checked.roles},
                     {"expires_ms", passed ? nlohmann::ordered_json(checked.expires_ms) : nlohmann::ordered_json()},
                     {"logins", checked.logs_in}}));
    if (passed) return printed;
  }
  if (!passed)
    return session.complain(
        fmt::format("the credential is refused{}: {}",
                    checked.issuer.empty() ? "" : " for the issuer '" + visible(checked.issuer) + "'",
                    visible(checked.failure)),
        "`sluice auth issuer list` shows what each issuer requires");
  return session.print(
      fmt::format("principal  {}\nroles      {}\nissuer     {}\nsubject    {}\nexpires    {}\nvalid at   {}\n",
                  visible(checked.principal), checked.roles.empty() ? "none" : listed(checked.roles),
                  visible(checked.issuer), visible(checked.subject), moment_text(checked.expires_ms),
                  checked.logs_in ? "the broker and gateways" : "gateways only; the issuer has no --logins"));
}

int test_credential(Session& session, const std::string& output) {
  const auto input = read_secret_input(session.terminal, "Token");
  if (!input) return kInterrupted;
  const auto credential = credential_in(*input);
  if (!credential)
    return session.complain("cannot use the input: " + credential.error().message,
                            "give a token, or a client's certificate as PEM");
  const auto auth = open_auth(session);
  if (!auth) return kFailed;
  const auto checked = auth->client().admin().check_credential(*credential, session.timeout()).get();
  return checked ? report_check(session, *checked, output)
                 : session.complain("cannot test the credential", checked.error());
}

}  // namespace

std::string issuers_table(const Session& session, const AuthRows& rows) {
  std::vector<std::vector<std::string>> lines;
  std::string failures;
  for (const auto& [name, issuer] : rows.issuers) {
    lines.push_back(issuer_line(rows, name, issuer));
    if (const broker::IssuerKeys known = rows.keys_of(name); !known.failure.empty())
      failures += fmt::format("The fetches for '{}' have failed since {}: {}\n", name,
                              moment_text(known.failing_since_ms), visible(known.failure));
  }
  return table({{"ISSUER"}, {"URL OR CA"}, {"LOGINS"}, {"KEYS"}, {"NAME"}, {"REQUIRES"}, {"ROLES"}}, std::move(lines),
               session.terminal.colour_out) +
         failures;
}

nlohmann::ordered_json issuers_json(const AuthRows& rows) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const auto& [name, issuer] : rows.issuers) {
    const broker::IssuerKeys known = rows.keys_of(name);
    auto keys = nlohmann::ordered_json::array();
    auto authorities = nlohmann::ordered_json::array();
    auto links = nlohmann::ordered_json::array();
    for (const sasl::OutsideKey& key : known.keys) keys.push_back({{"kid", key.id}, {"algorithm", key.algorithm}});
    for (const std::string& der : issuer.authorities)
      if (const auto facts = sasl::inspect_authority(der))
        authorities.push_back({{"subject", facts->subject}, {"expires_ms", facts->expires_ms}});
    for (const AuthRows::Link& link : rows.links)
      if (link.issuer == name) links.push_back({{"subject", link.subject}, {"user", link.user}});
    all.push_back({{"name", name},
                   {"kind", issuer.issues_tokens() ? "tokens" : "certificates"},
                   {"url", text_or_null(issuer.url)},
                   {"audiences", issuer.audiences},
                   {"audience_claim", issuer.audience_claim},
                   {"keys_url", text_or_null(issuer.keys_url)},
                   {"name_claim", issuer.name_claim},
                   {"require", match_texts(issuer.requirements)},
                   {"roles", match_texts(issuer.roles)},
                   {"logins", issuer.logins},
                   {"fetches_keys", issuer.fetches_keys()},
                   {"keys", std::move(keys)},
                   {"failure", text_or_null(known.failure)},
                   {"failing_since_ms",
                    known.failure.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(known.failing_since_ms)},
                   {"authorities", std::move(authorities)},
                   {"links", std::move(links)}});
  }
  return all;
}

Command auth_issuer_list_verb(Session& session) {
  auto output = std::make_shared<std::string>("table");
  return {.name = "list",
          .summary = "list the issuers, the state of their keys, and their links",
          .flags = {output_flag(*output)},
          .examples = {{"sluice auth issuer list", "also why a fetch of keys fails"}},
          .run = [output, &session] { return list_issuers(session, *output); }};
}

Command auth_issuer_test_verb(Session& session) {
  auto output = std::make_shared<std::string>("table");
  return {.name = "test",
          .summary = "show the principal and roles of a credential, or the failed check",
          .details = {"The input is a token, or a client's certificate as PEM. The broker checks it, and nobody logs "
                      "in. The exit status is 1 if a check fails."},
          .flags = {output_flag(*output)},
          .examples = {{"sluice auth issuer test <token", "why a client can't log in"}},
          .instead = "give the token as input, because other users of the machine can see arguments",
          .run = [output, &session] { return test_credential(session, *output); }};
}

}  // namespace sluice::cli
