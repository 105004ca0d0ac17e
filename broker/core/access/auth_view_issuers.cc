// AuthView, its outside issuers and their subjects.
#include <algorithm>
#include <utility>

#include "broker/core/access/auth_view.h"

namespace sluice::broker {

const Issuer* AuthView::issuer(std::string_view name) const {
  const auto found = issuers_.find(name);
  return found == issuers_.end() ? nullptr : &found->second;
}

const IssuerKeys& AuthView::keys_of(std::string_view name) const {
  static const IssuerKeys kNone;
  const Issuer* const row = issuer(name);
  const auto found = issuer_keys_.find(name);
  return row != nullptr && found != issuer_keys_.end() && found->second.source == row->key_source() ? found->second
                                                                                                    : kNone;
}

std::string_view AuthView::linked_user(std::string_view issuer, std::string_view subject) const {
  const auto found = links_.find(link_key(issuer, subject));
  return found == links_.end() ? std::string_view() : found->second.user;
}

bool AuthView::takes_outside_tokens() const {
  return std::ranges::any_of(issuers_, [](const auto& one) { return one.second.logins && one.second.issues_tokens(); });
}

bool AuthView::takes_certificates() const {
  return std::ranges::any_of(issuers_,
                             [](const auto& one) { return one.second.logins && !one.second.issues_tokens(); });
}

std::vector<std::string> AuthView::roles_of(const Login& login) const {
  if (login.is_subject()) return login.outside->roles;
  const std::set<std::string>& roles = roles_of(login.user);
  return {roles.begin(), roles.end()};
}

std::string_view AuthView::objection_of_issuer(const Login& login) const {
  const OutsideLogin& outside = *login.outside;
  const Issuer* const row = issuer(outside.issuer);
  if (row == nullptr) return "the issuer was removed";
  if (!row->logins || row->epoch != outside.epoch) return "the issuer was changed";
  if (linked_user(outside.issuer, outside.subject) != (outside.is_linked ? login.user : std::string_view()))
    return "the subject's link was changed";
  return {};
}

const Access& AuthView::outside_access(const Login& login) const {
  if (last_outside_access_ == nullptr || last_outside_.owner_before(login.outside) ||
      login.outside.owner_before(last_outside_)) {
    last_outside_access_ = objection_of_issuer(login).empty() ? &find_access(login.holder()) : &nothing_;
    last_outside_ = login.outside;
  }
  return *last_outside_access_;
}

const Access& AuthView::subject_access(std::string_view holder) const {
  const std::string_view name = holder.substr(0, holder.find('\n'));
  if (issuer(name.substr(0, name.find(':'))) == nullptr) return nothing_;
  const std::string principal = std::string(kUserPrefix).append(name);
  // Subjects without rules of their own share the entry of their roles.
  std::string_view roles = holder.substr(name.size());
  const std::string_view key = rule_keys_of(principal).empty() ? roles : holder;
  if (const auto known = subject_access_[0].find(key); known != subject_access_[0].end()) return known->second;
  std::vector<std::shared_ptr<const RuleSet>> sets;
  add_rule_set(principal, sets);
  while (!roles.empty()) {
    const std::string_view role = roles.substr(0, roles.find('\n', 1)).substr(1);
    if (role == kAdminRole) return everything_;
    add_rule_set(std::string(kRolePrefix).append(role), sets);
    roles.remove_prefix(role.size() + 1);
  }
  if (subject_access_[0].size() >= kMostSubjectAccesses) {
    subject_access_[1] = std::exchange(subject_access_[0], {});
    last_access_ = last_outside_access_ = nullptr;
  }
  return subject_access_[0].emplace(key, Access(std::move(sets))).first->second;
}

}  // namespace sluice::broker
