// `sluiced recover --archive`: it lists, verifies or restores a point, with real threads and the real disk.
#pragma once

#include "broker/app/recover/recover_command.h"

namespace sluice::broker {

/// Errors: config, in_use, and those of Restore and Recovery.
Result<void> recover_from_archive(Settings settings, const RecoverFlags& flags);

}  // namespace sluice::broker
