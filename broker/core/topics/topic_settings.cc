// One table drives reading, checking and describing of all settings. Stateless.
#include "broker/core/topics/topic_settings.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <tuple>
#include <utility>

#include "broker/core/topics/comma_list.h"
#include "broker/core/topics/telemetry_share.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// A whole number in [least, most]. Error messages can name the range in words.
struct Range {
  std::int64_t least = 0;
  std::int64_t most = 0;
  bool contains(std::int64_t value) const { return value >= least && value <= most; }
};
constexpr std::int64_t kNoMost = std::numeric_limits<std::int64_t>::max();
constexpr Range kRetention{-1, kNoMost};
constexpr Range kKafkasSize{1, std::numeric_limits<std::int32_t>::max()};
constexpr Range kKafkasTime{1, kNoMost};
constexpr Range kSegment{static_cast<std::int64_t>(kMinSegmentBytes), static_cast<std::int64_t>(kMaxSegmentBytes)};
constexpr Range kRawSegment{static_cast<std::int64_t>(kMinRawSegmentBytes),
                            static_cast<std::int64_t>(kMaxSegmentBytes)};
constexpr Range kMessage{1, kMaxMaxMessageBytes};
constexpr Range kTimestampDistance{0, kNoMost};
constexpr Range kSegmentTime{kMinSegmentMs, kNoMost};
constexpr Range kRawSegmentTime{1, kNoMost};

std::string range_text(const Range& range) {
  if (range.most == kNoMost) {
    return range.least == -1 ? "a whole number from 0 up, or -1 for no limit"
                             : fmt::format("a whole number from {} up", range.least);
  }
  return fmt::format("a whole number from {} to {}", range.least, range.most);
}

tl::unexpected<Error> refused(std::string_view name, std::string_view value, std::string_view allowed) {
  constexpr std::size_t kShown = 100;
  const bool cut = value.size() > kShown;
  return fail(Errc::config, fmt::format("{} can't be '{}{}': allowed is {}", name, value.substr(0, kShown),
                                        cut ? "..." : "", allowed));
}

Result<std::int64_t> parse_number(std::string_view name, std::string_view value, const Range& range) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error != std::errc{} || end != value.data() + value.size() || !range.contains(number)) {
    return refused(name, value, range_text(range));
  }
  return number;
}

using Setter = Result<void> (*)(TopicSettings&, std::string_view name, std::string_view value);
using Getter = std::string (*)(const TopicSettings&);
struct Setting {
  std::string_view name;
  std::uint32_t bit;  ///< in TopicSettings::given; stored, so it never changes
  SettingType type;
  Setter set;
  Getter get;  ///< nullptr: the value is in `kept`
  std::string_view help;
  std::string_view fallback = {};  ///< the default of a setting in `kept`
};

void keep_text(TopicSettings& settings, std::string_view name, std::string_view value) {
  const auto at =
      std::ranges::lower_bound(settings.kept, name, {}, [](const auto& one) { return std::string_view(one.first); });
  if (at != settings.kept.end() && at->first == name)
    at->second = value;
  else
    settings.kept.emplace(at, name, value);
}
void forget_text(TopicSettings& settings, std::string_view name) {
  std::erase_if(settings.kept, [name](const auto& one) { return one.first == name; });
}

/// Sets one member to a whole number within `taken`. A number outside `applied` is moved to the nearest one inside.
template <auto Member, const Range& taken, const Range& applied = taken>
Result<void> set_number(TopicSettings& settings, std::string_view name, std::string_view value) {
  const Result<std::int64_t> number = parse_number(name, value, taken);
  if (!number) return fail(number.error());
  const std::int64_t nearest = std::clamp(*number, applied.least, applied.most);
  auto& member = settings.*Member;
  member = static_cast<std::remove_reference_t<decltype(member)>>(nearest);
  if (nearest == *number)
    forget_text(settings, name);
  else
    keep_text(settings, name, value);
  return {};
}
template <auto Member>
std::string get_number(const TopicSettings& settings) {
  return fmt::format("{}", settings.*Member);
}

