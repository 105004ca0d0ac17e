// The names of internal topics. No user's topic may have one.
#pragma once

#include <string_view>

namespace sluice {

/// The broker's own tables, those that it will have, and the topics that are internal to every Kafka client.
inline constexpr std::string_view kReservedTopics[] = {
    "_cluster", "_config", "_discovery", "_auth", "__consumer_offsets", "__transaction_state", "__cluster_metadata"};

}  // namespace sluice
