#include "broker/core/console/archive_problems.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "broker/core/console/phrases.h"

namespace sluice::broker {

std::vector<Problem> problems_of_archive(const ArchiveStatus& archive, bool is_on_data_disk) {
  using enum Problem::Severity;
  std::vector<Problem> found;
  // An operator who has asked for a point in vain must not hear that all is well.
  if (archive.is_behind() || (archive.keeps_failing && (!archive.exact || archive.wanted_round > archive.exact->round)))
    found.push_back({"archive_behind", warning,
                     fmt::format("{}: {}",
                                 archive.exact ? fmt::format("the archive's newest exact point is {} old",
                                                             phrase::duration(archive.exact->age_ms))
                                               : "the archive has no exact point",
                                 archive.obstacle.empty() ? "the next round has not ended" : archive.obstacle),
                     "`sluice archive status` shows the upload; rounds go on by themselves when the cause is gone"});
  if (archive.broken_count > 0)
    found.push_back(
        {"archive_damaged", warning,
         fmt::format("{} can't be restored whole ({}{}): {}", phrase::count(archive.broken_count, "point"),
                     fmt::join(archive.broken_points, ", "),
                     archive.broken_count > archive.broken_points.size() ? " and older ones" : "", archive.damage),
         "later points get the lost data again; stop whatever deletes objects, such as a lifecycle rule. "
         "`sluice archive now --new` leaves the damaged series"});
  if (!archive.sweep_obstacle.empty() && archive.obstacle.empty())  // an outage is only one problem
    found.push_back({"archive_grows", warning, "the archive's old points are not deleted: " + archive.sweep_obstacle,
                     "remove the cause, or begin a new series with `sluice archive now --new`"});
  if (archive.began_unrestored && !archive.other_series.empty())
    found.push_back({"archive_not_restored", warning,
                     fmt::format("this cluster has begun without the data of the archive's series {}",
                                 fmt::join(archive.other_series, ", ")),
                     "if it has lost its disks, restore that series with `sluiced recover --archive --at SERIES`. "
                     "Otherwise `sluice archive now --new` ends this warning"});
  if (archive.most_chunks >= kMostArchivedChunks / 5 * 4)
    found.push_back({"archive_chunks_nearly_used_up", warning,
                     fmt::format("a Raft group has {} chunks in the archive, and {} are allowed", archive.most_chunks,
                                 kMostArchivedChunks),
                     "shorten the retention of large topics, or join small chunks with `sluice archive now --new`"});
  if (is_on_data_disk)
    found.push_back(
        {"archive_on_data_disk", notice,
         fmt::format("the archive {} is on the disk of the data, so both would be lost together", archive.url),
         "name a bucket in archive.url, or a folder of another machine"});
  return found;
}

}  // namespace sluice::broker
