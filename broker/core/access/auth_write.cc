#include "broker/core/access/auth_write.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/core/tables.h"

namespace sluice::broker {
namespace {

class AuthWrite {
 public:
  AuthWrite(const AuthView& view, std::int64_t now_ms) : view_(view), now_ms_(now_ms) {}

  /// The rows of users come first, because the other rows depend on them.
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

  Result<void> take_other(TableWrite& write, const AuthKey& key) {
    using Kind = AuthKey::Kind;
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
    if (user == nullptr)
      return fail(Errc::not_found,
                  fmt::format("there is no user '{0}': `sluice auth user add {0}` creates it", key.name));
    if (key.kind == Kind::secret) return take_secret(write, key, *user);
    write.value = kRoleValue;
    return {};
  }

  /// The keys of the rows that go with the removed users.
  std::set<std::string> orphans() const {
    std::set<std::string> keys;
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

 private:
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
};

}  // namespace

Result<void> complete_auth_write(WriteTableCommand& command, const AuthView& view, std::int64_t now_ms) {
  constexpr std::size_t kEntryRowBytes = 64;  // of a row in an entry, at most
  AuthWrite rows(view, now_ms);
  for (const bool users : {true, false})
    for (TableWrite& write : command.writes) {
      const auto key = parse_auth_key(write.key);
      if (!key) return fail(key.error());
      if ((key->kind == AuthKey::Kind::user) != users) continue;
      std::erase_if(write.attributes, [](const RowAttribute& one) { return one.name == attribute::kFlags; });
      if (auto taken = users ? rows.take_user(write, key->name) : rows.take_other(write, *key); !taken)
        return fail(write.key, taken.error());
    }
  std::set<std::string> orphans = rows.orphans();
  for (const TableWrite& write : command.writes) orphans.erase(write.key);
  const auto removal = std::ranges::find_if(command.writes, [](const TableWrite& write) { return !write.value; });
  const RowAttributes attributes = orphans.empty() ? RowAttributes() : removal->attributes;
  for (const std::string& key : orphans) command.writes.push_back({key, std::nullopt, {}, attributes});
  std::size_t bytes = 0;
  for (const TableWrite& write : command.writes)
    bytes +=
        write.key.size() + (write.value ? write.value->size() : 0) + attribute_bytes(write.attributes) + kEntryRowBytes;
  if (bytes <= kMostBytesAWrite) return {};
  return fail(Errc::too_large,
              fmt::format("the write has more than {} bytes, with the rules of the users that it removes: "
                          "forget some rules first, or make several writes",
                          kMostBytesAWrite));
}

}  // namespace sluice::broker
