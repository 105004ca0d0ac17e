// Gives up the jobs at places of a spool that have no records any more, after damage or a restore without some objects.
// Thread safety: the shard of the queue's leader.
#pragma once

#include "broker/service/spool/spool_site.h"

namespace sluice::broker {

/// Counts them as lost. The caller commits the changes.
void give_up_places(SpoolSite& site, const OffsetRange& lost);
void count_damaged(SpoolSite& site, std::uint64_t jobs, Offset last);

}  // namespace sluice::broker
