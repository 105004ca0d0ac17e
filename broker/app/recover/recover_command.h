// `sluiced recover`: it locks the data directory, says what may be lost, asks, and runs a Recovery on the real disk.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/app/settings/settings.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::broker {

class Recovery;
struct NodeIdentity;
struct RecoverySources;

struct RecoverFlags {
  bool confirmed = false;           ///< it does not ask
  std::vector<std::string> from;    ///< DIR[,JOURNAL_DIR] of other members
  std::vector<std::uint32_t> lost;  ///< Raft groups
  // The rest is for the archive.
  bool archive = false, list = false, verify = false, drill = false;
  std::string at = {};
  std::vector<std::string> topics = {};
  std::uint32_t nodes = 1;
};

/// Errors: config, in_use, invalid_argument (not confirmed), and those of Recovery.
Result<void> recover_directory(const Settings& settings, const RecoverFlags& flags);

// ---- The steps that a restore shares ----

/// The broker could not read the files that another user makes. `path` is in `directory`, and may be missing. Errors: config.
Result<void> check_owner(const std::string& path, const std::string& directory);
/// Errors: invalid_argument (the answer is no, or there is no terminal).
Result<void> ask_operator(std::string_view question);
/// Runs a Recovery in a locked directory, and prints what it has mended. `agree` may be empty.
Result<void> run_recovery(const Settings& settings, const NodeIdentity& found, RecoverySources sources,
                          const std::function<Result<void>(const Recovery&, WallTime newest)>& agree);

}  // namespace sluice::broker
