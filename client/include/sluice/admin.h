// Topics, offsets and nodes. All calls may return not_connected,
// timed_out and closed, besides the errors that they name.
#pragma once

#include <sluice/auth_types.h>
#include <sluice/cluster_types.h>
#include <sluice/config_types.h>
#include <sluice/discovery_types.h>
#include <sluice/inspection_types.h>
#include <sluice/lock_types.h>
#include <sluice/mesh_types.h>
#include <sluice/pending.h>
#include <sluice/queue_types.h>
#include <sluice/record.h>
#include <sluice/setting_types.h>

#include <chrono>

namespace sluice {

/// A topic to create.
struct TopicSpec {
  std::string name = {};
  std::uint32_t partitions = 0;        ///< 0 = the node's default
  std::uint32_t replication = 0;       ///< 0 = the node's default
  std::vector<Setting> settings = {};  ///< {"storage", "memory"} makes a memory topic
  bool validate_only = false;
  /// The offset of the first record in each partition, to copy a topic with its offsets:
  /// one for each of `partitions`. Empty = all begin at 0. Memory topics do not support it.
  std::vector<std::int64_t> first_offsets = {};
  /// Keeps the last record of each key for ever, and removes the older ones. A `cleanup.policy` in `settings` goes first.
  bool compacted = false;
  /// The call fails with limit_reached if the cluster has so many topics `otlp_logs.*`. 0 = no limit. Release 0.3 ignores it.
  std::uint32_t most_log_topics = 0;
  /// The topic will get the records of a backup. Its leader epochs leap, so that running consumers notice the change, and
  /// queues obey their `from`. Release 0.3 ignores it.
  bool restores = false;
};
/// The leader of a partition.
struct PartitionInfo {
  std::int32_t leader_node = 0;  ///< 0 = no leader at present
  std::int32_t leader_epoch = -1;
};
/// A topic in a list.
struct TopicInfo {
  std::string name = {};
  std::string id = {};  ///< 32 hexadecimal digits
  bool memory = false;  ///< its records are not on disk
  std::vector<PartitionInfo> partitions = {};
  std::vector<Setting> settings = {};  ///< only those that were set explicitly
};
/// The offsets of a partition, and its size on disk or, for a memory topic, in memory.
struct PartitionDescription {
  std::int64_t start_offset = 0, end_offset = 0;
  std::uint64_t size_bytes = 0;
  std::optional<Error> error = {};  ///< if it is set, the figures are unknown
  /// Some offsets may have no readable record, because of transactions or compaction. Release 0.3 does not report it.
  bool has_gaps = false;
};
/// Everything that is known about a topic.
struct TopicDescription {
  TopicInfo topic = {};
  std::uint32_t replication = 0;
  std::vector<SettingInfo> settings = {};
  std::vector<PartitionDescription> partitions = {};
};
/// The number and size of a topic's records.
struct TopicUsage {
  std::string name = {};
  std::uint64_t records = 0, size_bytes = 0;
  std::int64_t newest_ms = -1;           ///< roughly the time of the newest record, ms since 1970; -1 = there is none
  std::optional<Error> error = {};       ///< the reason why a partition is missing in the figures
  bool has_gaps = false;                 ///< as in PartitionDescription; `records` is then an upper bound
  std::uint32_t missing_partitions = 0;  ///< in the figures. Release 0.3 does not count them
};
/// The position whose offset is requested.
struct OffsetQuery {
  TopicPartition partition = {};
  Position position = {};
  bool uncommitted = false;  ///< the partition does not end before its oldest open transaction
};
/// The offset at a position of a partition.
struct OffsetAnswer {
  TopicPartition partition = {};
  std::int64_t offset = -1;        ///< -1 = no such record
  std::int64_t timestamp_ms = -1;  ///< of the record, for requests by time
  std::optional<Error> error = {};
};
/// A partition whose oldest records will be deleted.
struct DeleteBefore {
  TopicPartition partition = {};
  std::optional<std::int64_t> offset = {};  ///< the new start; none = delete all records
};
/// The new start of a partition.
struct RecordsDeleted {
  TopicPartition partition = {};
  std::int64_t start_offset = -1;
  std::optional<Error> error = {};
};
/// The damage that a partition's leader knows of.
struct PartitionDamage {
  /// `healing`: a check, a repair or a trim is under way, so ask again.
  enum class State : std::uint8_t { sound, healing, needs_trim };
  /// No replica has the offsets from `first` to `last`.
  struct Lost {
    std::int64_t first = 0, last = 0;
  };
  State state = State::sound;
  std::vector<Lost> lost = {};     ///< with `needs_trim`; the first 256 at most
  std::uint64_t spooled_jobs = 0;  ///< a trim would give up so many jobs in the spools of queues
};
/// A node, and its address for native clients.
struct NodeInfo {
  std::int32_t id = 0;
  std::string host = {};
  std::uint32_t port = 0;
};
/// The nodes of the cluster, as one of them reports them.
struct ClusterInfo {
  std::string cluster_id = {};
  std::int32_t connected_node = 0;
  std::string server_software = {};
  std::vector<NodeInfo> nodes = {};
};

/// A consumer group in a list.
struct GroupInfo {
  std::string name = {};
  std::string state = {};  ///< as Kafka calls it: Stable, Empty, PreparingRebalance and others
  std::uint32_t members = 0;
};
/// A member of a consumer group.
struct GroupMember {
  std::string id = {};
  std::string instance = {};  ///< empty = it has none
  std::string client = {}, host = {};
  /// `open`, `silent` (its heartbeats are overdue), `ended`, `closed` (an instance that keeps its place) or `unknown`.
  std::string connection = "unknown";
};
/// A member has joined or left a consumer group.
struct GroupEvent {
  std::int64_t time_ms = 0;  ///< ms since 1970
  /// `joined`, `left`, `closed`, `disconnected`, `timed_out`, `too_slow`, `replaced`, `removed` or `moved`.
  std::string event = {};
  std::string text = {};    ///< the same for people
  std::string member = {};  ///< its instance, or else its client's name
  std::string host = {};
};
/// A partition that a consumer group reads, or has read.
struct GroupPartition {
  TopicPartition partition = {};
  std::optional<std::size_t> member = {};           ///< its reader, as a place in `members`
  std::int64_t position = -1;                       ///< of the next record to process; -1 = none was committed
  std::int64_t committed_ms = -1;                   ///< when it was committed, ms since 1970
  std::int64_t since_ms = -1;                       ///< since when it has been the same
  std::int64_t start_offset = -1, end_offset = -1;  ///< of the partition; -1 = unknown
  /// The offset behind the last committed record, if markers or uncommitted records follow it; otherwise -1.
  std::int64_t committed_end = -1;
  std::int64_t aborted_before_start = 0;  ///< so many offsets just below the start had no committed record
  std::string metadata = {};              ///< the text that Kafka's clients keep beside the position
  /// The number of records that the group has not processed; -1 = unknown.
  std::int64_t lag() const {
    if (end_offset < 0) return -1;
    const std::int64_t next = position < start_offset ? start_offset : position;
    if (committed_end < 0 || next > end_offset) return end_offset - next;
    return next < committed_end ? committed_end - next : 0;
  }
};
/// Everything that is known about a consumer group.
struct GroupDescription {
  /// An open transaction that holds the group back.
  struct Wait {
    std::string id = {}, owner = {};  ///< empty = this client may not describe the id, or it is not known
    std::int64_t age_ms = 0;          ///< without an id, this is a lower bound
  };
  std::string state = {};
  std::vector<GroupMember> members = {};
  std::vector<GroupPartition> partitions = {};   ///< by topic and number
  bool muted = false;                            ///< the broker reports only losses of this group
  std::vector<std::string> missing_topics = {};  ///< members name them, but they don't exist
  std::vector<GroupEvent> history = {};          ///< the newest first; it begins anew with each coordinator
  /// These count the last 15 minutes. A restart is a join that follows the end of another member.
  std::uint32_t joins = 0, leaves = 0, restarts = 0;
  std::vector<Wait> transactions = {};  ///< the oldest first; up to 8
};
/// A position to set.
struct GroupPosition {
  TopicPartition partition = {};
  std::int64_t offset = 0;
  std::string metadata = {};  ///< as in GroupPartition; only set_group_positions() stores it
};

/// A problem of a broker.
struct BrokerProblem {
  std::string code = {};    ///< never changes: `disk_full` and others (docs/internals/protocol.md)
  bool is_error = false;    ///< some service is not available; false means a warning
  std::string text = {};    ///< the problem
  std::string advice = {};  ///< the remedy
};
/// The space on a disk.
struct DiskRoom {
  std::uint64_t free_bytes = 0, total_bytes = 0;
};
/// The space in a broker's journal.
struct JournalUse {
  std::uint64_t used_bytes = 0, capacity_bytes = 0;
};
/// Open connections.
struct ConnectionCounts {
  std::uint64_t kafka = 0, native = 0;
};
/// The state of a broker. Values that the broker could not find out are absent.
struct BrokerStatus {
  std::string version = {};
  std::chrono::milliseconds uptime{0};
  std::uint32_t shards = 0;
  std::uint64_t topics = 0, partitions = 0;
  std::optional<DiskRoom> disk = {};
  std::optional<DiskRoom> journal_disk = {};  ///< only if the journals have their own disk
  std::optional<JournalUse> journal = {};
  std::optional<ConnectionCounts> connections = {};
  std::uint64_t max_connections = 0, max_partitions = 0;
  std::uint64_t memory_bytes = 0, memory_budget_bytes = 0;
  std::vector<BrokerProblem> problems = {};  ///< errors first; empty: no problems
};
/// The state of a broker, and its notices.
struct BrokerReport {
  BrokerStatus status = {};
  std::vector<BrokerProblem> notices =
      {};  ///< forecasts and hints, such as `open_on_network`; the broker is still well
  /// The disk space of logs, spans and metrics on this node, and its bound. Both are 0 without such topics.
  std::uint64_t telemetry_bytes = 0, telemetry_budget_bytes = 0;
  /// The further partitions of telemetry that can get a share, and how many of them may hold logs. Release 0.3 reports neither.
  std::optional<std::uint64_t> free_telemetry_shares = {}, free_log_shares = {};
};

/// The facts of a node that services need for their configuration.
struct PlatformInfo {
  std::string environment = {};   ///< the profile of services that name none; empty = the node is too old to have one
  std::string http_address = {};  ///< HOST:PORT for clients of Consul and Spring; empty = they are not served
  std::string dns_address = {};   ///< HOST:PORT for DNS queries about services; empty = they are not answered
  std::uint64_t sessions = 0, locks = 0;  ///< of the cluster (sluice/lock.h)
  bool console_is_off = false;            ///< by the setting `http.console`; an older node does not tell
};

/// Topics, offsets and nodes. Any node answers these requests. Copies are handles of one client.
class Admin {
 public:
  using Timeout = std::chrono::milliseconds;  ///< 0 = the client's default
  /// An object without a client. Client::admin() makes usable ones.
  Admin() = default;

