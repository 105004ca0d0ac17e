// The data directory of a node. One process locks it, and node.json describes it. While the directory is being
// made, that file is called node.json.unfinished; the last step renames it. So no broker has served from a
// directory without node.json, and after an interrupted start the next one continues under the same identity.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/service/cluster/peers.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/random.h"
#include "protocol/base/unique_function.h"
#include "storage/io/disk.h"

namespace sluice::broker {

/// The kinds of stored data that a program needs to know: the partitions of consumer groups, the platform's tables,
/// and among these `_discovery` and `_auth`, defaults for topics, and locks. They are in the order of StoredKind.
inline constexpr std::string_view kNeedsGroups = "groups", kNeedsPlatform = "platform", kNeedsDiscovery = "discovery",
                                  kNeedsAuth = "auth", kNeedsDefaults = "defaults", kNeedsCatalog = "catalog",
                                  kNeedsLocks = "locks";
/// Logs may have fillers, generations or markers.
inline constexpr std::string_view kNeedsTransactions = "transactions";
/// Entries and checkpoints may have work queues.
inline constexpr std::string_view kNeedsQueues = "queues";
/// `_auth` may have outside issuers and links.
inline constexpr std::string_view kNeedsIssuers = "issuers";
/// The spools of queues may have the kinds of runs that came with level 3.
inline constexpr std::string_view kNeedsSpools = "spools";
/// `_auth` may have the issuers and key sets that came with level 3.
inline constexpr std::string_view kNeedsWideIssuers = "wide-issuers";
/// `_cluster` may have the row of the archive, which a recovery must remove, or rows of skipped revisions.
inline constexpr std::string_view kNeedsArchive = "archive";
/// The journal may have entries of direct writes that a start needs. A clean stop removes it. This is the last StoredKind.
inline constexpr std::string_view kNeedsRuns = "runs";
/// A member of a cluster may get any kind of data from the others.
inline constexpr std::string_view kNeedsCluster = "cluster";
/// `sluiced recover` is making a single node of a member, or has made one. It keeps the cluster's groups and data.
inline constexpr std::string_view kNeedsRecovering = "recovering", kNeedsRecovered = "recovered";
/// The directory is a restore beside the living cluster.
inline constexpr std::string_view kNeedsDrill = "drill";
inline constexpr std::array kNeeds = {
    kNeedsGroups,  kNeedsPlatform,     kNeedsDiscovery, kNeedsAuth,       kNeedsDefaults,  kNeedsCatalog,
    kNeedsLocks,   kNeedsTransactions, kNeedsQueues,    kNeedsIssuers,    kNeedsSpools,    kNeedsWideIssuers,
    kNeedsArchive, kNeedsRuns,         kNeedsCluster,   kNeedsRecovering, kNeedsRecovered, kNeedsDrill};

/// node.json: {"format": 1, "cluster_id": "...", "node_id": 1, "shards": 2}
/// Format 2 also has "needs": ["groups"]. Programs that don't know one of these refuse the directory. It keeps
/// format 1, which every release reads, until something is stored that not all of them can read. With the need "auth" it has
/// "posture": "open" or "guarded", which applies while `_auth` has no policy.
/// With the need "cluster" it has "groups", "level", and "peers": the addresses of all nodes. With "recovered" it has "groups".
/// From level 2 on it may have "replicas": [0, 3], and "removed": [[2, 2], [5, 9]] with the first and last ids of removed nodes.
struct NodeIdentity {
  std::string cluster_id;
  NodeId node{1};
  std::uint32_t shards = 1;
  std::vector<std::string> needs = {};
  bool guarded = false;
  std::uint32_t groups = 0;  ///< of the cluster when this node joined; 0: they follow from `shards`
  std::vector<PeerAddress> peers = {};
  std::uint32_t level = 0;  ///< of the cluster; 0: not known yet
  /// The groups whose directories must exist. They ascend. nullopt: all_groups().
  std::optional<std::vector<RaftGroupId>> replicas = {};
  std::string restoring = {};  ///< the flags of an unfinished restore, with its point

