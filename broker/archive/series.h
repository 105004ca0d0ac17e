// The markers and manifests of a series, which is one cluster's history. The functions with a Site block.
#pragma once

#include <string>
#include <vector>

#include "broker/archive/archive.pb.h"
#include "broker/archive/site.h"

namespace sluice::broker::archive {

Result<std::vector<std::string>> list_series(Site& site);
/// Writes the marker of a new series, and returns its name.
Result<std::string> begin_series(Site& site, const std::string& cluster_id, std::int64_t now_ms);
/// Errors: not_found (another folder), corrupt (another key), those of the store.
Result<pb::ArchiveMarker> read_marker(Site& site, const std::string& series);
/// The same for a node that is about to write. Both of those errors become `config`, and say what to do.
Result<void> check_marker(Site& site, const std::string& series);

/// Returns them by their rounds.
Result<std::vector<ManifestName>> list_manifests(Site& site, const std::string& series);
Result<pb::ArchiveManifest> read_manifest(Site& site, const ManifestName& name);

/// The bytes that a restore of the point writes.
std::uint64_t restored_bytes(const pb::ArchiveManifest& manifest);
std::int64_t oldest_part_ms(const pb::ArchiveManifest& manifest);

}  // namespace sluice::broker::archive