  /// Creates a topic. Errors: topic_exists, invalid_topic, invalid_partitions,
  /// invalid_setting, limit_reached, unsupported (`first_offsets`, by an older node).
  Pending<TopicInfo> create_topic(TopicSpec spec, Timeout timeout = {}) const;
  /// Lists all topics, or those that match the names and patterns,
  /// ordered by name. Errors: unknown_topic (a name does not exist).
  Pending<std::vector<TopicInfo>> list_topics(std::vector<std::string> names_and_patterns = {},
                                              Timeout timeout = {}) const;
  /// The handle of follow_topics(). The end of its last copy ends the following.
  class TopicWatch {
   public:
    /// An empty handle.
    TopicWatch() = default;

    struct Impl;
    explicit TopicWatch(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

   private:
    std::shared_ptr<Impl> impl_;
  };
  /// Calls `changed` with all topics, without their settings: first at once, and then soon after each change of topics
  /// or leaders. It runs on the library's thread. The following outlasts outages, and no list is older than the one before.
  [[nodiscard]] TopicWatch follow_topics(Callback<void(const std::vector<TopicInfo>&)> changed) const;
  /// Describes a topic. Errors: unknown_topic.
  Pending<TopicDescription> describe_topic(std::string name, Timeout timeout = {}) const;
  /// Returns the number and size of the records in all topics, or in those that match the names and
  /// patterns, ordered by name. One request covers many topics, while describe_topic() needs one for
  /// each. Topics that do not exist are left out. Errors: unsupported (by a node of an earlier release).
  Pending<std::vector<TopicUsage>> topic_usage(std::vector<std::string> names_and_patterns = {},
                                               Timeout timeout = {}) const;
  /// Changes settings, either all or none. Errors: unknown_topic, invalid_setting.
  Pending<void> alter_topic(std::string name, std::vector<SettingChange> changes, bool validate_only = false,
                            Timeout timeout = {}) const;
  /// Adds partitions until the topic has this number. Errors: unknown_topic, invalid_partitions.
  Pending<void> grow_topic(std::string name, std::uint32_t partitions, bool validate_only = false,
                           Timeout timeout = {}) const;
  /// Deletes a topic with its records. Errors: unknown_topic.
  Pending<void> delete_topic(std::string name, Timeout timeout = {}) const;
  /// Moves the start of partitions forward. If one fails, its result has the error.
  Pending<std::vector<RecordsDeleted>> delete_records(std::vector<DeleteBefore> parts, Timeout timeout = {}) const;
  /// Gives up the records that damage has taken from all replicas, and returns the state before that. Repeat it with
  /// `validate_only` until the partition is sound. It needs Delete on the topic. It fails if a replica does not answer, or
  /// if aborted records could become visible. Errors: also unknown_topic, unsupported.
  Pending<PartitionDamage> trim_damaged(TopicPartition partition, bool validate_only = false,
                                        Timeout timeout = {}) const;
  /// Appends one of Kafka's record batches, which may have gaps, at exactly its base offset. `sluice restore` uses this.
  /// It needs Write and Alter on the topic, and tries once. Errors: conflict (the partition ends elsewhere), unsupported.
  Pending<void> restore_batch(TopicPartition partition, std::string_view batch, Timeout timeout = {}) const;
  /// Returns the offsets at positions, also by time. If one is unknown, its result has the error.
  Pending<std::vector<OffsetAnswer>> offsets(std::vector<OffsetQuery> queries, Timeout timeout = {}) const;
  /// Lists all consumer groups, by name. The calls for groups fail with
  /// `unsupported` if the node is of an earlier release.
  Pending<std::vector<GroupInfo>> list_groups(Timeout timeout = {}) const;
  /// The same, but it leaves out the groups whose coordinator has no leader. list_groups() fails with `not_ready` then.
  Pending<std::vector<GroupInfo>> list_served_groups(Timeout timeout = {}) const;
  /// Describes a consumer group. Errors: unknown_group.
  Pending<GroupDescription> describe_group(std::string name, Timeout timeout = {}) const;
  /// Sets positions of a consumer group without members, which is created if need be.
  /// Errors: group_not_empty, unknown_topic (the other positions are set).
  Pending<void> set_group_positions(std::string name, std::vector<GroupPosition> positions, Timeout timeout = {}) const;
  /// Sets positions of a consumer group that may have members. A member that reads one of the partitions loses all its
  /// partitions, and joins again. So the group repeats the records that this member has not committed in the others.
  /// Errors: unknown_topic (nothing is changed).
  Pending<void> move_group_positions(std::string name, std::vector<GroupPosition> positions,
                                     Timeout timeout = {}) const;
  /// Checks the rights to set the group's positions in these topics, and changes nothing.
  /// Errors: unauthorized (it names up to 16 missing rights), unsupported.
  Pending<void> check_group_rights(std::string name, const std::vector<std::string>& topics,
                                   Timeout timeout = {}) const;
  /// Removes the member with this id or instance. If it still runs, it joins again. Errors: unknown_group, not_found.
  Pending<void> remove_group_member(std::string name, std::string member, Timeout timeout = {}) const;
  /// Mutes a consumer group, or ends that. The broker reports only losses of a muted group. Errors: unknown_group.
  Pending<void> set_group_muted(std::string name, bool muted, Timeout timeout = {}) const;
  /// Deletes a consumer group with its positions. Errors: unknown_group, group_not_empty.
  Pending<void> delete_group(std::string name, Timeout timeout = {}) const;
  /// Deletes the positions that a consumer group has in some topics, which no member reads. The group may have members.
  /// Errors: unknown_group (also without such positions), invalid_argument (a member reads the topic).
  Pending<void> delete_group_positions(std::string name, std::vector<std::string> topics, Timeout timeout = {}) const;
  /// Completes when the connected node has all acknowledged changes of topics, settings and rights. A node without a
  /// majority serves reads from its own copy, but fails this call. Errors: unsupported (an earlier release).
  Pending<void> catch_up(Timeout timeout = {}) const;
  /// Reads the keys of the configuration that begin with one of up to 64 prefixes. No prefix means all keys. The calls
  /// for configuration fail with `unsupported` if the node is of an earlier release.
  Pending<sluice_config::ConfigKeys> read_config(std::vector<std::string> prefixes = {}, Timeout timeout = {}) const;
  /// Reads the keys that 1 to 2,000 settings have in a layer (config_layer()), in all spellings: `db.pool` and `db/pool`.
  /// The cost does not depend on the size of the layer. A node of an earlier release returns the layer's other keys, too.
  Pending<sluice_config::ConfigKeys> read_settings(std::string layer, std::vector<std::string> names,
                                                   Timeout timeout = {}) const;
  /// Sets and removes keys, either all or none, and returns the new revision. A key that would stay the same keeps its
  /// revision. A write has at most 2,000 keys and 1 MiB; a key has at most 1 KiB, and a value 512 KiB.
  /// Errors: conflict, invalid_argument, too_large, limit_reached, no_space, connection_lost.
  Pending<std::uint64_t> write_config(std::vector<sluice_config::ConfigWrite> writes,
                                      sluice_config::ConfigWriteOptions options = {}, Timeout timeout = {}) const;
  /// Returns the instances, route and policy of a service (sluice/discovery.h), or those of all. The calls for
  /// discovery fail with `unsupported` if the node is of an earlier release.
  Pending<sluice_discovery::Catalog> catalog(std::string service = {}, Timeout timeout = {}) const;
  /// Returns the version of each registered instance of a service. It needs the rights of catalog(), or ClusterAction.
  Pending<std::vector<std::string>> instance_versions(const std::string& service, Timeout timeout = {}) const;
  /// As catalog(), but with only the routes and rollouts of all services.
  Pending<sluice_discovery::Catalog> routes(Timeout timeout = {}) const;
  /// Registers a program that can't do it by itself, such as a database. It needs a host and a port.
  /// It stays until remove_instance(). Returns its key. Errors: invalid_argument, too_large, limit_reached, no_space.
  Pending<std::string> register_instance(const sluice_discovery::RegisterOptions& options, Timeout timeout = {}) const;
  /// Keeps new calls from an instance, also if it registers again. `drain` false ends that. Errors: not_found.
  Pending<void> drain_instance(std::string key, bool drain = true, std::string reason = {}, Timeout timeout = {}) const;
  /// Removes an instance. A program that is connected does not register again; one that reconnects does.
  /// Errors: not_found.
  Pending<void> remove_instance(std::string key, Timeout timeout = {}) const;
  /// Divides the calls of a service among its versions. Without a part for `*`, the weights are percentages, and the
  /// other versions get the rest. An empty split ends that. Errors: invalid_argument.
  Pending<void> set_route(const std::string& service, const std::vector<sluice_discovery::RoutePart>& split,
                          std::string comment = {}, Timeout timeout = {}) const;
  /// As set_route(), with a condition and the state of a rollout. Returns the revision of the catalog. After
  /// `timed_out` or `connection_lost` the write may have happened. Errors: conflict, invalid_argument, connection_lost.
  Pending<std::uint64_t> write_route(const std::string& service, const sluice_discovery::RouteWrite& write,
                                     Timeout timeout = {}) const;
  /// Replaces the policy of a service, and returns the revision of the catalog. To change one field, pass the others and
  /// the revision from catalog(). Only `off` can replace `on`. After `timed_out` or `connection_lost` the write may have
  /// happened. Errors: conflict, invalid_argument, limit_reached, unsupported, connection_lost.
  Pending<std::uint64_t> write_policy(const std::string& service, const sluice_discovery::PolicyWrite& write,
                                      Timeout timeout = {}) const;
  /// Returns up to 1,000 connections that answer requests for a service, or for any.
  Pending<std::vector<sluice_discovery::SubjectServer>> servers(std::string service = {}, Timeout timeout = {}) const;

