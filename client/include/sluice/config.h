// The configuration of a service. The broker keeps it, and the library follows its changes.
//
//   auto config = client.config("orders").get();
//   config->follow("db.pool", [](const sluice::ConfigChange& change) { resize(change.after); });
//   auto pool = config->get<int>("db.pool", 16);
//
// A setting can have a value in four layers. The later one wins:
//
//   config/application/NAME           all services
//   config/application,PROFILE/NAME   all services with a profile
//   config/SERVICE/NAME               one service
//   config/SERVICE,PROFILE/NAME       one service with a profile
//
// These are the keys that clients of Consul and Spring see. A `/` in NAME is read as `.`. Admin writes keys.
#pragma once

#include <sluice/client.h>
#include <sluice/config_types.h>

namespace sluice {
using sluice_config::Config, sluice_config::ConfigChange, sluice_config::ConfigEntry, sluice_config::ConfigKeys,
    sluice_config::ConfigOptions, sluice_config::ConfigWrite, sluice_config::ConfigWriteOptions,
    sluice_config::KeyChanges, sluice_config::KeyFollower, sluice_config::config_layer;
}
