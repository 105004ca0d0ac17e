// The archive's status as text and JSON, for `sluice archive` and `sluice status`. Pure.
#pragma once

#include <sluice/cluster.h>

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace sluice::cli {

/// The age of the newest exact point, and the upload.
std::string archive_line(const ArchiveReport& archive);
std::string archive_table(const ArchiveReport& archive);
nlohmann::ordered_json archive_json(const ArchiveReport& archive);

}  // namespace sluice::cli
