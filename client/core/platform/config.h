// See sluice/config.h.
#pragma once

#include <sluice/config.h>

#include "client/core/core.h"

namespace sluice {

Pending<Config> start_config(const std::shared_ptr<Core>& core, std::string service, ConfigOptions options,
                             std::chrono::milliseconds timeout);

}  // namespace sluice
