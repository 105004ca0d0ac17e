// Renders a snapshot as Prometheus' text. It renders one family at a time, so that no step takes long and
// no long text is whole in memory. Stateless.
#pragma once

#include <vector>

#include "broker/http/metric_families.h"
#include "protocol/base/bytes.h"

namespace sluice::broker {

/// Returns the text of family number `nth`, in pieces of at most kTextPiece bytes.
std::vector<SharedBytes> render_family(std::size_t nth, const NodeSnapshot& node, const ProcessStats& process);

inline constexpr std::size_t kTextPiece = 32U << 10;

/// Renders lines of one family. Its HELP and TYPE lines come only with the first ones.
std::vector<SharedBytes> render_partitions(PartitionFigure figure, const std::vector<PartitionValue>& values,
                                           bool first);

}  // namespace sluice::broker