Result<void> set_timestamp_type(TopicSettings& settings, std::string_view name, std::string_view value) {
  const bool log_append_time = same_word(value, "LogAppendTime");
  if (!log_append_time && !same_word(value, "CreateTime")) return refused(name, value, "CreateTime or LogAppendTime");
  settings.log_append_time = log_append_time;
  return {};
}

/// The settings of a topic with this storage, if none is set by name.
TopicSettings defaults_of(TopicStorage storage) {
  TopicSettings defaults;
  defaults.storage = storage;
  if (storage == TopicStorage::memory) defaults.retention_bytes = kMemoryRetentionBytes;
  return defaults;
}

std::string storage_name(const TopicSettings& settings) {
  return settings.storage == TopicStorage::memory ? "memory" : "log";
}

Result<void> set_storage(TopicSettings& settings, std::string_view name, std::string_view value);

constexpr std::string_view kTrue = "true", kFalse = "false", kLocal = "-2", kUnlimited = "9223372036854775807";

/// Keeps a setting that tunes Kafka and changes nothing here.
template <SettingType type>
Result<void> keep(TopicSettings& settings, std::string_view name, std::string_view value) {
  constexpr std::size_t kMostValue = 1024;
  constexpr Range kAnyInt32{-1, std::numeric_limits<std::int32_t>::max()}, kAnyInt64{-1, kNoMost};
  if (type == SettingType::int32 || type == SettingType::int64)
    if (auto number = parse_number(name, value, type == SettingType::int32 ? kAnyInt32 : kAnyInt64); !number)
      return fail(number.error());
  if (type == SettingType::boolean && value != kTrue && value != kFalse) return refused(name, value, "true or false");
  if (value.size() > kMostValue) return refused(name, value, fmt::format("text of up to {} bytes", kMostValue));
  keep_text(settings, name, value);
  return {};
}
Result<void> keep_codec(TopicSettings& settings, std::string_view name, std::string_view value) {
  constexpr std::array<std::string_view, 6> kCodecs{"uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"};
  const auto codec = find_word(kCodecs, value);
  if (codec == kCodecs.end()) return refused(name, value, fmt::format("{}", fmt::join(kCodecs, ", ")));
  return keep<SettingType::text>(settings, name, *codec);
}

/// Takes a setting that has only one true value here. Tools that
/// copy topics name all of Kafka's settings, with their defaults.
template <const std::string_view& only>
Result<void> set_only(TopicSettings&, std::string_view name, std::string_view value) {
  if (!same_word(value, only)) return refused(name, value, fmt::format("only '{}'", only));
  return {};
}
template <const std::string_view& only>
std::string get_only(const TopicSettings&) {
  return std::string(only);
}

template <const std::string_view& only>
Result<void> keep_only(TopicSettings& settings, std::string_view name, std::string_view value) {
  return set_only<only>(settings, name, value).map([&] { keep_text(settings, name, only); });
}

Result<void> set_min_insync_replicas(TopicSettings& settings, std::string_view name, std::string_view value) {
  if (value != "1" && value != "2")
    return refused(name, value, "only '1' or '2', since a write is acknowledged when a majority of three has it");
  settings.needs_two_replicas = value == "2";
  return {};
}
std::string get_min_insync_replicas(const TopicSettings& settings) { return settings.needs_two_replicas ? "2" : "1"; }

std::string get_cleanup_policy(const TopicSettings& settings) {
  return !settings.compacts() ? "delete" : settings.deletes() ? "compact,delete" : "compact";
}
Result<void> set_cleanup_policy(TopicSettings& settings, std::string_view name, std::string_view value) {
  const std::vector<std::string_view> entries = comma_list::entries_of(value);
  const auto count = [&](std::string_view word) {
    return std::ranges::count_if(entries, [word](std::string_view entry) { return same_word(entry, word); });
  };
  const auto compacts = count("compact"), deletes = count("delete");
  if (entries.empty() || compacts + deletes < std::ssize(entries))
    return refused(name, value, "'delete', 'compact' or 'compact,delete'");
  settings.cleanup = compacts == 0  ? CleanupPolicy::deletes
                     : deletes == 0 ? CleanupPolicy::compacts
                                    : CleanupPolicy::both;
  forget_text(settings, name);
  if (compacts > 0 && same_word(entries.front(), "delete")) keep_text(settings, name, "delete,compact");
  return {};
}

