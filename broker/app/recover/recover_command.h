// `sluiced recover`: it locks the data directory, says what may be lost, asks, and runs a Recovery on the real disk.
#pragma once

#include "broker/app/settings/settings.h"
#include "protocol/base/error.h"

namespace sluice::broker {

/// With `confirmed` it does not ask. Errors: config, in_use, invalid_argument (not confirmed), and those of Recovery.
Result<void> recover_directory(const Settings& settings, bool confirmed);

}  // namespace sluice::broker
