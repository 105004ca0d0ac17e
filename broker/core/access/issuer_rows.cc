#include "broker/core/access/issuer_rows.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/access/row_fields.h"
#include "broker/core/access/rows.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostIssuerTextBytes = 255, kMostMatches = 64, kMostAudiences = 16;
/// A set has this many keys of any size, or any number within the bytes that level 2 permits.
constexpr std::size_t kMostLargeKeys = 32, kMostSmallKeySetBytes = 10'500;

bool is_small_key_set(const IssuerKeys& keys) { return sasl::write_key_set(keys.keys).size() <= kMostSmallKeySetBytes; }

/// An older gateway would compare the audiences with `aud`. Under another name it finds none, and refuses the issuer.
const char* member_of_audiences(const Issuer& issuer) {
  return issuer.audience_claim == "aud" ? "audiences" : "claim_audiences";
}

auto bad_issuer(std::string why) { return fail(Errc::invalid_argument, std::move(why)); }

bool is_issuer_text(std::string_view text) {
  return !text.empty() && text.size() <= kMostIssuerTextBytes && is_printable(text);
}

base::Result<void> check_token_issuer(const Issuer& issuer) {
  if (!is_issuer_text(issuer.url)) return bad_issuer("the URL has up to 255 bytes, without control characters");
  if (issuer.fetches_keys() && issuer.keys_url.empty() &&
      (!sasl::is_safe_to_fetch(issuer.url) || issuer.url.find_first_of("?#") != std::string::npos))
    return bad_issuer(
        "the URL must begin with https://, and must have no login and no query. Only an issuer on loopback may have "
        "http://. With --keys-url or --keys it can be any text");
  if (!issuer.keys_url.empty() &&
      (!sasl::is_safe_to_fetch(issuer.keys_url) || issuer.keys_url.find('#') != std::string::npos))
    return bad_issuer(
        "--keys-url must begin with https://, and must have no login and no '#'. Only a server on loopback may have "
        "http://, because whoever changes the keys on their way can log in as anybody");
  if (issuer.has_given_keys && !issuer.keys_url.empty()) return bad_issuer("give either --keys or --keys-url");
  if (!is_issuer_text(issuer.audience_claim))
    return bad_issuer("--audience-claim takes the name of a claim, of 1 to 255 bytes");
  if (issuer.has_given_keys && !issuer.authorities.empty())
    return bad_issuer("--ca-file is for the fetching of keys, which --keys replaces");
  if (issuer.audiences.empty() || issuer.audiences.size() > kMostAudiences ||
      !std::ranges::all_of(issuer.audiences, is_issuer_text))
    return bad_issuer("an issuer of tokens needs --audience: 1 to 16 names of up to 255 bytes");
  if (issuer.audiences.contains("account"))
    return bad_issuer(
        "Keycloak gives the audience 'account' to the tokens of all its clients, so each of them would pass. In "
        "Keycloak, add a mapper of the type Audience to the client's dedicated scope, and set its Included Custom "
        "Audience, for example to sluice. Then give that name to --audience");
  return {};
}

base::Result<void> check_certificate_issuer(const Issuer& issuer) {
  if (issuer.authorities.empty()) return bad_issuer("an issuer needs a URL for tokens, or --ca for certificates");
  if (!issuer.audiences.empty() || issuer.has_given_keys)
    return bad_issuer("--audience and --keys are only for an issuer of tokens");
  if (issuer.audience_claim != "aud" || !issuer.keys_url.empty())
    return bad_issuer("--audience-claim and --keys-url are only for an issuer of tokens");
  if (issuer.name_claim != "cn" && issuer.name_claim != "dn" && issuer.name_claim != "uri")
    return bad_issuer("an issuer of certificates needs --name cn, --name dn or --name uri");
  constexpr std::array<std::string_view, 6> kClaims = {"cn", "dn", "o", "ou", "uri", "dns"};
  for (const auto* const matches : {&issuer.requirements, &issuer.roles})
    for (const ClaimMatch& match : *matches)
      if (std::ranges::count(kClaims, match.claim) == 0)
        return bad_issuer("the claims of a certificate are cn, dn, o, ou, uri and dns");
  return {};
}

