// Each kind of reader gets its own form of the batches that a log has read. Pure.
//
//                    fillers    markers       aborted batches
//   Kafka's Fetch    dropped    kept          kept, and listed
//   subscription     kept       as fillers    as fillers, unless it is uncommitted
//   the node itself  dropped    dropped       kept, and labelled
//
// The log has checked the batches' headers.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "protocol/base/marker.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// `aborted` ascends by first offset.
bool is_aborted(const BatchHeader& header, std::span<const AbortedTransaction> aborted);

/// Replaces markers and aborted batches by fillers, which begin at `from` at the earliest. Neighbours share a filler.
void hide_behind_fillers(std::vector<SharedBytes>& batches, Offset from, std::span<const AbortedTransaction> aborted);

/// Drops fillers, on which several of Kafka's clients fail. If only a thinned batch remains whose records all lie before
/// `from`, that goes too, because old clients would ask for it for ever. Returns the number of dropped bytes.
std::size_t drop_fillers(std::vector<SharedBytes>& batches, Offset from);

/// The offset behind the last batch, or `from` if there is none.
Offset offset_behind(const std::vector<SharedBytes>& batches, Offset from);

}  // namespace sluice::broker
