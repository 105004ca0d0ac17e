#include "broker/core/access/auth_view.h"

namespace sluice::broker {
namespace {

template <class Value>
const Value* value_named(const AuthView::ByName<Value>& values, std::string_view name) {
  const auto found = values.find(name);
  return found == values.end() ? nullptr : &found->second;
}

/// Returns the stored value; nullptr: the row is gone, or cannot be decoded.
template <class Value>
const Value* store_row(AuthView::ByName<Value>& values, std::string_view name, const std::optional<std::string>& value,
                       base::Result<Value> (*decode)(std::string_view)) {
  if (value)
    if (auto decoded = decode(*value))
      return &values.insert_or_assign(std::string(name), std::move(*decoded)).first->second;
  values.erase(std::string(name));
  return nullptr;
}

void set_membership(AuthView::ByName<std::set<std::string>>& sets, std::string_view name, std::string_view member,
                    bool in) {
  const auto set = sets.try_emplace(std::string(name)).first;
  if (in) {
    set->second.emplace(member);
  } else {
    set->second.erase(std::string(member));
  }
  if (set->second.empty()) sets.erase(set);
}

const std::set<std::string>& members_of(const AuthView::ByName<std::set<std::string>>& sets, std::string_view name) {
  static const std::set<std::string> kNone;
  const auto* const found = value_named(sets, name);
  return found ? *found : kNone;
}

}  // namespace

void AuthView::apply(std::string_view key, const std::optional<std::string>& value, std::uint64_t revision) {
  using Kind = AuthKey::Kind;
  ++changes_;
  access_.clear();
  subject_access_ = {};
  last_access_ = last_outside_access_ = nullptr;
  administrators_.reset();
  revision_ = std::max(revision_, revision);
  const auto parts = parse_auth_key(key);
  if (!parts) return;
  if (!value) revisions_.erase(std::string(key));
  if (value && parts->kind != Kind::rule && parts->kind != Kind::role) revisions_[std::string(key)] = revision;
  switch (parts->kind) {
    case Kind::policy: policy_ = value ? decode_policy(*value).value_or(Policy{true, true}) : initial_; break;
    case Kind::user: store_row(users_, parts->name, value, decode_user); break;
    case Kind::secret: apply_secret(*parts, value); break;
    case Kind::role: set_membership(roles_, parts->name, parts->role, value.has_value()); break;
    case Kind::rule: apply_rule(key, value); break;
    case Kind::limit: store_row(limits_, parts->name, value, decode_limits); break;
    case Kind::signing_key:
      if (key == kMeshCaKey)
        mesh_ = decode_mesh_cas(value.value_or("")).value_or(MeshCas());
      else
        store_row(signing_keys_, parts->name, value, decode_signing_key);
      break;
    case Kind::sealed_key: store_row(sealed_keys_, parts->name, value, decode_sealed_key); break;
    case Kind::issuer: store_row(issuers_, parts->name, value, decode_issuer); break;
    case Kind::issuer_keys: store_row(issuer_keys_, parts->name, value, decode_issuer_keys); break;
    case Kind::link: store_row(links_, key, value, decode_link); break;
  }
}

void AuthView::apply_secret(const AuthKey& key, const std::optional<std::string>& value) {
  const std::pair<std::string, std::size_t> holder{key.name, key.slot};
  if (const Secret* const old = secret(key.name, key.slot)) {
    auto [at, end] = by_hash_.equal_range(old->sha256);
    while (at != end && at->second != holder) ++at;
    if (at != end) by_hash_.erase(at);
  }
  const Secret* const stored = store_row(secrets_[key.slot], key.name, value, decode_secret);
  if (stored && !stored->sha256.empty()) by_hash_.emplace(stored->sha256, holder);
}

void AuthView::apply_rule(std::string_view key, const std::optional<std::string>& value) {
  const auto note = [&](const Rule* rule, bool in) {
    if (rule == nullptr) return;
    set_membership(rule_keys_, rule->principal, key, in);
    rule_sets_.erase(rule->principal);
  };
  note(value_named(rules_, key), false);
  note(store_row(rules_, key, value, decode_rule), true);
}

std::uint64_t AuthView::revision_of(std::string_view key) const {
  const std::uint64_t* const revision = value_named(revisions_, key);
  return revision ? *revision : 0;
}

const User* AuthView::user(std::string_view name) const { return value_named(users_, name); }

const Secret* AuthView::secret(std::string_view user, std::size_t slot) const {
  return value_named(secrets_[slot], user);
}

const std::pair<std::string, std::size_t>* AuthView::secret_with_hash(const std::string& sha256) const {
  const auto found = by_hash_.find(sha256);
  return found == by_hash_.end() ? nullptr : &found->second;
}

const std::set<std::string>& AuthView::rule_keys_of(std::string_view principal) const {
  return members_of(rule_keys_, principal);
}

const std::set<std::string>& AuthView::roles_of(std::string_view user) const { return members_of(roles_, user); }

const std::set<std::string>& AuthView::administrators() const {
  if (administrators_) return *administrators_;
  std::set<std::string_view> roles = {kAdminRole}, names;
  for (const auto& [key, rule] : rules_)
    if (rule.resource == Resource::cluster && !rule.deny &&
        (rule.operation == Operation::alter || rule.operation == Operation::all))
      (rule.principal.starts_with(kRolePrefix) ? roles : names)
          .insert(std::string_view(rule.principal).substr(rule.principal.find(':') + 1));
  administrators_.emplace();
  for (const auto& [name, row] : users_)
    if (names.contains(name) || names.contains(kEveryName) ||
        std::ranges::any_of(roles_of(name), [&](const std::string& role) { return roles.contains(role); }))
      administrators_->insert(name);
  return *administrators_;
}

UserLimits AuthView::limits_of(std::string_view user) const {
  const UserLimits *const own = value_named(limits_, user), *const defaults = value_named(limits_, kEveryName);
  const UserLimits limits = own ? *own : UserLimits();
  if (defaults == nullptr) return limits;
  return limits.completed_by(*defaults, defaults->has_amounts() && roles_of(user).contains(std::string(kAdminRole)));
}

void AuthView::add_rule_set(std::string_view principal, std::vector<std::shared_ptr<const RuleSet>>& into) const {
  const std::set<std::string>& keys = rule_keys_of(principal);
  if (keys.empty()) return;
  std::shared_ptr<const RuleSet>& set = rule_sets_[std::string(principal)];
  if (!set) {
    std::vector<Rule> rules;
    rules.reserve(keys.size());
    for (const std::string& key : keys) rules.push_back(rules_.at(key));
    set = std::make_shared<const RuleSet>(std::move(rules));
  }
  into.push_back(set);
}

std::string_view AuthView::objection(const Login& login, bool confidential) const {
  if (policy_.tls && !confidential) return "this node requires TLS from clients on other machines";
  if (login.is_anonymous() && policy_.login) return "this node requires a login";
  if (!login.is_user()) return {};
  if (login.outside)
    if (const std::string_view why = objection_of_issuer(login); !why.empty() || login.is_subject()) return why;
  const User* const row = user(login.user);
  if (row == nullptr || row->created_ms != login.user_created_ms) return "the user was removed";
  if (!row->enabled) return "the user is disabled";
  if (!login.outside && login.token_expires_ms != 0 && login.token_issued_ms < row->valid_from_ms)
    return "the user's tokens were revoked";
  return {};
}

const Access& AuthView::find_access(std::string_view name) const {
  if (const Access* const known = value_named(access_, name)) return *known;
  if (name.find(':') != std::string_view::npos) return subject_access(name);
  const User* const row = user(name);
  if (row == nullptr || !row->enabled) return nothing_;
  const std::set<std::string>& roles = roles_of(name);
  if (roles.contains(std::string(kAdminRole))) return everything_;
  std::vector<std::shared_ptr<const RuleSet>> sets;
  add_rule_set(std::string(kUserPrefix).append(name), sets);
  add_rule_set(kEveryUser, sets);
  for (const std::string& role : roles) add_rule_set(std::string(kRolePrefix) + role, sets);
  return access_.emplace(name, Access(std::move(sets))).first->second;
}

}  // namespace sluice::broker