constexpr std::string_view kDeleteRetention = "delete.retention.ms", kMinLag = "min.compaction.lag.ms",
                           kMaxLag = "max.compaction.lag.ms", kDirtyRatio = "min.cleanable.dirty.ratio";

/// Reads one of these four settings, or a limit of segments. The ratio is in millionths.
Result<std::int64_t> parse_compaction(std::string_view name, std::string_view value) {
  if (name != kDirtyRatio) return parse_number(name, value, {name == kMaxLag ? 1 : 0, kNoMost});
  double ratio = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), ratio);
  if (error != std::errc{} || end != value.data() + value.size() || std::isnan(ratio) || ratio < 0 || ratio > 1)
    return refused(name, value, "a number from 0 to 1");
  return std::llround(ratio * 1e6);
}
Result<void> keep_compaction(TopicSettings& settings, std::string_view name, std::string_view value) {
  if (auto number = parse_compaction(name, value); !number) return fail(number.error());
  return keep<SettingType::text>(settings, name, value);
}

constexpr std::array kSettings{
    Setting{"cleanup.policy", 1U << 0, SettingType::list, set_cleanup_policy, get_cleanup_policy,
            "What becomes of old records: delete (by age or size), compact (the last of each key stays), or both."},
    Setting{"compression.gzip.level", 0, SettingType::int32, keep<SettingType::int32>, nullptr,
            "Kept for Kafka's tools: nothing is compressed here.", "-1"},
    Setting{"compression.lz4.level", 0, SettingType::int32, keep<SettingType::int32>, nullptr,
            "Kept for Kafka's tools: nothing is compressed here.", "9"},
    Setting{"compression.type", 0, SettingType::text, keep_codec, nullptr,
            "Kept for Kafka's tools: batches stay as their producer compressed them.", "producer"},
    Setting{"compression.zstd.level", 0, SettingType::int32, keep<SettingType::int32>, nullptr,
            "Kept for Kafka's tools: nothing is compressed here.", "3"},
    Setting{kDeleteRetention, 0, SettingType::int64, keep_compaction, nullptr,
            "How long a tombstone stays after compaction has removed the older values of its key.", "86400000"},
    Setting{"errors.deadletterqueue.group.enable", 0, SettingType::boolean, keep_only<kFalse>, nullptr,
            "Whether share groups may write dead letters here: dead jobs stay in their queue instead.", kFalse},
    Setting{"file.delete.delay.ms", 0, SettingType::int64, keep<SettingType::int64>, nullptr,
            "Kept for Kafka's tools: here files go with the next checkpoint.", "60000"},
    Setting{"flush.messages", 0, SettingType::int64, keep<SettingType::int64>, nullptr,
            "Kept for Kafka's tools: records on disk are synced before they are acknowledged.", "9223372036854775807"},
    Setting{"flush.ms", 0, SettingType::int64, keep<SettingType::int64>, nullptr,
            "Kept for Kafka's tools: records on disk are synced before they are acknowledged.", "9223372036854775807"},
    Setting{"follower.replication.throttled.replicas", 0, SettingType::list, keep<SettingType::list>, nullptr,
            "Kept for Kafka's tools: a topic has one replica.", ""},
    Setting{"index.interval.bytes", 0, SettingType::int32, keep<SettingType::int32>, nullptr,
            "Kept for Kafka's tools: how far apart the records are that an index points at is the broker's choice.",
            "4096"},
    Setting{"leader.replication.throttled.replicas", 0, SettingType::list, keep<SettingType::list>, nullptr,
            "Kept for Kafka's tools: a topic has one replica.", ""},
    Setting{"local.retention.bytes", 1U << 26, SettingType::int64, set_only<kLocal>, get_only<kLocal>,
            "With tiered storage, which there is not, how much stays on the broker's own disk."},
    Setting{"local.retention.ms", 1U << 27, SettingType::int64, set_only<kLocal>, get_only<kLocal>,
            "With tiered storage, which there is not, how long records stay on the broker's own disk."},
    Setting{kMaxLag, 0, SettingType::int64, keep_compaction, nullptr,
            "Compaction begins at the latest when a record has waited for this long.", "9223372036854775807"},
    Setting{"max.decompressed.message.bytes", 0, SettingType::int32, keep<SettingType::int32>, nullptr,
            "Kept for Kafka's tools: the broker has its own limits for unpacking batches.", "2147483639"},
    Setting{
        "max.message.bytes", 1U << 2, SettingType::int32,
        set_number<&TopicSettings::max_message_bytes, kKafkasSize, kMessage>,
        get_number<&TopicSettings::max_message_bytes>,
        "The largest record batch that is taken, in bytes; never more than 32 MiB, or than requests may have here."},
    Setting{"message.downconversion.enable", 1U << 18, SettingType::boolean, keep<SettingType::boolean>,
            get_only<kTrue>, "Kafka's conversion of batches for old clients; those that are served here need none."},
    Setting{"message.format.version", 0, SettingType::text, keep<SettingType::text>, nullptr,
            "Kept for the tools of Kafka before 4.0: batches have the format of 0.11 and later.", "3.0-IV1"},
    Setting{"message.timestamp.after.max.ms", 1U << 8, SettingType::int64,
            set_number<&TopicSettings::timestamp_after_ms, kTimestampDistance>,
            get_number<&TopicSettings::timestamp_after_ms>,
            "How far ahead of the broker's clock a record's time may lie; not with LogAppendTime."},
    Setting{"message.timestamp.before.max.ms", 1U << 9, SettingType::int64,
            set_number<&TopicSettings::timestamp_before_ms, kTimestampDistance>,
            get_number<&TopicSettings::timestamp_before_ms>,
            "How far behind the broker's clock a record's time may lie; not with LogAppendTime."},
    Setting{"message.timestamp.difference.max.ms", 1U << 19, SettingType::int64, set_only<kUnlimited>,
            get_only<kUnlimited>,
            "The older word for message.timestamp.before.max.ms and message.timestamp.after.max.ms, which hold."},
    Setting{"message.timestamp.type", 1U << 3, SettingType::text, set_timestamp_type,
            [](const TopicSettings& settings) {
              return std::string(settings.log_append_time ? "LogAppendTime" : "CreateTime");
            },
            "Whether a record's time is its producer's (CreateTime) or the broker's (LogAppendTime)."},
    Setting{kDirtyRatio, 0, SettingType::text, keep_compaction, nullptr,
            "Compaction begins when this share of a partition's sealed bytes is new.", "0.5"},
    Setting{kMinLag, 0, SettingType::int64, keep_compaction, nullptr,
            "Compaction leaves records alone that are younger than this.", "0"},
    Setting{"min.insync.replicas", 1U << 4, SettingType::int32, set_min_insync_replicas, get_min_insync_replicas,
            "Replicas that must have a record before acks=all is answered; a topic has one replica."},
    Setting{"preallocate", 0, SettingType::boolean, keep<SettingType::boolean>, nullptr,
            "Kept for Kafka's tools: room for segments is the broker's choice.", "false"},
    Setting{"remote.copy.lag.bytes", 0, SettingType::int64, keep<SettingType::int64>, nullptr,
            "Kept for Kafka's tools: there is no tiered storage.", "-1"},
    Setting{"remote.copy.lag.ms", 0, SettingType::int64, keep<SettingType::int64>, nullptr,
            "Kept for Kafka's tools: there is no tiered storage.", "0"},
    Setting{"remote.log.copy.disable", 1U << 28, SettingType::boolean, set_only<kFalse>, get_only<kFalse>,
            "With tiered storage, which there is not, whether nothing more goes there."},
    Setting{"remote.log.delete.on.disable", 1U << 29, SettingType::boolean, set_only<kFalse>, get_only<kFalse>,
            "With tiered storage, which there is not, whether ending it deletes what is there."},
    Setting{"remote.storage.enable", 1U << 30, SettingType::boolean, set_only<kFalse>, get_only<kFalse>,
            "Whether old segments go to another storage: there is none."},
    Setting{"retention.bytes", 1U << 5, SettingType::int64, set_number<&TopicSettings::retention_bytes, kRetention>,
            get_number<&TopicSettings::retention_bytes>,
            "The oldest segments of a partition larger than this are deleted; -1: no limit."},
    Setting{"retention.ms", 1U << 6, SettingType::int64, set_number<&TopicSettings::retention_ms, kRetention>,
            get_number<&TopicSettings::retention_ms>,
            "Segments whose records are all older than this are deleted; -1: no limit."},
    Setting{"segment.bytes", 1U << 7, SettingType::int32,
            set_number<&TopicSettings::segment_bytes, kKafkasSize, kSegment>, get_number<&TopicSettings::segment_bytes>,
            "The size at which a new segment file is begun, in bytes; at least 1 MiB is applied."},
    Setting{"segment.index.bytes", 0, SettingType::int32, keep<SettingType::int32>, nullptr,
            "Kept for Kafka's tools: an index is as large as its segment makes it.", "10485760"},
    Setting{"segment.jitter.ms", 0, SettingType::int64, keep<SettingType::int64>, nullptr,
            "Kept for Kafka's tools: segments are begun when segment.ms says.", "0"},
    Setting{"segment.ms", 1U << 10, SettingType::int64,
            set_number<&TopicSettings::segment_ms, kKafkasTime, kSegmentTime>, get_number<&TopicSettings::segment_ms>,
            "The time after which a new segment file is begun though the last one is not full; at least a minute is "
            "applied."},
    Setting{"storage", 1U << 11, SettingType::text, set_storage, storage_name,
            "Where records are: log (on disk) or memory (until the broker ends); fixed when the topic is made."},
    Setting{"unclean.leader.election.enable", 1U << 25, SettingType::boolean, set_only<kFalse>, get_only<kFalse>,
            "Whether a replica that lacks acknowledged records may lead."},
};

