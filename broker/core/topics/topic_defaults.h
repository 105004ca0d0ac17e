// The cluster's defaults for the settings of topics. Each one is a row `default/NAME` of `_cluster`, with its value as
// text. The controller copies them into the row of each topic (TopicSettings::inherited). So partitions know only their
// topic's settings. Pure.
#pragma once

#include <array>
#include <span>
#include <string_view>
#include <vector>

#include "broker/core/topics/topic_settings.h"

namespace sluice::broker {

inline constexpr std::string_view kDefaultKeys = "default/";

/// A setting whose default can change, with Kafka's name for that default.
struct DefaultName {
  std::string_view kafka, topic;
};
inline constexpr std::array kDefaultNames{
    DefaultName{"compression.type", "compression.type"},
    DefaultName{"log.cleaner.delete.retention.ms", "delete.retention.ms"},
    DefaultName{"log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms"},
    DefaultName{"log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio"},
    DefaultName{"log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms"},
    DefaultName{"log.cleanup.policy", "cleanup.policy"},
    DefaultName{"log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms"},
    DefaultName{"log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms"},
    DefaultName{"log.message.timestamp.type", "message.timestamp.type"},
    DefaultName{"log.retention.bytes", "retention.bytes"},
    DefaultName{"log.retention.ms", "retention.ms"},
    DefaultName{"log.roll.ms", "segment.ms"},
    DefaultName{"log.segment.bytes", "segment.bytes"},
    DefaultName{"message.max.bytes", "max.message.bytes"},
    DefaultName{"min.insync.replicas", "min.insync.replicas"},
};

/// Takes either name. nullptr: there is no such default.
const DefaultName* find_default(std::string_view name);

/// Returns `from` with all changes. With `replace`, the defaults that are not named go back to the built-in ones.
/// Errors: config, as change_topic_settings().
Result<TopicDefaults> change_topic_defaults(const TopicDefaults& from, std::span<const TopicSettingChange> changes,
                                            bool replace);

/// The settings of kDefaultNames, as a new topic would have them.
std::vector<TopicSettingText> describe_topic_defaults(const TopicDefaults& defaults);

}  // namespace sluice::broker
