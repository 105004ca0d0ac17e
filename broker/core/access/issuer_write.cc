#include "broker/core/access/issuer_write.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/sasl/client_certificate.h"

namespace sluice::broker {
namespace {

/// Whether each login of `old` would pass `next`, too, and would keep its roles.
bool keeps_logins(const Issuer& old, const Issuer& next) {
  const auto stays = [&](const std::string& der) { return std::ranges::count(next.authorities, der) > 0; };
  return old.url == next.url && old.audience_claim == next.audience_claim && old.name_claim == next.name_claim &&
         old.logins == next.logins && std::ranges::includes(next.audiences, old.audiences) &&
         std::ranges::includes(next.roles, old.roles) && std::ranges::includes(old.requirements, next.requirements) &&
         (old.issues_tokens() || std::ranges::all_of(old.authorities, stays));
}

bool issuers_overlap(const Issuer& one, const Issuer& other) {
  const auto share = [](const auto& a, const auto& b) { return std::ranges::find_first_of(a, b) != a.end(); };
  return one.url == other.url &&
         (one.issues_tokens() ? share(one.audiences, other.audiences) : share(one.authorities, other.authorities));
}

Result<void> check_authorities(const Issuer& issuer) {
  for (const std::string& der : issuer.authorities) {
    const auto facts = sasl::inspect_authority(der);
    if (!facts) return fail(facts.error());
    if (!issuer.issues_tokens() && !facts->may_sign)
      return fail(Errc::invalid_argument,
                  fmt::format("the certificate of '{}' is no CA's: give the CA that has issued it", facts->subject));
  }
  return {};
}

auto no_issuer_named(std::string_view name) {
  return fail(Errc::not_found, fmt::format("there is no issuer '{0}': `sluice auth issuer add {0}` creates it", name));
}

}  // namespace

const Issuer* IssuerWrite::issuer_after(std::string_view name) const {
  const auto written = issuers_.find(name);
  if (written == issuers_.end()) return view_.issuer(name);
  return written->second ? &*written->second : nullptr;
}

Result<void> IssuerWrite::check_overlap(std::string_view name, const Issuer& issuer) const {
  std::set<std::string_view> others;
  for (const auto& [other, row] : view_.issuers()) others.insert(other);
  for (const auto& [other, row] : issuers_) others.insert(other);
  for (const std::string_view other : others)
    if (const Issuer* const row = issuer_after(other); row != nullptr && other != name && issuers_overlap(issuer, *row))
      return fail(Errc::invalid_argument,
                  fmt::format("the issuer '{0}' has the same {1}; `sluice auth issuer set {0}` changes that issuer",
                              other, issuer.issues_tokens() ? "URL and audience" : "CA"));
  return {};
}

Result<void> IssuerWrite::take_issuer(TableWrite& write, std::string_view name) {
  const Issuer* const old = view_.issuer(name);
  std::optional<Issuer>& next = issuers_[std::string(name)];
  if (write.value) {
    auto issuer = decode_issuer(*write.value);
    if (!issuer) return fail(issuer.error());
    if (old == nullptr && view_.issuers().size() + ++added_issuers_ > kMostIssuers)
      return fail(Errc::limit_reached, fmt::format("there may be {} issuers: remove some first", kMostIssuers));
    if (auto sound = check_authorities(*issuer); !sound) return sound;
    if (auto alone = check_overlap(name, *issuer); !alone) return alone;
    issuer->epoch = !old ? now_ms_ : keeps_logins(*old, *issuer) ? old->epoch : std::max(now_ms_, old->epoch + 1);
    write.value = encode_row(*issuer);
    next = std::move(*issuer);
  }
  if (old != nullptr && old->logins && !(next && next->logins))
    for (const std::string start = link_key(name, ""); const auto& [key, link] : view_.links())
      if (key.starts_with(start)) unlinked_.insert(link.user);
  return {};
}

Result<void> IssuerWrite::take_keys(TableWrite& write, std::string_view issuer) const {
  if (!write.value) return {};
  if (issuer_after(issuer) == nullptr) return no_issuer_named(issuer);
  const auto keys = decode_issuer_keys(*write.value);
  if (!keys) return fail(keys.error());
  write.value = encode_row(*keys);
  return {};
}

Result<std::string> IssuerWrite::take_link(TableWrite& write, const AuthKey& key) {
  const std::string_view old = view_.linked_user(key.name, key.subject);
  std::string user;
  if (write.value) {
    const auto link = decode_link(*write.value);
    if (!link) return fail(link.error());
    if (issuer_after(key.name) == nullptr) return no_issuer_named(key.name);
    if (old.empty() && view_.links().size() + ++added_links_ > kMostSubjectLinks)
      return fail(Errc::limit_reached, fmt::format("there may be {} links: remove some first", kMostSubjectLinks));
    write.value = encode_row(*link);
    user = link->user;
  }
  if (!old.empty() && old != user) unlinked_.emplace(old);
  return user;
}

std::set<std::string> IssuerWrite::orphans() const {
  std::set<std::string> keys;
  for (const auto& [name, issuer] : issuers_) {
    if (issuer || view_.issuer(name) == nullptr) continue;
    keys.insert(issuer_keys_key(name));
    for (const std::string start = link_key(name, ""); const auto& [key, link] : view_.links())
      if (key.starts_with(start)) keys.insert(key);
    for (const std::string start = subject_principal(name, ""); const auto& [key, rule] : view_.rules())
      if (rule.principal.starts_with(start)) keys.insert(key);
  }
  return keys;
}

}  // namespace sluice::broker
