// Decides whether a replica of this shard may give figures, and reads them. Thread safety: the shard's thread.
#pragma once

#include <span>
#include <vector>

#include "broker/service/records/log_figures.h"

namespace sluice::broker {

/// False for a replica that is empty, takes a copy or has left its group.
bool has_own_figures(const ServiceContext& context, const Replica& replica);

/// The groups of `logs` belong to this shard. With `only_led`, a follower gives an error.
std::vector<LogFigures> read_own_figures(const ServiceContext& context, std::span<const WantedLog> logs,
                                         const LogFigureOptions& options, bool only_led);

}  // namespace sluice::broker
