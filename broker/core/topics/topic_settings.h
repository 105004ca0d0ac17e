// A topic's settings under Kafka's names, validated. Pure values: they travel in group commands, in `_cluster` rows and
// in checkpoints (topic_settings.proto).
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::broker {

inline constexpr std::uint64_t kMinSegmentBytes = 1ULL << 20;
inline constexpr std::uint64_t kMaxSegmentBytes = 0x7fffffff;      ///< Kafka's type for it is an int32
inline constexpr std::uint64_t kMinRawSegmentBytes = 16ULL << 10;  ///< for code that fills in a TopicSettings directly
inline constexpr std::int64_t kMinSegmentMs = 60'000;  ///< so that clients can't make segments as fast as they like
inline constexpr std::int64_t kNoTimeLimit = std::numeric_limits<std::int64_t>::max();
inline constexpr std::uint32_t kMaxMaxMessageBytes = 32U << 20;    ///< a batch must fit into a journal file
inline constexpr std::int64_t kMemoryRetentionBytes = 64LL << 20;  ///< the default of a memory topic's partition

/// Where a topic's records are kept: in the journal and in segments, or in bounded memory of the process alone.
enum class TopicStorage : std::uint8_t { log = 0, memory = 1 };

/// The policy for a topic's old records.
enum class CleanupPolicy : std::uint8_t { deletes, compacts, both };

/// The settings of a compacted topic, as they apply. Their texts are in `kept` or `inherited`.
struct CompactionSettings {
  std::int64_t delete_retention_ms = 24LL * 3600 * 1000;  ///< delete.retention.ms
  std::int64_t min_lag_ms = 0;                            ///< min.compaction.lag.ms
  std::int64_t max_lag_ms = kNoTimeLimit;                 ///< max.compaction.lag.ms
  std::int64_t roll_ms = 7LL * 24 * 3600 * 1000;          ///< segment.ms, also below kMinSegmentMs
  std::uint32_t dirty_ppm = 500'000;                      ///< min.cleanable.dirty.ratio, in millionths
  friend bool operator==(const CompactionSettings&, const CompactionSettings&) = default;
};

/// Values that replace the built-in defaults, by the names of their settings (topic_defaults.h).
using TopicDefaults = std::map<std::string, std::string, std::less<>>;

/// Two bits of TopicSettings::given. The second marks a topic that may have a share of the budget for telemetry
/// (telemetry_share.h). Older releases never set it, and keep it.
inline constexpr std::uint32_t kRetentionBytesBit = 1U << 5, kTelemetryBit = 1U << 31;

struct TopicSettings {
  std::int64_t retention_ms = 7LL * 24 * 3600 * 1000;  ///< retention.ms; -1 = no limit
  std::int64_t retention_bytes = -1;                   ///< retention.bytes, of one partition; -1 = no limit
  std::uint64_t segment_bytes = 1ULL << 30;            ///< segment.bytes; >= 1 MiB (tests may set 16 KiB directly)
  std::uint32_t max_message_bytes = 1048588;           ///< max.message.bytes, of one batch
  bool log_append_time = false;                        ///< message.timestamp.type = LogAppendTime
  std::int64_t timestamp_before_ms = kNoTimeLimit;     ///< message.timestamp.before.max.ms, behind the broker's clock
  std::int64_t timestamp_after_ms = 3600 * 1000;       ///< message.timestamp.after.max.ms, ahead of the broker's clock
  std::int64_t segment_ms = 7LL * 24 * 3600 * 1000;    ///< segment.ms
  TopicStorage storage = TopicStorage::log;            ///< storage; fixed when the topic is made
  bool needs_two_replicas = false;                     ///< min.insync.replicas = 2
  std::uint32_t given = 0;  ///< the settings that were set by name, to any value; bits as in topic_settings.cc
  /// Values as they were set, by name, so that tools find what they wrote. These are Kafka's
  /// settings that change nothing here, and values that are applied only as far as possible.
  std::vector<std::pair<std::string, std::string>> kept;
  TopicDefaults inherited = {};                    ///< the cluster's defaults, as far as they have reached this topic
  CleanupPolicy cleanup = CleanupPolicy::deletes;  ///< cleanup.policy
  CompactionSettings compaction = {};              ///< only if compacts()
  /// The number of partitions after the last growth of a compacted topic, or 0. The old partitions get it before clients
  /// see the new ones, and then refuse the conditional batches that assume fewer.
  std::uint32_t grown_to = 0;

  bool compacts() const { return cleanup != CleanupPolicy::deletes; }
  /// Whether retention and requests may delete the oldest records.
  bool deletes() const { return cleanup != CleanupPolicy::compacts; }
  /// Whether the controller chooses `retention_bytes`, as a share of the budget for telemetry.
  bool has_share() const { return (given & (kTelemetryBit | kRetentionBytesBit)) == kTelemetryBit && !compacts(); }
  /// Whether they are those that `sluice restore` gives a topic until it is filled (client/cli/backup/restore_topic.cc).
  bool are_of_a_restore() const {
    return retention_ms == -1 && (retention_bytes == -1 || has_share()) && max_message_bytes == 32U << 20 &&
           timestamp_before_ms == kNoTimeLimit && timestamp_after_ms == kNoTimeLimit && !log_append_time;
  }
  friend bool operator==(const TopicSettings&, const TopicSettings&) = default;
};

/// Sets one setting by Kafka's name. nullopt restores the default. The default of retention.bytes
/// depends on `storage`, and follows it until retention.bytes is set by name. Some settings would
/// promise something else, such as `remote.storage.enable`. They take only the one value that is true here.
/// Settings that only tune Kafka are kept. A size or time that Kafka takes may be out of range here. It
/// is applied as far as possible, and reported as it was set. Spaces around a value are left out.
/// Errors: config, naming the setting, the value and the allowed values; unknown names are refused.
Result<void> set_topic_setting(TopicSettings& settings, std::string_view name, std::optional<std::string_view> value);

/// Returns the settings with other defaults. Settings that were set by name keep their values. A memory topic keeps its
/// own default of retention.bytes, because a size for disks is none for memory.
TopicSettings with_defaults(TopicSettings settings, const TopicDefaults& defaults);

/// Sets the sizes of a topic that has a share. A segment.bytes that was set by name stays.
void set_share(TopicSettings& settings, std::uint64_t retention_bytes);

/// Checks that every value is in its range. Decoded settings must pass this check.
/// Segments may go down to kMinRawSegmentBytes and to a millisecond. Errors: config.
Result<void> check_topic_settings(const TopicSettings& settings);

/// Checks the settings of a compacted topic together, also those that an older release has stored unchecked.
/// Errors: config, naming the setting.
Result<void> check_compaction(const TopicSettings& settings);

/// One change of a topic's settings. `append` and `subtract` add to and take from the entries of a list.
struct TopicSettingChange {
  enum class Operation : std::uint8_t { set, remove, append, subtract };
  std::string name;
  Operation operation = Operation::set;
  std::optional<std::string> value;  ///< missing only for `remove`
};
/// Returns `from` with all changes, made in order. With `replace`, settings that are not named go back to
/// their defaults, except `storage`. Errors: config, naming the setting: an unknown setting, an impossible
/// value, a list operation on a setting that is no list, a missing value, or another `storage`.
Result<TopicSettings> change_topic_settings(const TopicSettings& from, std::span<const TopicSettingChange> changes,
                                            bool replace);

enum class SettingType : std::uint8_t { boolean, text, int32, int64, list };

struct TopicSettingText {
  std::string name, value;
  bool is_default = true;  ///< it was never set by name, and has the default value
  std::string default_value;
  SettingType type = SettingType::text;
  std::string_view help;                     ///< one sentence
  std::optional<std::string> built_in = {};  ///< only if `default_value` is the cluster's: the default that it replaces
};
/// All settings as names and values, for descriptions.
std::vector<TopicSettingText> describe_topic_settings(const TopicSettings& settings);

}  // namespace sluice::broker