/// The value as it was set; nullptr: it was never set, or is applied exactly.
const std::string* kept_value(const Setting& setting, const TopicSettings& settings) {
  for (const auto& [name, value] : settings.kept)
    if (name == setting.name) return &value;
  return nullptr;
}
bool is_given(const Setting& setting, const TopicSettings& settings) {
  return setting.get != nullptr ? (settings.given & setting.bit) != 0 : kept_value(setting, settings) != nullptr;
}
const std::string* inherited_value(const Setting& setting, const TopicSettings& settings) {
  const auto found = settings.inherited.find(setting.name);
  return found == settings.inherited.end() ? nullptr : &found->second;
}
std::string value_of(const Setting& setting, const TopicSettings& settings) {
  if (const std::string* const kept = kept_value(setting, settings)) return *kept;
  if (const std::string* const inherited = inherited_value(setting, settings);
      inherited && !is_given(setting, settings))
    return *inherited;
  return setting.get != nullptr ? setting.get(settings) : std::string(setting.fallback);
}

void restore_default(const Setting& setting, TopicSettings& settings) {
  if (setting.get != nullptr) {
    const std::string* const inherited = inherited_value(setting, settings);
    const TopicSettings built_in = defaults_of(setting.set == set_storage ? TopicStorage::log : settings.storage);
    // Defaults are checked before they are stored. A wrong one would leave the value as it is.
    std::ignore = setting.set(settings, setting.name, inherited ? *inherited : setting.get(built_in));
  }
  forget_text(settings, setting.name);
  settings.given &= ~setting.bit;
}

