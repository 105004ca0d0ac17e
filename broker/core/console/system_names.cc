#include "broker/core/console/system_names.h"

#include "broker/core/topics/telemetry_share.h"
#include "protocol/gateway/names.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/owner_lists.h"

namespace sluice::broker {
namespace {

bool begins_with_gateway_set(std::string_view name, char separator) {
  const std::size_t end = name.find(separator);
  return name.starts_with(gateway::kDefaultName) && end != std::string_view::npos &&
         gateway::check_set_name(name.substr(0, end));
}

}  // namespace

bool is_system_topic(std::string_view name) {
  return is_telemetry_topic(name) || bucket_of_topic(name) || begins_with_gateway_set(name, '.');
}

bool is_system_queue(std::string_view name) { return begins_with_gateway_set(name, '.'); }

bool is_system_key(std::string_view key) { return key.starts_with(kApplyKeys) || begins_with_gateway_set(key, '/'); }

}  // namespace sluice::broker