AuthJson matches_json(const std::set<ClaimMatch>& matches) {
  AuthJson all = AuthJson::array();
  for (const ClaimMatch& match : matches) {
    all.push_back({{"claim", match.claim}, {"value", match.value}});
    if (!match.role.empty()) all.back()["role"] = match.role;
  }
  return all;
}

std::set<ClaimMatch> matches_of(AuthFields& fields, const char* name) {
  std::set<ClaimMatch> matches;
  if (const AuthJson* const list = fields.member(fields.row, name, &AuthJson::is_array))
    for (const AuthJson& one : *list)
      matches.insert({fields.text(one, "claim"), fields.text(one, "value"), fields.text(one, "role")});
  return matches;
}

std::vector<std::string> texts_of(AuthFields& fields, const char* name) {
  std::vector<std::string> texts;
  if (const AuthJson* const list = fields.member(fields.row, name, &AuthJson::is_array))
    for (const AuthJson& one : *list) texts.push_back(one.is_string() ? one.get<std::string>() : "");
  return texts;
}

}  // namespace

base::Result<void> check_issuer(const Issuer& issuer) {
  if (auto sound = issuer.issues_tokens() ? check_token_issuer(issuer) : check_certificate_issuer(issuer); !sound)
    return sound;
  const auto is_sound = [](const ClaimMatch& one) { return is_issuer_text(one.claim) && is_issuer_text(one.value); };
  if (!is_issuer_text(issuer.name_claim) || !std::ranges::all_of(issuer.requirements, is_sound) ||
      !std::ranges::all_of(issuer.roles, is_sound))
    return bad_issuer("a claim and its value have 1 to 255 bytes each, without control characters");
  if (std::max(issuer.requirements.size(), issuer.roles.size()) > kMostMatches)
    return bad_issuer(fmt::format("an issuer has at most {0} of --require and {0} of --role", kMostMatches));
  for (const ClaimMatch& match : issuer.roles)
    if (auto legal = check_role_name(match.role); !legal) return legal;
  Issuer latest = issuer;
  latest.epoch = kLatestAuthTime;
  if (encode_row(latest).size() <= kMostIssuerBytes) return {};
  return bad_issuer(fmt::format("the issuer takes more than {} bytes: give it fewer CAs or roles", kMostIssuerBytes));
}

base::Result<void> check_issuer_keys(const IssuerKeys& keys) {
  if ((keys.keys.size() <= kMostLargeKeys || is_small_key_set(keys)) && encode_row(keys).size() <= kMostIssuerKeysBytes)
    return {};
  return bad_issuer(fmt::format("its {} keys are too many: there is room for {}", keys.keys.size(), kMostLargeKeys));
}

bool is_wide_issuer_row(std::string_view key, std::string_view value) {
  if (key.starts_with(auth_key::kIssuerKeys))
    return value.size() > kMostIssuerBytes || !is_small_key_set(decode_issuer_keys(value).value_or(IssuerKeys()));
  if (!key.starts_with(auth_key::kIssuers)) return false;
  const Issuer issuer = decode_issuer(value).value_or(Issuer());
  return issuer.audience_claim != "aud" || !issuer.keys_url.empty() || issuer.has_tenants();
}

bool Issuer::is_named_in(const sasl::ClaimSet& claims) const {
  const auto named = claims.text("iss");
  if (!has_tenants()) return issues_tokens() && named == url;
  const std::string_view tenant = claims.text("tid").value_or("");
  return !tenant.empty() && tenant.find('/') == std::string_view::npos && named == sasl::with_tenant(url, tenant);
}

bool Issuer::has_audience_in(const sasl::ClaimSet& claims) const {
  const std::vector<std::string_view> named = claims.values(audience_claim);
  return std::ranges::find_first_of(named, audiences) != named.end();
}

