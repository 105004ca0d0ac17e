// The tables besides `_cluster`, and the limits of all tables.
//
// The limits are constants. Replicas would diverge if an apply depended on the settings of its node.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace sluice::broker {

/// The configuration of services, and Consul's key/value store.
inline constexpr std::string_view kConfigTable = "_config";
/// These keys of `_config` are kept for the broker. Clients neither see nor write them, and the feed leaves them out.
inline constexpr std::string_view kOwnKeys = ".sluice/";
/// See locks/lock_rows.h.
inline constexpr std::string_view kSessionKeys = ".sluice/session/", kBarKeys = ".sluice/bar/";
/// The instances of services, and their routes (registry/instance.h).
inline constexpr std::string_view kDiscoveryTable = "_discovery";
/// These rows of `_discovery` name the instances that an operator has removed. Only the feed shows them.
inline constexpr std::string_view kRemovedKeys = ".sluice/removed/";
/// Users, rules and the policy (access/rows.h).
inline constexpr std::string_view kAuthTable = "_auth";
inline constexpr std::array kPlatformTables = {kConfigTable, kDiscoveryTable, kAuthTable};

/// With a table's name, the NumberRow of `_cluster` that has the number of revisions that its first write skips. Only an
/// installation that was recovered has such rows, from level 3 on.
inline constexpr std::string_view kSkippedRevisionsKeys = "skipped_revisions/";
/// A recovery takes this for the highest average rate of a table (cluster/leaps.h).
inline constexpr std::uint64_t kRevisionsASecond = 1U << 20;

/// Clients write and follow the platform's tables. Such a table begins to exist with its first write, so that older
/// releases can open a data directory until then.
constexpr bool is_platform_table(std::string_view name) {
  return name == kConfigTable || name == kDiscoveryTable || name == kAuthTable;
}
/// The place of a platform table in kPlatformTables.
constexpr std::size_t platform_table_number(std::string_view name) {
  return name == kConfigTable ? 0 : name == kDiscoveryTable ? 1 : 2;
}
/// Readers and the table's feed get an empty value for such a row. Backups (broker/native/verifiers.h) and
/// gateways (ReadRowsRequest::with_hashes) are the exceptions.
constexpr bool is_secret_row(std::string_view table, std::string_view key) {
  return table == kAuthTable && key.starts_with("secret/");
}

struct TableLimits {
  std::size_t max_rows = 200'000;
  std::size_t max_bytes = 256U << 20;  ///< of all keys, values and attributes
  std::size_t max_row_bytes = 512U << 10;
  std::size_t max_removals = 0;  ///< the latest removals that the table remembers
};

inline constexpr std::size_t kMostKeyBytes = 1U << 10, kMostValueBytes = 512U << 10;
inline constexpr std::size_t kMostRemovals = 10'000;
/// The limits of one write of a client. The journal of a small node takes no larger entry.
inline constexpr std::size_t kMostRowsAWrite = 2'000, kMostBytesAWrite = 1U << 20;

inline constexpr std::size_t kMostInstances = 100'000, kMostInstancesAService = 10'000, kMostRoutes = 10'000;
inline constexpr std::size_t kMostInstanceBytes = 64U << 10;
/// Programs of level 1 apply no row of twice this size. Writers obey it until the cluster has level 2.
inline constexpr std::size_t kMostInstanceBytesOfLevel1 = 8U << 10;

constexpr TableLimits table_limits(std::string_view name) {
  if (name == kDiscoveryTable)
    return {.max_rows = kMostInstances + 2 * kMostRoutes,
            .max_bytes = 128U << 20,
            .max_row_bytes = 2 * kMostInstanceBytes,
            .max_removals = kMostRemovals};
  // Every thread has a view of this one. Programs of level 2 apply no row above 16 KiB. Only wide key sets are so large.
  if (name == kAuthTable) return {.max_bytes = 16U << 20, .max_row_bytes = 68U << 10, .max_removals = kMostRemovals};
  if (name != kConfigTable) return {};
  return {.max_rows = 100'000, .max_bytes = 64U << 20, .max_row_bytes = 520U << 10, .max_removals = kMostRemovals};
}

}  // namespace sluice::broker
