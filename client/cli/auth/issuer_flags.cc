#include "client/cli/auth/issuer_flags.h"

#include <fmt/format.h>

#include "broker/core/access/rows.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/whole_file.h"
#include "protocol/base/words.h"
#include "protocol/sasl/client_certificate.h"

namespace sluice::cli {
namespace {

std::optional<broker::ClaimMatch> requirement_of(const std::string& text) {
  const std::size_t sign = text.find('=');
  if (sign == std::string::npos) return std::nullopt;
  return broker::ClaimMatch{text.substr(0, sign), text.substr(sign + 1)};
}

/// The claim ends at the first colon that is not part of `://` or `\:`. The role begins behind the last `=`.
std::optional<broker::ClaimMatch> role_match_of(std::string_view text) {
  broker::ClaimMatch match;
  for (; !text.empty() && (!text.starts_with(':') || text.starts_with("://")); text.remove_prefix(1)) {
    if (text.starts_with("\\:")) text.remove_prefix(1);
    match.claim += text.front();
  }
  const std::size_t sign = text.rfind('=');
  if (sign == std::string_view::npos) return std::nullopt;
  match.value = text.substr(1, sign - 1);
  match.role = text.substr(sign + 1);
  if (match.role.starts_with(broker::kRolePrefix)) match.role.erase(0, broker::kRolePrefix.size());
  return match;
}

Result<broker::IssuerKeys> keys_in_file(const std::string& path) {
  const auto text = read_whole_file(path, sasl::kMostDocumentBytes);
  if (!text) return text.error();
  const auto keys = sasl::read_key_set(*text);
  if (!keys) return invalid_argument(keys.error().message);
  if (keys->empty()) return invalid_argument(std::string(sasl::kNoUsableKey));
  if (const auto fits = broker::check_issuer_keys({*keys}); !fits) return invalid_argument(fits.error().message);
  return broker::IssuerKeys{*keys};
}

Result<std::vector<std::string>> certificates_in_file(const std::string& path) {
  const auto text = read_whole_file(path, sasl::kMostDocumentBytes);
  if (!text) return text.error();
  const auto certificates = sasl::certificates_of_pem(*text);
  if (!certificates) return invalid_argument(certificates.error().message);
  return *certificates;
}

}  // namespace

std::vector<Flag> IssuerFlags::flags(bool changes) {
  std::vector<Flag> all = {
      {"--audience", "NAME", "a token's audience must have this name, or one of several", &audiences_},
      {"--audience-claim", "CLAIM", "the claim with the audience: aud by default; client_id for Cognito",
       &audience_claim_},
      {"--ca", "PATH", "it issues client certificates; the PEM file has its CAs", &ca_path_, {}, Completes::files},
      {"--name", "CLAIM", "the claim with the subject: sub by default; for certificates cn, dn or uri", &name_claim_},
      {"--logins", "", "its subjects log in to the broker, and not only to gateways", &logins_},
      {"--role", "CLAIM:VALUE=ROLE", "a subject has the role if the claim has the value", &role_texts_},
      {"--require", "CLAIM=VALUE", "refuse a credential unless the claim has the value", &requirement_texts_},
      {"--keys", "PATH", "take the keys from this JWKS file, and fetch nothing", &keys_path_, {}, Completes::files},
      {"--keys-url", "URL", "fetch the keys (JWKS) from here, and not through OpenID discovery", &keys_url_},
      {"--ca-file",
       "PATH",
       "the CA of the issuer's https, if the system lacks it",
       &https_ca_path_,
       {},
       Completes::files}};
  if (!changes) return all;
  all.insert(all.begin(), {"--url", "URL", "the claim iss of its tokens", &url});
  all.push_back({"--unset",
                 "FLAG",
                 "take a flag back",
                 &unset_,
                 {"logins", "role", "require", "keys", "ca-file", "keys-url", "audience-claim"}});
  return all;
}

int IssuerFlags::read(const Session& session) {
  for (const std::string& text : requirement_texts_) {
    const auto match = requirement_of(text);
    if (!match)
      return session.misused(fmt::format("--require '{}' is not CLAIM=VALUE", visible(text)),
                             "for example --require email_verified=true");
    requirements_.insert(*match);
  }
  for (const std::string& text : role_texts_) {
    const auto match = role_match_of(text);
    if (!match)
      return session.misused(fmt::format("--role '{}' is not CLAIM:VALUE=ROLE", visible(text)),
                             "for example --role groups:platform=ops");
    roles_.insert(*match);
  }
  if (url && url->empty()) return session.misused("the URL is empty", "give the claim iss of the issuer's tokens");
  if (keys_url_ && keys_url_->empty()) return session.misused("--keys-url is empty", "give the issuer's jwks_uri");
  return read_files(session);
}

int IssuerFlags::read_files(const Session& session) {
  const auto unusable = [&](const std::string& path, const Error& why, std::string_view advice) {
    return session.complain(fmt::format("cannot use the file {}: {}", visible(path), why.message), advice);
  };
  if (keys_path_) {
    const auto keys = keys_in_file(*keys_path_);
    if (!keys) return unusable(*keys_path_, keys.error(), "--keys takes the document at the issuer's jwks_uri");
    keys_ = *keys;
  }
  if (const std::optional<std::string>& path = ca_path_ ? ca_path_ : https_ca_path_) {
    const auto certificates = certificates_in_file(*path);
    if (!certificates) return unusable(*path, certificates.error(), "name a PEM file with the certificate of the CA");
    authorities_ = *certificates;
  }
  return kDone;
}

bool IssuerFlags::is_empty() const {
  return !url && !name_claim_ && !audience_claim_ && !keys_url_ && !keys_ && !logins_ && audiences_.empty() &&
         requirements_.empty() && roles_.empty() && authorities_.empty() && unset_.empty();
}

Result<broker::Issuer> IssuerFlags::applied_to(broker::Issuer issuer) const {
  const auto unsets = [this](std::string_view flag) { return find_word(unset_, flag) != unset_.end(); };
  if (url && !issuer.issues_tokens() && !issuer.authorities.empty())
    return invalid_argument("an issuer of certificates has no URL; add another issuer for tokens");
  if (url) issuer.url = *url;
  if (issuer.issues_tokens() ? ca_path_.has_value() : https_ca_path_ || unsets("ca-file"))
    return invalid_argument("--ca is for client certificates and takes no URL; --ca-file is for the https of a URL");
  if (!audiences_.empty()) issuer.audiences = {audiences_.begin(), audiences_.end()};
  if (name_claim_) issuer.name_claim = issuer.issues_tokens() ? *name_claim_ : lower_cased(*name_claim_);
  if (logins_ || unsets("logins")) issuer.logins = logins_;
  if (!roles_.empty() || unsets("role")) issuer.roles = roles_;
  if (!requirements_.empty() || unsets("require")) issuer.requirements = requirements_;
  if (audience_claim_ || unsets("audience-claim")) issuer.audience_claim = audience_claim_.value_or("aud");
  if (keys_ || keys_url_ || unsets("keys-url")) issuer.keys_url = keys_url_.value_or("");
  if (keys_ || keys_url_ || unsets("keys")) issuer.has_given_keys = keys_.has_value();
  if (!authorities_.empty() || unsets("ca-file") || (keys_ && issuer.issues_tokens()))
    issuer.authorities = authorities_;
  if (const auto sound = broker::check_issuer(issuer); !sound) return invalid_argument(sound.error().message);
  return issuer;
}

}  // namespace sluice::cli
