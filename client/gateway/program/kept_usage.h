// Keeps the usage of a gateway that stops while its broker is away. The next gateway with that cache publishes it.
//
// A file `usage-*` has a line for each record: the key, a tab, and the value. The values are totals, so two gateways may
// publish the same file. Both functions block on the disk, so call them while no request waits. Owner: Process.
#pragma once

#include <string>

#include "client/gateway/gateway.h"

namespace sluice::gateway {

/// It logs whether the records are kept or lost.
void keep_usage(const std::string& directory, const UsageRecords& records);
/// A file is removed when the broker has all its records.
void publish_kept_usage(const std::string& directory, const Client& client, const std::string& topic);

}  // namespace sluice::gateway
