// A compacted topic needs the formats of kLevelOfTransactions. Both functions run on the controller's shard.
#pragma once

#include <string_view>
#include <utility>

#include "broker/service/cluster/stored_formats.h"

namespace sluice::broker {

inline constexpr std::string_view kCompactedTopics = "compacted topics";

/// Errors: config, not_ready.
inline Result<void> check_level_for(const ServiceContext& context, const TopicSettings& settings) {
  return settings.compacts() ? check_formats(context, kTransactionFormats, Errc::config, kCompactedTopics)
                             : Result<void>();
}

/// Marks the data directory. The caller plans its change again afterwards, because others may have come first.
inline void allow_compaction(ServiceContext& context, UniqueFunction<void(Result<void>)> done) {
  allow_formats(context, kTransactionFormats, Errc::config, kCompactedTopics, std::move(done));
}

}  // namespace sluice::broker
