// Sessions and locks as rows of `_config`. One table has them all, so a session and its keys change in one step. Pure.
//
//   .sluice/session/ID   a SessionRow. Each renewal gives it a new revision
//   .sluice/bar/KEY      a BarRow
//   .sluice/fence        the last fencing number, in decimal
//   KEY                  has the attribute `lock_index` once it was locked, and `session` and `fence` while it is held
//
// A fencing number is above the last one, and at least the time in microseconds. So it also grows if the table is lost.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/access/access.h"
#include "broker/core/access/login.h"
#include "broker/core/locks/lock_request.pb.h"
#include "broker/core/registry/registry_view.h"
#include "broker/core/tables/table_view.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

inline constexpr std::size_t kMostSessions = 20'000, kMostLockSteps = 128, kMostLockResultBytes = 8U << 20;
inline constexpr std::size_t kMostSessionNameBytes = 2U << 10, kMostSessionChecks = 32, kMostListedLocks = 64;
/// These two bound the work of one request, during which the controller applies nothing else.
inline constexpr std::size_t kMostLocksASession = 2'000, kMostTreeKeys = 10'000;
inline constexpr std::string_view kLastFenceKey = ".sluice/fence";
inline constexpr Millis kLongestSessionTtl = std::chrono::hours(24), kLongestLockDelay = std::chrono::minutes(1);
/// Consul's Go client marks its locks with these flags, and refuses keys with others.
inline constexpr std::uint64_t kLockFlags = 0x2ddccbc058a50c18;

inline std::string session_key(std::string_view id) { return std::string(kSessionKeys).append(id); }
inline std::string bar_key(std::string_view key) { return std::string(kBarKeys).append(key); }
/// An id has the form of a UUID.
std::string session_id(std::uint64_t high, std::uint64_t low);
/// The `user` of a SessionRow and of a LockRequest.
inline std::string session_user(const Login& login) { return login.is_anonymous() ? "" : login.principal(); }

lock_pb::SessionRow session_of(const TableRow& row);
lock_pb::BarRow bar_of(const TableRow& row);
/// The session that holds the key; empty: none does, or there is no row.
std::string_view holder_of(const TableRow* row);
std::uint64_t lock_index_of(const TableRow& row);
std::uint64_t fence_of(const TableRow& row);
/// Whether another holder or a bar keeps the session from a key. Both rows may be nullptr.
bool is_kept_from(std::string_view session, const TableRow* key, const TableRow* bar);
/// Whether the check exists, and is not critical in Consul's API.
bool check_holds(const RegistryView& registry, const lock_pb::SessionRow::Check& check);

/// A session, as one caller may see it.
struct ListedSession {
  struct Held {
    std::string key;
    std::uint64_t fence = 0;
  };
  std::string id;
  lock_pb::SessionRow row;
  std::vector<Held> locks = {};  ///< the first kMostListedLocks
  std::size_t lock_count = 0;
};
/// A caller sees its own sessions, and those that hold a key that it may read. Describe on the cluster shows all sessions.
/// nullopt: the caller may not see this one.
std::optional<ListedSession> listed_session(const TableView& view, const Row& row, const Access& rights,
                                            std::string_view user);

}  // namespace sluice::broker
