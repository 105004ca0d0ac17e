// Where the journals are, and which node owns them. With `journal_dir` they are apart from the data
// directory, so the two could be mixed up. The file `journal.owner` there names the cluster and the node
// that own the journals. A directory that an older version made has no such file; it gets one after the
// first start that found the right journals. Owner: Node, which holds the directory's lock meanwhile.
#pragma once

#include <string>

#include "broker/app/directory/data_directory.h"
#include "broker/app/settings/settings.h"
#include "storage/io/disk.h"

namespace sluice::broker {

/// The directory of one shard's journal.
std::string journal_directory(const Settings& settings, ShardId shard);
/// Checks that the settings ask for the data directory's number of shards, or for none. Errors: config.
Result<void> check_shards(const Settings& settings, const NodeIdentity& identity);
/// The message for a missing directory of journals.
std::string missing_journals(const std::string& directory);

/// Checks a data directory that is not finished. It has no journal yet, so a journal
/// that exists belongs to another data directory, or to a lost one. Errors: corrupt.
Result<void> check_no_journals(storage::Disk& disk, const Settings& settings);

/// Checks a finished data directory. Errors: not_found (there are no journals;
/// their disk may not be mounted), corrupt (`journal.owner` names another node).
Result<void> check_journal_owner(storage::Disk& disk, const Settings& settings, const NodeIdentity& identity);

/// Writes `journal.owner` durably, unless it names this node
/// already. Does nothing if the journals are in the data directory.
Result<void> write_journal_owner(storage::Disk& disk, const Settings& settings, const NodeIdentity& identity);

}  // namespace sluice::broker