  bool has_need(std::string_view need) const { return std::ranges::find(needs, need) != needs.end(); }
  void add_need(std::string_view need) {
    if (!has_need(need)) needs.emplace_back(need);
  }
  bool in_cluster() const { return has_need(kNeedsCluster); }
};
/// A program that would ignore `_auth` refuses a guarded directory.
inline void guard(NodeIdentity& identity) {
  identity.guarded = true;
  identity.add_need(kNeedsPlatform);
  identity.add_need(kNeedsAuth);
}

/// The refusal of a directory with the need "recovering".
Error unfinished_recovery(const NodeIdentity& identity, const std::string& directory);
/// Adds to an error of damaged files what to do. A backup would make an old copy of a member.
Error with_repair_advice(Error error, const NodeIdentity& identity);

/// The lock of the directory, held while the object lives. Real file systems only.
class DirectoryLock {
 public:
  /// Makes the directory if needed. Errors: in_use (another process has locked it), io_error.
  static Result<DirectoryLock> take(const std::string& directory);
  /// The same for a separate directory of journals. It makes the directory only for a new
  /// data directory, because a disk that is not mounted must not look like lost journals.
  /// It locks the directory itself, so the directory can be in or above a data directory.
  static Result<DirectoryLock> take_journals(const std::string& directory, bool make);
  DirectoryLock(DirectoryLock&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  DirectoryLock& operator=(DirectoryLock&&) = delete;
  ~DirectoryLock();

 private:
  explicit DirectoryLock(int fd) : fd_(fd) {}
  /// Locks `path`, opened with `flags`. Errors name `what` and `flag`.
  static Result<DirectoryLock> lock(const std::string& path, int flags, const std::string& what, const char* flag);
  int fd_;
};

struct FoundIdentity {
  NodeIdentity identity;
  bool finished = false;  ///< false: the directory is still being made for this identity
};
/// Reads node.json, or else node.json.unfinished. nullopt: neither exists,
/// so the directory is new. Errors: corrupt, unsupported, io_error.
Result<std::optional<FoundIdentity>> read_identity(storage::Disk& disk, const std::string& directory);
/// Writes node.json.unfinished durably, before anything else is made.
Result<void> write_unfinished_identity(storage::Disk& disk, const std::string& directory, const NodeIdentity& identity);
/// Replaces the node.json of a directory that no shard uses yet. Blocking.
Result<void> write_identity(storage::Disk& disk, const std::string& directory, const NodeIdentity& identity);

/// Changes the node.json of a directory that is in use, one change after the other. Thread safety: the disk's thread.
class IdentityFile {
 public:
  IdentityFile(storage::Disk& disk, std::string directory, NodeIdentity identity)
      : disk_(disk), directory_(std::move(directory)), identity_(std::move(identity)) {}
  const NodeIdentity& identity() const { return identity_; }
  /// `make_room` is called before each write.
  void set_make_room(UniqueFunction<void()> make_room) { make_room_ = std::move(make_room); }
  /// `done` is called when the change is durable; never inside this call.
  void change(const std::function<void(NodeIdentity&)>& edit, UniqueFunction<void(Result<void>)> done);

 private:
  void write_first();

  storage::Disk& disk_;
  const std::string directory_;
  NodeIdentity identity_;  ///< with every change that the file may have
  std::deque<UniqueFunction<void(Result<void>)>> waiting_;
  UniqueFunction<void()> make_room_;
};

/// Renames node.json.unfinished to node.json. Everything else has been made durably by then.
Result<void> finish_identity(storage::Disk& disk, const std::string& directory);
NodeIdentity new_identity(Random& random, std::uint32_t shards);

/// The controller, and four groups for each shard of the first node. Group g is pinned to shard g mod shards.
std::vector<RaftGroupId> all_groups(const NodeIdentity& identity);
std::vector<RaftGroupId> groups_of(ShardId shard, const NodeIdentity& identity);
/// The part of NodeIdentity::replicas that belongs to a shard.
std::vector<RaftGroupId> replicas_of(ShardId shard, const NodeIdentity& identity);
/// Adds a group to NodeIdentity::replicas, or takes it out.
void list_replica(NodeIdentity& identity, RaftGroupId group, bool listed);

}  // namespace sluice::broker
