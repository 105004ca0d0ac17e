// Chooses the *cut* of a backup: the positions of its groups, and the offsets at which its partitions end.
//
// The positions come first, and the ends wait for the transactions that are open then. So the output of all committed
// positions is in the backup. The leaders answer at different moments, so the cut has only whole transactions if no partition
// with transactions moves meanwhile. It is tried again for a short time, and the backup warns if that never holds.
// Owner: `sluice backup`.
#pragma once

#include <set>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/crew.h"
#include "client/cli/base/ranges.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

struct BackupCut {
  /// The offsets from the oldest open transaction to the end, by topic. Other partitions have no entry.
  std::map<std::string, Ranges> held;
  /// The ends of the topics that may have transactions.
  std::map<std::string, std::vector<std::int64_t>> ends;
  std::set<std::string> moving;  ///< the topics that did not stand still
};

/// Enters the positions, starts and ends. It leaves out the topics that are not served.
Outcome ask_cut(const Session& session, const Admin& admin, const Interrupt& interrupt, Backup& backup, BackupCut& cut);
/// Enters what the cut has left out, once the records are copied.
void store_cut(BackupCut cut, Backup& backup);
/// Removes topics that can't be read, with the other topics of their buckets. It is a problem if no topic is left.
Outcome leave_out_topics(const std::map<std::string, std::string>& reasons, Backup& backup);

}  // namespace sluice::cli