constexpr std::uint32_t kSegmentBytesBit = 1U << 7, kStorageBit = 1U << 11;

Result<void> set_storage(TopicSettings& settings, std::string_view name, std::string_view value) {
  const bool memory = same_word(value, "memory");
  if (!memory && !same_word(value, "log")) return refused(name, value, "log or memory");
  settings.storage = memory ? TopicStorage::memory : TopicStorage::log;
  if ((settings.given & kRetentionBytesBit) == 0)
    settings.retention_bytes = defaults_of(settings.storage).retention_bytes;
  return {};
}

/// Reads a value as Kafka does: without the spaces around it, and a truth value in capitals, too.
std::string plain_value(SettingType type, std::string_view value) {
  std::string plain(comma_list::without_blanks(value));
  if (type != SettingType::boolean) return plain;
  std::ranges::transform(plain, plain.begin(), lower_case);
  return plain;
}

Result<const Setting*> find_setting(std::string_view name) {
  for (const Setting& setting : kSettings)
    if (setting.name == name) return &setting;
  std::string known;
  for (const Setting& setting : kSettings) known += (known.empty() ? "" : ", ") + std::string(setting.name);
  return fail(Errc::config, fmt::format("there is no topic setting '{}': known are {}", name.substr(0, 100), known));
}