  /// Lists the sessions that the caller may see, with their locks (sluice/lock.h). Errors: unsupported.
  Pending<std::vector<sluice_lock::SessionInfo>> sessions(Timeout timeout = {}) const;
  /// Ends a session. Others get its locks after its delay. Errors: not_found, unauthorized, unsupported.
  Pending<void> end_session(const std::string& id, Timeout timeout = {}) const;
  /// Returns who this client is, what the broker requires, and what it has denied (sluice/auth.h). It needs no right.
  /// With `with_certificate`, the broker makes its certificate if it has none yet. The calls for access fail with
  /// `unsupported` if the node is of an earlier release.
  Pending<sluice_auth::AuthStatus> auth_status(bool with_certificate = false, Timeout timeout = {}) const;
  /// Reads the rows of the table `_auth` (docs/reference/rights.md), as read_config() reads keys. The row of a secret has an
  /// empty value, and its expiry time in `flags`. Errors: unauthorized.
  Pending<sluice_config::ConfigKeys> read_auth(std::vector<std::string> prefixes = {}, Timeout timeout = {}) const;
  /// Reads all rows of `_auth` for a backup. The rows of users' secrets have their verifiers, so keep the result private.
  /// A node of an earlier release leaves these rows empty.
  /// Errors: unauthorized (it needs the rights of write_auth()), conflict (a secret has just changed: call again).
  Pending<sluice_config::ConfigKeys> export_auth(Timeout timeout = {}) const;
  /// Sets and removes rows of `_auth`, as write_config() does with keys. Errors: the same, and unauthorized.
  Pending<std::uint64_t> write_auth(std::vector<sluice_config::ConfigWrite> writes,
                                    sluice_config::ConfigWriteOptions options = {}, Timeout timeout = {}) const;
  /// Follows the keys of the configuration with these prefixes (sluice/config.h). `changed` runs on the library's thread.
  /// Its first call has all keys, from ClientOptions::cache_dir if no broker answers.
  sluice_config::KeyFollower follow_config(std::vector<std::string> prefixes,
                                           Callback<void(const sluice_config::KeyChanges&)> changed) const;
  /// The same for all rows of `_auth`. It needs ClusterAction. The row of a secret has its SHA-256 and its expiry. It
  /// is empty for an administrator's secret, for a password, and for a client without a login.
  sluice_config::KeyFollower follow_auth(Callback<void(const sluice_config::KeyChanges&)> changed) const;
  /// Checks a token of an outside issuer, or a client's certificates as PEM. Errors: unauthorized, too_large.
  Pending<sluice_auth::CheckedCredential> check_credential(std::string credential, Timeout timeout = {}) const;
  /// Asks for a fetch of an issuer's keys, which happens once in 10 s at most. The call does not wait for the fetch:
  /// follow_auth() brings new keys. It needs ClusterAction. Errors: unauthorized, not_found.
  Pending<void> refresh_issuer(std::string name, Timeout timeout = {}) const;
  /// Adds a registry's denial to auth_status(). The operation is read, write or delete. It needs ClusterAction.
  Pending<void> report_registry_denial(std::string_view user, std::string_view operation, std::string_view repository,
                                       Timeout timeout = {}) const;
  /// Returns the mesh's CAs (sluice/mesh.h), and the callers of `services`. The callers of a service need Serve on it,
  /// or Describe on the cluster. Errors: unsupported (by a node of an earlier release).
  Pending<sluice_mesh::MeshState> mesh(std::vector<std::string> services = {}, Timeout timeout = {}) const;
  /// Begins to replace the mesh's CA, and returns the CAs. Each of the two waits lasts as long as a certificate, or a few
  /// seconds with `now`. Without `now`, a successor that is there already stays. It needs Alter on the cluster.
  /// Errors: unauthorized, unsupported, limit_reached.
  Pending<sluice_mesh::MeshState> rotate_mesh_ca(bool now = false, Timeout timeout = {}) const;
  /// Returns the secrets of the webhook with the key GATEWAY/webhook/NAME: 32 bytes for `salt` in its value, and then
  /// for `previous_salt`. It needs Alter on the key, or Read with ClusterAction.
  /// Errors: unauthorized, not_found, invalid_argument.
  Pending<std::vector<std::string>> webhook_secrets(std::string key, Timeout timeout = {}) const;
  /// Returns the environment and the HTTP and DNS addresses of the connected node. Errors: as status().
  Pending<PlatformInfo> platform(Timeout timeout = {}) const;
  /// Returns the nodes of the cluster.
  Pending<ClusterInfo> cluster(Timeout timeout = {}) const;
  /// Returns only ClusterStatus::level. A gateway's permissions are enough for it, except at a node up to release 0.3.0.
  Pending<std::uint32_t> feature_level(Timeout timeout = {}) const;
  /// Returns all members and the state of their replicas (sluice/cluster.h). This call and the next five fail with
  /// `unsupported` if the node is of an earlier release.
  Pending<sluice_cluster::ClusterStatus> cluster_status(Timeout timeout = {}) const;
  /// Returns the same, with faults, disks, loads and moves. A node of release 0.2.0 names none.
  Pending<sluice_cluster::ClusterReport> cluster_report(Timeout timeout = {}) const;
  /// Returns the line with which another node joins this one. It is a secret. Only an admin socket takes this call.
  Pending<std::string> invite(Timeout timeout = {}) const;
  /// Makes the connected node join a cluster, and returns its new id. The node loses its users and settings, and starts
  /// again. Only an admin socket takes this call. Errors: invalid_argument.
  Pending<std::int32_t> join(std::string invitation, Timeout timeout = {}) const;
  /// Makes a node hand over all that it leads. `drain` false ends that. Errors: not_found, invalid_argument.
  Pending<void> drain_node(std::int32_t node, bool drain = true, Timeout timeout = {}) const;
  /// Begins to remove a node for good. Errors: not_found, invalid_argument (no other node can take its replicas).
  Pending<void> remove_node(std::int32_t node, Timeout timeout = {}) const;
  /// Lets the cluster use the formats of its nodes' release at once, so that older releases can't come back.
  /// Errors: invalid_argument (some node runs an older release).
  Pending<void> finish_upgrade(Timeout timeout = {}) const;
  /// Stops the cluster from evening out its disks and leaders. `pause` false ends that. Moves that have begun, repairs
  /// and removals go on. Errors: unsupported, invalid_argument (a single node, or an unfinished upgrade).
  Pending<void> pause_balance(bool pause = true, Timeout timeout = {}) const;
  /// Removes lost nodes, and restarts the Raft groups that have lost their majority. It first waits until the nodes have been down
  /// for 10 seconds. cluster_report() shows the progress. Errors: unsupported, not_found, invalid_argument (a named node
  /// answers, another one does not, or a group has no copy).
  Pending<std::vector<sluice_cluster::RestartedGroup>> recover(const sluice_cluster::RecoverOptions& options,
                                                               Timeout timeout = {}) const;
  /// Errors: unsupported (the node is of an earlier release).
  Pending<sluice_cluster::ArchiveReport> archive_report(Timeout timeout = {}) const;
  /// Asks for a point of the archive, and returns a round. An exact point of that round or a later one has all earlier writes.
  /// Errors: unsupported, invalid_argument (there is no archive).
  Pending<std::uint64_t> archive_now(bool in_new_series = false, Timeout timeout = {}) const;
  /// Returns the cluster's defaults for the settings of topics. `default_value` is the built-in one. This call and the
  /// next three fail with `unsupported` if the node is of an earlier release.
  Pending<std::vector<SettingInfo>> topic_defaults(Timeout timeout = {}) const;
  /// Changes defaults, either all or none. Existing topics without a value of their own follow them, too. So a shorter
  /// retention deletes records. Errors: invalid_setting (also while a downgrade of the cluster is possible).
  Pending<void> alter_topic_defaults(const std::vector<SettingChange>& changes, bool validate_only = false,
                                     Timeout timeout = {}) const;
  /// Returns the log levels of all members, by id.
  Pending<std::vector<sluice_cluster::NodeLogLevel>> log_levels(Timeout timeout = {}) const;
  /// Gives a node the log level trace, debug, info, warn, error or off. An empty one brings the node's setting back,
  /// and so does the end of `lasts`, unless that is 0. Errors: not_found, invalid_setting.
  Pending<void> set_log_level(std::int32_t node, std::string level, std::chrono::milliseconds lasts = {},
                              Timeout timeout = {}) const;
  /// Returns the subjects of one service, or of all, that are served or were called in the last minute. This call and
  /// the next four fail with `unsupported` if the node is of an earlier release.
  Pending<sluice_inspection::SubjectReport> subjects(std::string service = {}, Timeout timeout = {}) const;
  /// Returns up to 2,000 connections of all nodes. `find` is a part of any of their texts, in any letter case. `after`
  /// is the last id of the page before.
  Pending<sluice_inspection::ConnectionPage> connections(std::string find = {}, std::string after = {},
                                                         Timeout timeout = {}) const;
  /// Closes a connection at any node. Its client may connect again. Errors: not_found.
  Pending<void> close_connection(std::string id, Timeout timeout = {}) const;
  /// Returns the schemas of a topic. Without a name it lists those of all topics, without their texts.
  Pending<std::vector<sluice_inspection::TopicSchema>> schemas(std::string topic = {}, Timeout timeout = {}) const;
  /// Stores a schema. One without texts removes the stored one. Errors: unknown_topic, invalid_argument, too_large,
  /// limit_reached, invalid_setting (a downgrade of the cluster is still possible).
  Pending<void> set_schema(const sluice_inspection::TopicSchema& schema, Timeout timeout = {}) const;
  /// Lists the transactions that are open or ending. `find` is a part of the id or of the owner, in any letter case.
  /// This call and the next two fail with `unsupported` if the node is of an earlier release.
  Pending<sluice_inspection::TransactionReport> list_transactions(std::string find = {}, Timeout timeout = {}) const;
  /// Describes a transactional id. Errors: unknown_transaction.
  Pending<sluice_inspection::TransactionInfo> describe_transaction(std::string id, Timeout timeout = {}) const;
  /// Fences the id's writer, and aborts its transaction if one is open. Errors: unknown_transaction.
  Pending<void> abort_transaction(std::string id, Timeout timeout = {}) const;

