#include "broker/core/access/auth_write.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/core/access/issuer_write.h"
#include "broker/core/tables/tables.h"

namespace sluice::broker {
namespace {

auto no_user_named(std::string_view name) {
  return fail(Errc::not_found, fmt::format("there is no user '{0}': `sluice auth user add {0}` creates it", name));
}

class AuthWrite {
 public:
  AuthWrite(const AuthView& view, std::int64_t now_ms) : view_(view), now_ms_(now_ms) {}

  Result<void> take_user(TableWrite& write, std::string_view name) {
    const User* const old = view_.user(name);
    std::optional<User>& next = users_[std::string(name)];
    if (!write.value) return {};
    auto user = decode_user(*write.value);
    if (!user) return fail(user.error());
    if (old == nullptr && view_.users().size() + ++added_ > kMostUsers)
      return fail(Errc::limit_reached, fmt::format("there may be {} users: remove some first", kMostUsers));
    user->created_ms = old ? old->created_ms : now_ms_;
    user->valid_from_ms = old ? old->valid_from_ms : now_ms_;
    // Tokens of a user that was disabled stay void when it is enabled again.
    if (std::exchange(user->revoke_tokens, false) || (old && old->enabled && !user->enabled))
      user->valid_from_ms = std::max(user->valid_from_ms, now_ms_ + 1);
    write.value = encode_row(*user);
    next = std::move(*user);
    return {};
  }

  Result<void> take(TableWrite& write, const AuthKey& key) {
    using Kind = AuthKey::Kind;
    if (key.kind == Kind::user) return take_user(write, key.name);
    if (key.kind == Kind::issuer) return issuers_.take_issuer(write, key.name);
    if (key.kind == Kind::issuer_keys) return issuers_.take_keys(write, key.name);
    if (key.kind == Kind::link) return take_link(write, key);
    if (key.kind == Kind::signing_key || key.kind == Kind::sealed_key)
      return fail(Errc::invalid_argument, "only the node writes its signing keys");
    if (!write.value && key.kind == Kind::policy)
      return fail(Errc::invalid_argument, "the policy cannot be removed: `sluice auth open` opens the node");
    if (!write.value) return {};
    const auto store = [&write](const auto& row) { write.value = encode_row(row); };
    if (key.kind == Kind::policy) return decode_policy(*write.value).map(store);
    if (key.kind == Kind::limit) return decode_limits(*write.value).map(store);
    if (key.kind == Kind::rule)
      return decode_rule(*write.value).and_then([&](const Rule& rule) -> Result<void> {
        if (rule_key(rule) != write.key)
          return fail(Errc::invalid_argument, "the key of this rule is " + rule_key(rule));
        store(rule);
        return {};
      });
    const User* const user = user_after(key.name);
    if (user == nullptr) return no_user_named(key.name);
    if (key.kind == Kind::secret) return take_secret(write, key, *user);
    write.value = kRoleValue;
    return {};
  }

  /// The keys of the rows that go with the removed users and issuers.
  std::set<std::string> orphans() const {
    std::set<std::string> keys = issuers_.orphans();
    for (const auto& [key, link] : view_.links())
      if (users_.contains(link.user) && user_after(link.user) == nullptr) keys.insert(key);
    for (const auto& [name, user] : users_) {
      if (user) continue;
      for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
        if (view_.secret(name, slot)) keys.insert(secret_key(name, slot));
      for (const std::string& role : view_.roles_of(name)) keys.insert(role_key(role, name));
      for (const std::string& key : view_.rule_keys_of(std::string(kUserPrefix) + name)) keys.insert(key);
      if (view_.limits().contains(name)) keys.insert(limit_key(name));
    }
    return keys;
  }

  /// Revokes the tokens of each user that has lost a subject.
  void revoke_unlinked(std::vector<TableWrite>& writes, const RowAttributes& attributes) const {
    for (const std::string& name : issuers_.unlinked_users()) {
      const User* const present = user_after(name);
      if (present == nullptr) continue;
      User user = *present;
      user.valid_from_ms = std::max(user.valid_from_ms, now_ms_) + 1;
      const std::string key = user_key(name);
      if (users_.contains(name))
        std::ranges::find(writes, key, &TableWrite::key)->value = encode_row(user);
      else
        writes.push_back({key, encode_row(user), view_.revision_of(key), attributes});
    }
  }

