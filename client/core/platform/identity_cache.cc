#include "client/core/platform/identity_cache.h"

#include <fmt/format.h>

#include "protocol/base/crc32c.h"

namespace sluice {
namespace {

std::string identity_owner(const Core& core, const std::vector<std::string>& services) {
  const native::ConnectionLine& line = core.cluster.first_line();
  std::string owner = fmt::format("{}\n{}\n{}\n", line.user, line.token_file, line.cert_file);
  // A line need not name its user.
  if (line.user.empty() && line.token_file.empty()) owner += fmt::format("{:08x}", crc32c(as_bytes(line.secret)));
  for (const std::string& service : services) owner.append("\n").append(service);
  return owner;
}

}  // namespace

IdentityCache::IdentityCache(Core& core, const std::vector<std::string>& services)
    : owner_(identity_owner(core, services)), file_(core, fmt::format("identity-{:08x}", crc32c(as_bytes(owner_)))) {}

std::optional<CachedIdentity> IdentityCache::load() const {
  ChangedRows rows = file_.load_private().value_or(ChangedRows());
  const auto value = [&](const char* key) { return rows.by_key[key].row().value(); };
  CachedIdentity identity{value("key"), {}, WallTime(static_cast<std::int64_t>(rows.revision)), {}};
  if (value("owner") != owner_ || identity.key_pem.empty() ||
      !identity.certificate.ParseFromString(value("certificate")) || !identity.mesh.ParseFromString(value("mesh")))
    return std::nullopt;
  return identity;
}

void IdentityCache::store(const CachedIdentity& identity) {
  ChangedRows rows{{}, true, static_cast<std::uint64_t>(identity.asked_at.count()), {}};
  const auto add = [&](const std::string& key, const std::string& value) {
    native::pb::Row& row = *rows.by_key[key].mutable_row();
    row.set_key(key);
    row.set_value(value);
  };
  add("owner", owner_);
  add("key", identity.key_pem);
  add("certificate", identity.certificate.SerializeAsString());
  add("mesh", identity.mesh.SerializeAsString());
  file_.take(rows);
  file_.flush();
}

}  // namespace sluice