  /// Creates a work queue (sluice/queues.h). Returns the broker's advice, which is empty unless the queue lacks `keep`.
  /// The calls for queues fail with `unsupported` before the cluster has level 2, and with `unknown_queue`.
  /// Errors: queue_exists, name_taken (by a consumer group), invalid_setting, unknown_topic, invalid_topic, limit_reached.
  Pending<std::string> create_queue(const sluice_queues::QueueSpec& spec, Timeout timeout = {}) const;
  /// Changes settings and topics, either all or none.
  /// Errors: invalid_setting, unknown_topic, invalid_topic, limit_reached, group_not_empty.
  Pending<void> alter_queue(std::string name, const sluice_queues::QueueChange& change, Timeout timeout = {}) const;
  /// The queue hands out no more jobs. The running ones go on.
  Pending<void> pause_queue(std::string name, Timeout timeout = {}) const;
  /// Ends a pause.
  Pending<void> resume_queue(std::string name, Timeout timeout = {}) const;
  /// Deletes a queue with its jobs, and ends its workers. The topics keep their records.
  Pending<void> delete_queue(std::string name, Timeout timeout = {}) const;
  /// Lists the queues, by name. With a topic, it lists only that topic's queues, and counts only its jobs.
  Pending<std::vector<sluice_queues::QueueInfo>> list_queues(std::string topic = {}, Timeout timeout = {}) const;
  /// Describes a queue, and says why its jobs do not move.
  Pending<sluice_queues::QueueDescription> describe_queue(std::string name, Timeout timeout = {}) const;
  /// Returns a page of jobs with their records, and takes none. Errors: invalid_argument, and those of job().
  Pending<sluice_queues::JobPage> peek_jobs(std::string queue, const sluice_queues::PeekOptions& options = {},
                                            Timeout timeout = {}) const;
  /// Returns the state of one job, without its record. The state is `unknown` after a search through 64 MiB of waiting and
  /// dead jobs; peek_jobs() searches on. Errors: invalid_argument, unknown_topic.
  Pending<sluice_queues::JobInfo> job(std::string queue, const std::string& id, Timeout timeout = {}) const;
  /// Lets dead or waiting jobs run now, with new attempts. Returns their number. After an error, some may be redriven.
  Pending<std::uint64_t> redrive_jobs(std::string queue, const sluice_queues::RedriveOptions& options = {},
                                      Timeout timeout = {}) const;
  /// Replaces all jobs of a queue in one partition. `sluice restore` uses this. If the memory for jobs runs out, the queue
  /// reads on from the first job that has no room. Errors: group_not_empty (it has workers), invalid_argument, unsupported.
  Pending<void> restore_jobs(std::string queue, const sluice_queues::SavedJobs& saved, Timeout timeout = {}) const;
  /// Drops jobs, but never running ones. Returns their number. After an error, some may be dropped.
  /// Errors: invalid_argument (the one job is running).
  Pending<std::uint64_t> purge_jobs(std::string queue, const sluice_queues::PurgeOptions& options = {},
                                    Timeout timeout = {}) const;

  /// Returns the state of the connected node, and the problems that it sees in its cluster.
  /// Errors: unsupported (its version is 0.1, or an early 0.2).
  Pending<BrokerStatus> status(Timeout timeout = {}) const;
  /// The same as status(), with the notices.
  Pending<BrokerReport> report(Timeout timeout = {}) const;
  /// Returns the problems of the whole cluster (sluice/inspection.h). A node answers also without a majority, and with a
  /// full disk. It needs Describe or ClusterAction on the cluster. Errors: unauthorized, unsupported (an earlier release).
  Pending<sluice_inspection::ProblemReport> problems(Timeout timeout = {}) const;
  /// Returns the backlog of a queue or a consumer group (sluice/inspection.h). It has each record that was acknowledged
  /// before the call. It needs only Describe on the group. Errors: unknown_group (no group or queue has this name),
  /// not_ready or timed_out (a figure is unknown), unsupported (an earlier release).
  Pending<sluice_inspection::Backlog> backlog(std::string name, Timeout timeout = {}) const;
  /// Measures the time that a node takes to answer.
  Pending<std::chrono::nanoseconds> ping(Timeout timeout = {}) const;

  struct Impl;
  explicit Admin(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice
