#include "broker/app/archive/archived_groups.h"

#include <fmt/format.h>

#include "broker/app/archive/archive_threads.h"
#include "broker/app/archive/points.h"
#include "broker/archive/group_fill.h"

namespace sluice::broker {
namespace {

Result<Checkpoint> fetch_whole_group(archive::Site& site, const ChosenPoint& point, RaftGroupId group,
                                     const std::string& directory) {
  const pb::PartSummary& part = point.manifest.groups()[static_cast<int>(group.value)].finished();
  const auto opened =
      archive::GroupFill::open(site, {point.name.series, group}, archive::object_of(part.object()), directory);
  if (!opened) return fail(opened.error());
  archive::GroupFill& fill = **opened;
  Result<void> done = site.disk.make_dirs(directory);
  for (std::size_t nth = 0; done && nth < fill.objects(); ++nth) {
    done = fill.fetch(site, nth);
    if (done && fill.is_lost(nth))
      return fail(Errc::corrupt,
                  fmt::format("group {0} is damaged in the point {1}. --accept-lost {0} lets it begin empty, and a "
                              "drill can save the rest",
                              group.value, point.name.id()));
  }
  for (std::size_t nth = 0; done && nth < fill.partitions(); ++nth) done = fill.seal(site, nth);
  return done.map([&] { return std::move(fill.checkpoint()); });
}

}  // namespace

Result<ArchivedGroups> find_archived_groups(const Settings& settings, const std::string& cluster_id) {
  const auto access = open_archive(settings);
  if (!access) return fail(access.error());
  ThreadSite own(*access);
  const auto all = list_points(own.site);
  if (!all) return fail(all.error());
  const ListedSeries* const series = series_of_cluster(*all, cluster_id);
  if (series == nullptr) return fail(Errc::not_found, "it has no point of this cluster that archive.key_file opens");
  const auto point = choose_point(own.site, *all, series->points.back().id(), {});
  if (!point) return fail(point.error());
  ArchivedGroups found;
  for (const auto& parts : point->manifest.groups()) found.times.emplace_back(parts.finished().time_ms());
  found.fetch = [access = *access, point = *point](RaftGroupId group, const std::string& directory) {
    ThreadSite fetcher(access);
    return fetch_whole_group(fetcher.site, point, group, directory);
  };
  return found;
}

}  // namespace sluice::broker