std::string match_text(const ClaimMatch& match) {
  if (match.role.empty()) return fmt::format("{}={}", match.claim, match.value);
  std::string claim;
  for (std::string_view rest = match.claim; !rest.empty(); rest.remove_prefix(1))
    claim.append(rest.starts_with(':') && !rest.starts_with("://") ? "\\" : "").push_back(rest.front());
  return fmt::format("{}:{}={}", claim, match.value, match.role);
}

std::string encode_row(const Issuer& issuer) {
  AuthJson authorities = AuthJson::array();
  for (const std::string& der : issuer.authorities) authorities.push_back(to_base64(der));
  AuthJson row = {{"url", issuer.url},
                  {member_of_audiences(issuer), issuer.audiences},
                  {"given_keys", issuer.has_given_keys},
                  {"authorities", std::move(authorities)},
                  {"name", issuer.name_claim},
                  {"require", matches_json(issuer.requirements)},
                  {"roles", matches_json(issuer.roles)},
                  {"logins", issuer.logins},
                  {"epoch", issuer.epoch}};
  if (issuer.audience_claim != "aud") row["audience_claim"] = issuer.audience_claim;
  if (!issuer.keys_url.empty()) row["keys_url"] = issuer.keys_url;
  return dump_auth(row);
}

base::Result<Issuer> decode_issuer(std::string_view value) {
  AuthFields fields(value, kMostIssuerBytes);
  Issuer issuer{.url = fields.text(fields.row, "url"), .keys_url = fields.text(fields.row, "keys_url")};
  if (fields.row.contains("audience_claim")) issuer.audience_claim = fields.text(fields.row, "audience_claim");
  for (std::string& audience : texts_of(fields, member_of_audiences(issuer)))
    issuer.audiences.insert(std::move(audience));
  fields.flag("given_keys", issuer.has_given_keys);
  for (const std::string& text : texts_of(fields, "authorities"))
    fields.require(!issuer.authorities.emplace_back(from_base64(text).value_or("")).empty(), "authorities");
  if (fields.row.contains("name")) issuer.name_claim = fields.text(fields.row, "name");
  issuer.requirements = matches_of(fields, "require");
  for (const ClaimMatch& match : issuer.requirements) fields.require(match.role.empty(), "require");
  issuer.roles = matches_of(fields, "roles");
  fields.flag("logins", issuer.logins);
  issuer.epoch = fields.number(fields.row, "epoch").value_or(0);
  return fields.result(std::move(issuer), "an issuer", check_issuer);
}

std::string encode_row(const IssuerKeys& keys) {
  AuthJson json = AuthJson::parse(sasl::write_key_set(keys.keys));
  json["source"] = keys.source;
  json["failure"] = keys.failure;
  json["failing_since"] = keys.failing_since_ms;
  return dump_auth(json);
}

base::Result<IssuerKeys> decode_issuer_keys(std::string_view value) {
  AuthFields fields(value, kMostIssuerKeysBytes);
  IssuerKeys keys{.source = fields.text(fields.row, "source"),
                  .failure = fields.text(fields.row, "failure"),
                  .failing_since_ms = fields.number(fields.row, "failing_since").value_or(0)};
  auto read = sasl::read_key_set(value);
  fields.require(read.has_value(), "keys");
  fields.require(is_printable(keys.failure), "failure");
  if (read) keys.keys = std::move(*read);
  return fields.result(std::move(keys), "an issuer's keys", check_issuer_keys);
}

std::string encode_row(const SubjectLink& link) { return dump_auth({{"user", link.user}}); }

base::Result<SubjectLink> decode_link(std::string_view value) {
  AuthFields fields(value);
  SubjectLink link{fields.text(fields.row, "user")};
  fields.require(check_user_name(link.user).has_value(), "user");
  return fields.result(std::move(link), "a link");
}

}  // namespace sluice::broker
