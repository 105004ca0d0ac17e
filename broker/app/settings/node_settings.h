// A node's settings for Kafka's tools. Each setting has its own name, and those
// that Kafka knows have Kafka's name, too. The tools can only read them. Stateless.
#pragma once

#include <vector>

#include "broker/api/broker_api.h"
#include "broker/app/directory/data_directory.h"
#include "broker/app/settings/settings.h"

namespace sluice::broker {

std::vector<NodeSetting> describe_node_settings(const Settings& settings, const NodeIdentity& identity);

}  // namespace sluice::broker
