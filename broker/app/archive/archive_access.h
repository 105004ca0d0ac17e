// Opens the archive that the settings name. This makes no request, so a node also starts while its archive is down.
#pragma once

#include <memory>
#include <string>

#include "broker/app/settings/settings.h"
#include "storage/objects/object_store.h"

namespace sluice::broker {

namespace pb {
class ArchiveManifest;
}

struct ArchiveAccess {
  std::shared_ptr<storage::ObjectStore> store;
  std::string secret;
};

/// Errors: config; no message has the secret.
Result<ArchiveAccess> open_archive(const Settings& settings);
/// Whether the archive is a folder on the disk of the data directory. It may block on a network file system.
bool is_archive_beside_data(const Settings& settings);

/// These two carry `auth.key` and the CA between a data directory and a manifest. They block.
Result<void> read_keys(const std::string& data_directory, pb::ArchiveManifest& into);
Result<void> write_keys(const std::string& data_directory, const pb::ArchiveManifest& from);

}  // namespace sluice::broker
