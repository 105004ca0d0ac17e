#include "client/gateway/logins/caller.h"

#include <algorithm>

#include "protocol/base/bytes.h"
#include "protocol/sasl/crypto.h"

namespace sluice::gateway {

bool Caller::is_named_by(std::string_view name) const {
  const std::string_view rest = name.substr(name.find(':') + 1);
  if (name.starts_with(broker::kRolePrefix)) return std::ranges::binary_search(roles, rest);
  if (name.starts_with("Issuer:")) return rest == issuer;
  return name == principal;
}

std::uint64_t id_of(std::string_view name) {
  return load_le<std::uint64_t>(as_bytes(sasl::digest(sasl::Hash::sha256, name)).data());
}

}  // namespace sluice::gateway
