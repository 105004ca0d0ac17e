// `sluiced recover`: it locks the data directory, says what may be lost, asks, and runs a Recovery on the real disk.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/app/settings/settings.h"
#include "protocol/base/error.h"

namespace sluice::broker {

struct RecoverFlags {
  bool confirmed = false;           ///< it does not ask
  std::vector<std::string> from;    ///< DIR[,JOURNAL_DIR] of other members
  std::vector<std::uint32_t> lost;  ///< Raft groups
};

/// Errors: config, in_use, invalid_argument (not confirmed), and those of Recovery.
Result<void> recover_directory(const Settings& settings, const RecoverFlags& flags);

}  // namespace sluice::broker
