// The topics, queues and keys in which Sluice keeps its own features: buckets, telemetry, gateways and `sluice apply`.
// The console hides them at first. Only the name counts. Pure.
#pragma once

#include <string_view>

namespace sluice::broker {

bool is_system_topic(std::string_view name);
bool is_system_queue(std::string_view name);
bool is_system_key(std::string_view key);

}  // namespace sluice::broker