Result<std::int64_t> compaction_value(const TopicSettings& settings, std::string_view name) {
  return parse_compaction(name, value_of(**find_setting(name), settings));
}

/// Older releases have stored the texts unchecked. The default applies in place of a bad one.
CompactionSettings compaction_of(const TopicSettings& settings) {
  const CompactionSettings usual;
  if (!settings.compacts()) return usual;
  // People ask for tiny segments to get compaction soon. A short time stands in for a size that can't be applied.
  constexpr std::int64_t kTinySegmentMs = 5'000;
  const bool tiny = compaction_value(settings, "segment.bytes").value_or(kNoMost) < kSegment.least;
  return {compaction_value(settings, kDeleteRetention).value_or(usual.delete_retention_ms),
          compaction_value(settings, kMinLag).value_or(usual.min_lag_ms),
          compaction_value(settings, kMaxLag).value_or(usual.max_lag_ms),
          std::min(compaction_value(settings, "segment.ms").value_or(usual.roll_ms), tiny ? kTinySegmentMs : kNoMost),
          static_cast<std::uint32_t>(compaction_value(settings, kDirtyRatio).value_or(usual.dirty_ppm))};
}

Result<void> make_change(TopicSettings& settings, const TopicSettingChange& change) {
  using Operation = TopicSettingChange::Operation;
  if (change.operation == Operation::remove) return set_topic_setting(settings, change.name, std::nullopt);
  const auto setting = find_setting(change.name);
  if (!setting) return fail(setting.error());
  if (!change.value)
    return fail(Errc::config, fmt::format("{} has no value; deleting it brings its default back", change.name));
  if (change.operation == Operation::set) return set_topic_setting(settings, change.name, *change.value);
  const bool append = change.operation == Operation::append;
  if ((*setting)->type != SettingType::list)
    return fail(Errc::config, fmt::format("{} is no list: nothing can be {} it", change.name,
                                          append ? "appended to" : "subtracted from"));
  return set_topic_setting(settings, change.name,
                           comma_list::changed(value_of(**setting, settings), *change.value, append));
}

}  // namespace

Result<void> set_topic_setting(TopicSettings& settings, std::string_view name, std::optional<std::string_view> value) {
  const auto setting = find_setting(name);
  if (!setting) return fail(setting.error());
  const Setting& found = **setting;
  if (!value) {
    restore_default(found, settings);
  } else if (found.bit == kRetentionBytesBit && same_word(plain_value(found.type, *value), kShareValue)) {
    restore_default(found, settings);
    settings.given |= kTelemetryBit;
  } else {
    if (auto set = found.set(settings, name, plain_value(found.type, *value)); !set) return set;
    settings.given |= found.bit;
  }
  settings.compaction = compaction_of(settings);
  return {};
}

TopicSettings with_defaults(TopicSettings settings, const TopicDefaults& defaults) {
  const TopicDefaults before = std::exchange(settings.inherited, defaults);
  if (settings.storage == TopicStorage::memory) {
    settings.inherited.erase("retention.bytes");
    settings.inherited.erase("cleanup.policy");
  }
  if ((settings.given & kTelemetryBit) != 0) {
    settings.inherited.erase("retention.bytes");
    settings.inherited.erase("segment.bytes");
  }
  if (settings.inherited == before) return settings;
  for (const Setting& setting : kSettings)
    if ((before.contains(setting.name) || settings.inherited.contains(setting.name)) && !is_given(setting, settings))
      restore_default(setting, settings);
  settings.compaction = compaction_of(settings);
  return settings;
}