 private:
  Result<void> take_link(TableWrite& write, const AuthKey& key) {
    const auto user = issuers_.take_link(write, key);
    if (!user) return fail(user.error());
    if (!user->empty() && user_after(*user) == nullptr) return no_user_named(*user);
    return {};
  }

  const User* user_after(std::string_view name) const {
    const auto written = users_.find(name);
    if (written == users_.end()) return view_.user(name);
    return written->second ? &*written->second : nullptr;
  }

  Result<void> take_secret(TableWrite& write, const AuthKey& key, const User& user) {
    auto secret = decode_secret(*write.value);
    if (!secret) return fail(secret.error());
    if (const auto keep_ms = secret->keep_ms) {
      const Secret* const old = view_.secret(key.name, key.slot);
      if (old == nullptr) return fail(Errc::not_found, "there is no such secret to keep");
      *secret = *old;
      // A secret that is about to expire, or has expired, does not get more time.
      secret->expires_ms = old->expires_ms == 0 ? now_ms_ + *keep_ms : std::min(old->expires_ms, now_ms_ + *keep_ms);
    }
    for (std::size_t nth = 0; nth < secret->scram.size(); ++nth)
      if (secret->scram[nth] && user.scram[nth].salt.empty())
        return fail(Errc::invalid_argument, "the row of the user has no salt for this SCRAM verifier");
    if (!secret->sha256.empty()) {
      const auto* const holder = view_.secret_with_hash(secret->sha256);
      const std::string& first =
          holders_.try_emplace(secret->sha256, holder ? std::string_view(holder->first) : key.name).first->second;
      if (first != key.name) return fail(Errc::invalid_argument, "another user has the same secret: choose a new one");
    }
    write.value = encode_row(*secret);
    if (secret->expires_ms != 0) add_attribute(write.attributes, attribute::kFlags, std::to_string(secret->expires_ms));
    return {};
  }

  const AuthView& view_;
  const std::int64_t now_ms_;
  std::map<std::string, std::optional<User>, std::less<>> users_;  ///< those in this write
  std::map<std::string, std::string> holders_;                     ///< of the secrets in this write, by hash
  std::size_t added_ = 0;
  IssuerWrite issuers_{view_, now_ms_};
};

}  // namespace

Result<void> complete_auth_write(WriteTableCommand& command, const AuthView& view, std::int64_t now_ms) {
  constexpr std::size_t kEntryRowBytes = 64;  // of a row in an entry, at most
  AuthWrite rows(view, now_ms);
  // Users and issuers come first, because the other rows depend on them.
  for (const bool first : {true, false})
    for (TableWrite& write : command.writes) {
      const auto key = parse_auth_key(write.key);
      if (!key) return fail(key.error());
      if ((key->kind == AuthKey::Kind::user || key->kind == AuthKey::Kind::issuer) != first) continue;
      std::erase_if(write.attributes, [](const RowAttribute& one) { return one.name == attribute::kFlags; });
      if (auto taken = rows.take(write, *key); !taken) return fail(write.key, taken.error());
    }
  std::set<std::string> orphans = rows.orphans();
  for (const TableWrite& write : command.writes) orphans.erase(write.key);
  const auto removal = std::ranges::find_if(command.writes, [](const TableWrite& write) { return !write.value; });
  const RowAttributes attributes = orphans.empty() ? RowAttributes() : removal->attributes;
  for (const std::string& key : orphans) command.writes.push_back({key, std::nullopt, {}, attributes});
  RowAttributes author = command.writes.empty() ? RowAttributes() : command.writes.front().attributes;
  std::erase_if(
      author, [](const RowAttribute& one) { return one.name == attribute::kReason || one.name == attribute::kFlags; });
  rows.revoke_unlinked(command.writes, author);
  std::size_t bytes = 0;
  for (const TableWrite& write : command.writes)
    bytes +=
        write.key.size() + (write.value ? write.value->size() : 0) + attribute_bytes(write.attributes) + kEntryRowBytes;
  if (bytes <= kMostBytesAWrite) return {};
  return fail(Errc::too_large,
              fmt::format("the write has more than {} bytes, with the rules and links of those that it removes: "
                          "forget some rules or links first, or make several writes",
                          kMostBytesAWrite));
}

}  // namespace sluice::broker
