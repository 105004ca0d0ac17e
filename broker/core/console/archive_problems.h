// The problems of the archive. Each node finds them in the archive's row. Pure.
#pragma once

#include <vector>

#include "broker/core/archive/archive_status.h"
#include "broker/core/console/problem.h"

namespace sluice::broker {

std::vector<Problem> problems_of_archive(const ArchiveStatus& archive, bool is_on_data_disk);

}  // namespace sluice::broker