void set_share(TopicSettings& settings, std::uint64_t retention_bytes) {
  if ((settings.given & kRetentionBytesBit) == 0)
    settings.retention_bytes = settings.has_share() ? static_cast<std::int64_t>(retention_bytes) : -1;
  // Retention deletes whole segments, so one that fills the share would take all records with it.
  if (settings.has_share() && retention_bytes != 0 && settings.segment_bytes > retention_bytes / 4)
    settings.given &= ~kSegmentBytesBit;
  // The segments follow an own size, too. Those of a small share would be too many for it.
  if ((settings.given & kSegmentBytesBit) == 0)
    settings.segment_bytes =
        std::clamp(static_cast<std::uint64_t>(settings.retention_bytes) / 8,
                   settings.has_share() ? kMinRawSegmentBytes : kMinSegmentBytes, TopicSettings().segment_bytes);
}

Result<TopicSettings> change_topic_settings(const TopicSettings& from, std::span<const TopicSettingChange> changes,
                                            bool replace) {
  TopicSettings settings = from;
  if (replace) {
    settings = with_defaults(defaults_of(from.storage), from.inherited);
    settings.given = from.given & (kStorageBit | kTelemetryBit);
  }
  for (const TopicSettingChange& change : changes)
    if (auto made = make_change(settings, change); !made) return fail(made.error());
  if (settings.storage != from.storage)
    return fail(Errc::config,
                fmt::format("storage can't be changed from '{}' to '{}': it is fixed when a topic is made; "
                            "make another topic and move its producers and consumers",
                            storage_name(from), storage_name(settings)));
  if (auto sound = check_compaction(settings); !sound) return fail(sound.error());
  return settings;
}

Result<void> check_compaction(const TopicSettings& settings) {
  if (!settings.compacts()) return {};
  if (settings.storage == TopicStorage::memory)
    return refused("cleanup.policy", get_cleanup_policy(settings), "only 'delete' for a memory topic");
  for (const std::string_view name : {kDeleteRetention, kMinLag, kMaxLag, kDirtyRatio})
    if (auto value = compaction_value(settings, name); !value) return fail(value.error());
  if (settings.compaction.min_lag_ms > settings.compaction.max_lag_ms)
    return refused(kMaxLag, std::to_string(settings.compaction.max_lag_ms),
                   fmt::format("at least {}, which is {}", kMinLag, settings.compaction.min_lag_ms));
  return {};
}

Result<void> check_topic_settings(const TopicSettings& settings) {
  struct Value {
    std::string_view name;
    std::int64_t value;
    const Range& range;
  };
  const Value values[] = {
      {"retention.ms", settings.retention_ms, kRetention},
      {"retention.bytes", settings.retention_bytes, kRetention},
      {"segment.bytes", static_cast<std::int64_t>(settings.segment_bytes), kRawSegment},
      {"segment.ms", settings.segment_ms, kRawSegmentTime},
      {"max.message.bytes", settings.max_message_bytes, kMessage},
      {"message.timestamp.before.max.ms", settings.timestamp_before_ms, kTimestampDistance},
      {"message.timestamp.after.max.ms", settings.timestamp_after_ms, kTimestampDistance},
  };
  for (const auto& [name, value, range] : values)
    if (!range.contains(value)) return refused(name, fmt::format("{}", value), range_text(range));
  return {};
}

std::vector<TopicSettingText> describe_topic_settings(const TopicSettings& settings) {
  std::vector<TopicSettingText> all;
  all.reserve(kSettings.size());
  const TopicSettings defaults = defaults_of(settings.storage);
  const TopicSettings of_no_topic;
  for (const Setting& setting : kSettings) {
    TopicSettingText& text = all.emplace_back();
    text.name = setting.name;
    text.value = value_of(setting, settings);
    text.default_value = value_of(setting, setting.set == set_storage ? of_no_topic : defaults);
    if (const std::string* const inherited = inherited_value(setting, settings))
      text.built_in = std::exchange(text.default_value, *inherited);
    if (settings.has_share() && (setting.bit & (kRetentionBytesBit | kSegmentBytesBit) & ~settings.given) != 0)
      text.default_value = text.value;
    text.is_default = !is_given(setting, settings) && text.value == text.default_value;
    text.type = setting.type;
    text.help = setting.help;
  }
  return all;
}

}  // namespace sluice::broker
