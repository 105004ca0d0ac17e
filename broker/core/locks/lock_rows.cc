#include "broker/core/locks/lock_rows.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice::broker {

std::string session_id(std::uint64_t high, std::uint64_t low) {
  return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", high >> 32, (high >> 16) & 0xffff, high & 0xffff, low >> 48,
                     low & 0xffff'ffff'ffff);
}

lock_pb::SessionRow session_of(const TableRow& row) {
  lock_pb::SessionRow session;
  if (!session.ParseFromString(row.value)) session.Clear();
  return session;
}

lock_pb::BarRow bar_of(const TableRow& row) {
  lock_pb::BarRow bar;
  if (!bar.ParseFromString(row.value)) bar.Clear();
  return bar;
}

std::string_view holder_of(const TableRow* row) {
  return row == nullptr ? std::string_view() : attribute_of(row->attributes, attribute::kSession);
}
std::uint64_t lock_index_of(const TableRow& row) { return number_attribute(row, attribute::kLockIndex); }
std::uint64_t fence_of(const TableRow& row) { return number_attribute(row, attribute::kFence); }

bool is_kept_from(std::string_view session, const TableRow* key, const TableRow* bar) {
  if (!holder_of(key).empty()) return holder_of(key) != session;
  if (bar == nullptr) return false;
  const lock_pb::BarRow barred = bar_of(*bar);
  return barred.delay_ms() != 0 || barred.session() != session;
}

bool check_holds(const RegistryView& registry, const lock_pb::SessionRow::Check& check) {
  if (check.row().empty()) return true;
  const Row* const row = registry.table().find(check.row());
  const InstancePtr instance = row == nullptr ? nullptr : registry.instance(*row);
  if (!instance) return false;
  const auto found = std::ranges::find(instance->checks, check.id(), &InstanceCheck::id);
  return found != instance->checks.end() && found->status != CheckStatus::starting && !is_failing(found->status);
}

std::optional<ListedSession> listed_session(const TableView& view, const Row& row, const Access& rights,
                                            std::string_view user) {
  ListedSession listed{row.key.substr(kSessionKeys.size()), session_of(row)};
  const bool is_own = !user.empty() && listed.row.user() == user;
  for (const std::string_view key : view.locks().keys_of(listed.id))
    if ((is_own || rights.allows({Resource::config, Operation::read}, key)) && ++listed.lock_count <= kMostListedLocks)
      listed.locks.push_back({std::string(key), fence_of(*view.find(key))});
  if (is_own || listed.lock_count > 0 || rights.allows({Resource::cluster, Operation::describe}, kClusterName))
    return listed;
  return std::nullopt;
}

}  // namespace sluice::broker
