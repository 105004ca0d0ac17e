// The format of a backup: a directory with a manifest, and a folder for each
// partition that has records. The folder has one file. Both are named as in Kafka.
//
//   DIR/manifest.json                          the content of the backup; written last
//   DIR/TOPIC-PARTITION/FIRST_OFFSET.log       record batches (backup_partition.h); 20 digits
//   DIR/platform.json                          only with --all (backup_platform.h)
//
// The manifest, `format` 1:
//   {"format": 1, "cluster_id": "...", "time_ms": 1764000000000, "topics": [
//     {"name": "orders", "storage": "log", "retention_ms": 604800000, "settings": {"segment.bytes": "1048576"},
//      "partitions": [{"start": 120, "end": 320, "bytes": 4711, "crc32c": "0a1b2c3d"}]}],
//    "groups": [{"name": "billing", "positions": [{"topic": "orders", "partition": 0, "offset": 300}]}]}
// `settings` are those that were set explicitly. `retention_ms` is the retention in force,
// which may be the default. A partition has the records from `start` to just before `end`;
// `bytes` and `crc32c` are those of its file. The partitions of a memory topic have no records.
// Offsets without a record make it `format` 2, and their partition has their number as "gaps". A record is last.
// A partition that ends before an open transaction has the missing offsets as "held_from" and "held_to".
// A topic with schemas also has "schemas": [{"part": "value", "name": "order.proto", "message": "", "texts": ["..."]}].
// A muted group also has `"muted": true`.
// docs/internals/storage.md describes `queues`, `warnings` and the other fields that earlier releases lack and ignore.
// `groups` is missing in backups of early releases. With --all, `platform_crc32c` is the CRC of platform.json.
// Invariant: a directory without a manifest is not a backup. All data that is read from a backup is untrusted.
#pragma once

#include <sluice/admin.h>
#include <sluice/config.h>
#include <sluice/discovery.h>
#include <sluice/error.h>
#include <sluice/inspection.h>
#include <sluice/queues.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sluice::cli {

/// A problem, and what to do about it.
struct Problem {
  std::string what, next;
};
using Outcome = std::optional<Problem>;
/// The path in a form for people, since a name may contain any bytes.
std::string path_text(const std::filesystem::path& path);
Problem file_problem(std::string_view attempt, const std::filesystem::path& path, int reason);

struct BackupPartition {
  std::int64_t start = 0, end = 0;
  std::uint64_t bytes = 0;
  std::uint32_t crc = 0;
  std::int64_t gaps = 0;                    ///< the number of offsets without a record
  std::int64_t held_from = 0, held_to = 0;  ///< an open transaction has kept these offsets out of the backup
  std::uint64_t records() const { return static_cast<std::uint64_t>(end - start - gaps); }
};
struct BackupTopic {
  std::string name;
  bool memory = false;
  std::int64_t retention_ms = -1;
  std::vector<Setting> settings;
  std::vector<BackupPartition> partitions;
  std::vector<TopicSchema> schemas = {};
  std::int32_t leader_epoch = -1;  ///< the highest one of its partitions; -1 for a drill
  /// Whether its cleanup.policy has this word.
  bool has_policy(std::string_view word) const;
  bool has_gaps() const;
  std::uint64_t records() const;
  std::uint64_t bytes() const;
};
struct BackupGroup {
  std::string name;
  std::vector<GroupPosition> positions;
  bool muted = false;
};
struct BackupQueue {
  std::string name;
  std::vector<Setting> settings = {};
  std::vector<SavedJobs> partitions = {};
};
/// A program that somebody else has registered, such as a database.
struct BackupInstance {
  RegisterOptions options;
  std::optional<std::string> drain_reason = {};
};
/// The part that `--all` adds.
struct BackupPlatform {
  std::vector<ConfigWrite> config, auth;  ///< each has a value
  std::map<std::string, std::vector<RoutePart>> routes;
  std::map<std::string, ServicePolicy> policies;
  std::map<std::string, std::string> topic_defaults;
  std::vector<BackupInstance> instances;
  bool requires_login = false, requires_tls = false;
  std::string crc;  ///< of its file, in hexadecimal digits
};
struct Backup {
  std::string cluster_id;
  std::int64_t time_ms = 0;
  std::vector<BackupTopic> topics;  ///< ordered by name
  std::vector<BackupGroup> groups;  ///< consumer groups, with their positions in these topics
  std::optional<BackupPlatform> platform = {};
  std::vector<BackupQueue> queues = {};
  bool knows_queues = true;                ///< false: an earlier release has made it
  std::vector<std::string> warnings = {};  ///< about the things that it lacks; each command repeats them
  bool incomplete = false;                 ///< a fault has kept something out, so `backup` exits with 1; not stored
  void lacks(std::string_view what, std::string_view why);
  const BackupTopic* find(const std::string& topic) const;
  std::uint64_t records() const;
  std::uint64_t bytes() const;
};

/// The path of the file for a partition that begins at `start`.
std::filesystem::path partition_file(const std::filesystem::path& directory, std::string_view topic,
                                     std::size_t partition, std::int64_t start);

/// Makes the files and names in a directory durable.
Outcome sync_directory(const std::filesystem::path& directory);
Outcome write_manifest(const std::filesystem::path& directory, const Backup& backup);
/// Reads a manifest, and keeps the topics that match `names_and_patterns`,
/// or all if that is empty. A name that is missing is a problem. Without names, it also reads the platform's file.
Outcome read_manifest(const std::filesystem::path& directory, const std::vector<std::string>& names_and_patterns,
                      Backup& into);

/// Drops the positions and jobs in topics that are left out, and the groups and queues that have no others.
void drop_other_positions(Backup& backup);

}  // namespace sluice::cli
