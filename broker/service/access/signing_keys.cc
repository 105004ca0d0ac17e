#include "broker/service/access/signing_keys.h"

#include <algorithm>

#include "protocol/sasl/jwt.h"

namespace sluice::broker {
namespace {

std::string public_key_row(std::string_view id) { return std::string(auth_key::kKeys).append(id); }
std::string sealed_key_row(std::string_view id) { return std::string(auth_key::kSealedKeys).append(id); }

void add_signing_key(WallTime signs_from, std::string_view auth_key, Random& random, std::vector<TableWrite>& writes) {
  const sasl::KeyPair pair = sasl::make_key_pair(random);
  const std::string id = sasl::key_id(pair.public_key);
  const SigningKey key{pair.public_key.x, pair.public_key.y, signs_from.count(),
                       (signs_from + kKeySigningTime).count()};
  const SealedKey sealed{sasl::seal(auth_key, pair.private_key, sealed_key_row(id), random)};
  writes.push_back({public_key_row(id), encode_row(key), {}});
  writes.push_back({sealed_key_row(id), encode_row(sealed), {}});
}

std::optional<std::string> private_key_of(const AuthView& view, std::string_view id, std::string_view auth_key) {
  const auto sealed = view.sealed_keys().find(id);
  if (sealed == view.sealed_keys().end()) return std::nullopt;
  auto private_key = sasl::unseal(auth_key, sealed->second.sealed, sealed_key_row(id));
  return private_key ? std::optional(std::move(*private_key)) : std::nullopt;
}

/// Removes the keys that are due, those of an earlier `auth.key`, and the oldest ones beyond the limit. It leaves room
/// for one new key.
void remove_signing_keys(const AuthView& view, std::string_view auth_key, std::string_view signer, WallTime now,
                         std::vector<TableWrite>& writes) {
  std::vector<std::pair<std::int64_t, std::string_view>> by_end;
  for (const auto& [id, key] : view.signing_keys()) by_end.emplace_back(key.signs_until_ms, id);
  std::ranges::sort(by_end);
  std::size_t left = by_end.size();
  for (const auto& [end, id] : by_end) {
    if (id == signer || (left < kMostSigningKeys && verifying_key(view, id, now) && private_key_of(view, id, auth_key)))
      continue;
    writes.push_back({public_key_row(id), std::nullopt, {}});
    writes.push_back({sealed_key_row(id), std::nullopt, {}});
    --left;
  }
}

}  // namespace

std::optional<Signer> current_signer(const AuthView& view, std::string_view auth_key, WallTime now) {
  for (const auto& [id, key] : view.signing_keys()) {
    if (now.count() < key.signs_from_ms || now.count() >= key.signs_until_ms) continue;
    if (auto private_key = private_key_of(view, id, auth_key)) return Signer{id, std::move(*private_key)};
  }
  return std::nullopt;
}

std::vector<TableWrite> signing_key_changes(const AuthView& view, std::string_view auth_key, WallTime now,
                                            Random& random) {
  std::vector<TableWrite> writes;
  const std::optional<Signer> signer = current_signer(view, auth_key, now);
  remove_signing_keys(view, auth_key, signer ? signer->id : std::string(), now, writes);
  if (!signer) {
    // The key also signs at once on a node whose clock is a little behind.
    add_signing_key(std::max(now - Millis(sasl::kTokenToleranceMs), WallTime(0)), auth_key, random, writes);
    return writes;
  }
  SigningKey key = view.signing_keys().at(signer->id);
  const WallTime end(key.signs_until_ms);
  if (end - now > kKeyMargin + kKeyCheckInterval || current_signer(view, auth_key, end)) return writes;
  // If the controller is late, the present key signs longer. Its row is written anyway: of two writes that add a
  // successor, the second then meets another revision.
  const WallTime change = std::max(end + Millis(1), now + kKeyMargin);
  key.signs_until_ms = change.count();
  writes.push_back({public_key_row(signer->id), encode_row(key), {}});
  add_signing_key(change, auth_key, random, writes);
  return writes;
}

}  // namespace sluice::broker
