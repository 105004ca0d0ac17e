// The open transactions of a topic, for the verbs that delete its records.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

using DeletedBelow = std::map<std::int32_t, std::int64_t>;  ///< by partition

/// Warns if the deletion takes records of open transactions, and returns whether it does. It names those that the caller may see.
bool warn_of_open_transactions(const Session& session, const Admin& admin, const std::string& topic,
                               const DeletedBelow& deleted);

}  // namespace sluice::cli
