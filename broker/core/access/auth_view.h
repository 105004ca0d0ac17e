// One thread's typed view of the table `_auth`. It takes the table's changes row by row.
//
// Invariants: a row that cannot be decoded grants nothing, and such a policy guards the node. Pure.
// Thread safety: its thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "broker/core/access/access.h"
#include "broker/core/access/issuer_rows.h"
#include "broker/core/access/login.h"
#include "broker/core/access/mesh_ca.h"

namespace sluice::broker {

class AuthView {
 public:
  template <class Value>
  using ByName = std::map<std::string, Value, std::less<>>;

  static constexpr std::size_t kMostSubjectAccesses = 4'096;

  /// `initial` applies while the table has no row `policy`.
  explicit AuthView(Policy initial = {}) : initial_(initial), policy_(initial) {}
  AuthView(const AuthView&) = delete;
  AuthView& operator=(const AuthView&) = delete;

  /// Takes a changed row; nullopt: it was removed. The rows of one write may come in any order.
  void apply(std::string_view key, const std::optional<std::string>& value, std::uint64_t revision = 0);
  /// For conditional writes; 0: there is no such row. The view does not keep the revisions of rules and roles.
  std::uint64_t revision_of(std::string_view key) const;
  /// The highest revision that apply() has got.
  std::uint64_t revision() const { return revision_; }

  const Policy& policy() const { return policy_; }
  /// Whether the table has ever had a row.
  bool written() const { return changes_ > 0; }
  /// Counts the calls of apply().
  std::uint64_t changes() const { return changes_; }

  const ByName<User>& users() const { return users_; }
  const User* user(std::string_view name) const;
  /// nullptr: the user has no secret in this slot.
  const Secret* secret(std::string_view user, std::size_t slot) const;
  /// The user and the slot of the secret with this SHA-256; nullptr: there is none.
  const std::pair<std::string, std::size_t>* secret_with_hash(const std::string& sha256) const;
  /// By their keys.
  const ByName<Rule>& rules() const { return rules_; }
  /// The keys of the rules that name this principal.
  const std::set<std::string>& rule_keys_of(std::string_view principal) const;
  const std::set<std::string>& roles_of(std::string_view user) const;
  std::vector<std::string> roles_of(const Login& login) const;
  /// The users with the role admin, or with a rule that allows Alter on the cluster. Disabled ones count, too.
  const std::set<std::string>& administrators() const;
  /// By user, or kEveryName.
  const ByName<UserLimits>& limits() const { return limits_; }
  /// The user's own limits, completed by the default.
  UserLimits limits_of(std::string_view user) const;
  /// By their ids.
  const ByName<SigningKey>& signing_keys() const { return signing_keys_; }
  const ByName<SealedKey>& sealed_keys() const { return sealed_keys_; }
  /// It has no CA before the first certificate of the mesh.
  const MeshCas& mesh() const { return mesh_; }

  const ByName<Issuer>& issuers() const { return issuers_; }
  const Issuer* issuer(std::string_view name) const;
  /// An issuer has no keys before the first fetch from its present URL.
  const IssuerKeys& keys_of(std::string_view name) const;
  /// By their keys.
  const ByName<SubjectLink>& links() const { return links_; }
  /// Empty: the subject has no link.
  std::string_view linked_user(std::string_view issuer, std::string_view subject) const;
  /// Whether an issuer of this kind has `logins`.
  bool takes_outside_tokens() const;
  bool takes_certificates() const;

  /// What a user may do. A user that is disabled or unknown may do nothing. The result is valid until apply().
  /// It also takes Login::holder(). A subject's result lasts for kMostSubjectAccesses further calls at least.
  const Access& access_of(std::string_view user) const {
    if (last_access_ == nullptr || last_user_ != user) {
      last_access_ = &find_access(user);
      last_user_ = user;
    }
    return *last_access_;
  }
  /// The same for any client. Anonymous clients may do everything on an open node, and nothing on a guarded one.
  const Access& access_of(const Login& login) const {
    if (login.is_user()) return login.outside ? outside_access(login) : access_of(login.user);
    return is_unchecked(login) ? everything_ : nothing_;
  }
  /// Whether the client passes without a look at the rules.
  bool is_unchecked(const Login& login) const {
    return login.is_anonymous() ? !policy_.login : login.kind == Login::Kind::owner;
  }
  /// The reason why the client may not stay connected; empty: it may. `confidential` means that the connection has TLS,
  /// or is local. The expiry of a token is not checked here.
  std::string_view objection(const Login& login, bool confidential) const;

 private:
  const Access& find_access(std::string_view user) const;
  // In auth_view_issuers.cc.
  const Access& outside_access(const Login& login) const;
  const Access& subject_access(std::string_view holder) const;
  std::string_view objection_of_issuer(const Login& login) const;

  void apply_secret(const AuthKey& key, const std::optional<std::string>& value);
  void apply_rule(std::string_view key, const std::optional<std::string>& value);
  void add_rule_set(std::string_view principal, std::vector<std::shared_ptr<const RuleSet>>& into) const;

  const Policy initial_;
  Policy policy_;
  std::uint64_t changes_ = 0, revision_ = 0;
  ByName<std::uint64_t> revisions_;
  ByName<User> users_;
  std::array<ByName<Secret>, kSecretsAUser> secrets_;  ///< by slot and user
  std::unordered_multimap<std::string, std::pair<std::string, std::size_t>> by_hash_;
  ByName<Rule> rules_;
  ByName<std::set<std::string>> rule_keys_, roles_;  ///< by principal, and by user
  ByName<UserLimits> limits_;
  ByName<SigningKey> signing_keys_;
  ByName<SealedKey> sealed_keys_;
  MeshCas mesh_;
  ByName<Issuer> issuers_;
  ByName<IssuerKeys> issuer_keys_;
  ByName<SubjectLink> links_;
  // These are made when they are first needed.
  mutable ByName<std::shared_ptr<const RuleSet>> rule_sets_;  ///< by principal
  mutable ByName<Access> access_;                             ///< by user
  mutable std::string last_user_;
  mutable const Access* last_access_ = nullptr;
  mutable std::array<ByName<Access>, 2> subject_access_;  ///< the second only keeps earlier results valid
  mutable std::weak_ptr<const OutsideLogin> last_outside_;
  mutable const Access* last_outside_access_ = nullptr;
  mutable std::optional<std::set<std::string>> administrators_;
  const Access everything_ = Access::of_administrator(), nothing_ = {};
};

}  // namespace sluice::broker
