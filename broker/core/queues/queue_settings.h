// The settings of a queue as texts. Each has two spellings, such as `lease=30s` and `share.record.lock.duration.ms=30000`.
// Either name takes either form of the value. Kafka's other `share.*` settings are only stored.
//
// Invariant: rows store only the given settings, so the defaults change only with the cluster's level. Pure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "broker/core/queues/queue_view.h"
#include "broker/core/topics/topic_settings.h"

namespace sluice::broker {

inline constexpr std::string_view kKeepSetting = "keep", kPerKeySetting = "per_key";

/// Sets `from` and `rules` by `made_by` and `given`. Errors: config.
Result<void> derive_queue_rules(QueueDefinition& queue);
/// Sluice's defaults, as far as a queue that Kafka's clients have made has others.
GivenQueueSettings defaults_unlike_kafkas();

/// Returns the queue with all changes, made in order. With `replace`, settings that are not named go back to their defaults.
/// Errors: config, naming the setting and its allowed values.
Result<QueueDefinition> change_queue_settings(QueueDefinition queue, std::span<const TopicSettingChange> changes,
                                              bool replace);

/// All settings in one spelling. A name without a row has Kafka's defaults. `default_lease` is the node's.
std::vector<TopicSettingText> describe_queue_settings(const QueueView& view, std::string_view name, WorkerKind spelling,
                                                      Millis default_lease);

}  // namespace sluice::broker
