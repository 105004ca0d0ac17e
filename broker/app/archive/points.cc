#include "broker/app/archive/points.h"

#include <fmt/format.h>

#include "broker/core/cluster/levels.h"
#include "broker/core/console/phrases.h"
#include "protocol/base/size_text.h"
#include "protocol/platform/moment.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kListAdvice = "`sluiced recover --archive --list` shows the points";

tl::unexpected<Error> wrong_archive_key(const std::string& series) {
  return fail(Errc::corrupt, fmt::format("archive.key_file does not have the key of the series {}; give the file with "
                                         "which the cluster wrote it",
                                         series));
}

const archive::ManifestName* newest_point(const ListedSeries& series, archive::PointKind kind, std::int64_t until_ms) {
  for (auto point = series.points.rbegin(); point != series.points.rend(); ++point)
    if (point->kind == kind && point->time_ms <= until_ms) return &*point;
  return nullptr;
}

tl::unexpected<Error> several_series(archive::Site& site, const std::vector<ListedSeries>& all, std::int64_t until_ms) {
  std::string text = fmt::format(
      "the archive has {} series, so --at needs one of their points. A cluster that came back with "
      "empty disks has the newest one.{}\n",
      all.size(), until_ms == INT64_MAX ? "" : " These have an exact point up to that time:");
  for (const ListedSeries& series : all)
    if (const auto* const point = newest_point(series, archive::PointKind::exact, until_ms)) {
      const auto manifest = archive::read_manifest(site, *point);
      text += fmt::format("  {}  {}  {}\n", point->id(), moment_text(point->time_ms),
                          manifest ? size_text(archive::restored_bytes(*manifest)) : "can't be read with this key");
    }
  return fail(Errc::invalid_argument, text.append(kListAdvice));
}

Result<ChosenPoint> open_point(archive::Site& site, const ListedSeries& series, const archive::ManifestName& name) {
  auto manifest = archive::read_manifest(site, name);
  if (!manifest && !archive::is_loss(manifest.error())) return fail(manifest.error());
  if (!manifest && !series.marker) return wrong_archive_key(series.name);
  if (!manifest)
    return fail(Errc::corrupt,
                fmt::format("{}; name another point with --at. {}", manifest.error().message, kListAdvice));
  if (manifest->level() > kLevel)
    return fail(Errc::unsupported,
                fmt::format("the point {} is of a later release; restore it with that one", name.id()));
  return ChosenPoint{name, *std::move(manifest)};
}

}  // namespace

Result<std::vector<ListedSeries>> list_points(archive::Site& site) {
  const auto names = archive::list_series(site);
  if (!names) return fail(names.error());
  std::vector<ListedSeries> all;
  for (const std::string& name : *names) {
    auto points = archive::list_manifests(site, name);
    if (!points) return fail(points.error());
    std::erase_if(*points, [](const auto& point) { return point.kind == archive::PointKind::none; });
    if (points->empty()) continue;
    const auto marker = archive::read_marker(site, name);
    if (!marker && !archive::is_loss(marker.error())) return fail(marker.error());
    all.push_back({name, marker ? std::optional(*marker) : std::nullopt, *std::move(points)});
  }
  if (all.empty()) return fail(Errc::not_found, "the archive has no point; give archive.url as the cluster had it");
  std::ranges::sort(all, {}, [](const ListedSeries& one) { return one.points.back().time_ms; });
  return all;
}

const ListedSeries* series_of_cluster(const std::vector<ListedSeries>& all, const std::string& cluster_id) {
  for (auto series = all.rbegin(); series != all.rend(); ++series)
    if (series->marker && series->marker->cluster_id() == cluster_id) return &*series;
  return nullptr;
}

Result<std::string> points_text(archive::Site& site, const std::vector<ListedSeries>& all) {
  std::string text;
  bool knows_key = false;
  for (const ListedSeries& series : all) {
    text += fmt::format(
        "{}Series {}, {}\n{:<26} {:<29} {:<6} {:>5}  SIZE\n", text.empty() ? "" : "\n", series.name,
        series.marker ? "of cluster " + series.marker->cluster_id() : "with another key or without its marker", "POINT",
        "TIME", "KIND", "NODES");
    for (const archive::ManifestName& point : series.points) {
      const auto manifest = archive::read_manifest(site, point);
      if (!manifest && !archive::is_loss(manifest.error())) return fail(manifest.error());
      knows_key |= manifest || series.marker;
      text += fmt::format("{:<26} {:<29} {:<6} {:>5}  {}\n", point.id(), moment_text(point.time_ms),
                          word_of(point.kind), manifest ? std::to_string(manifest->nodes()) : "-",
                          manifest ? size_text(archive::restored_bytes(*manifest)) : "unreadable");
    }
  }
  if (!knows_key) return wrong_archive_key(all.back().name);
  return text;
}

Result<ChosenPoint> choose_point(archive::Site& site, const std::vector<ListedSeries>& all, std::string_view at,
                                 WallTime now) {
  for (const ListedSeries& series : all)
    for (const archive::ManifestName& point : series.points)
      if (point.id() == at) return open_point(site, series, point);
  const auto named = std::ranges::find(all, at, &ListedSeries::name);
  const auto until_ms = at.empty() || named != all.end() ? INT64_MAX : parse_moment_ms(at, now.count());
  if (!until_ms)
    return fail(Errc::invalid_argument,
                fmt::format("--at: {:?} is no point of the archive, and no time such as 2026-11-24T12:00 or -1h; {}",
                            at, kListAdvice));
  if (named == all.end() && all.size() > 1) return several_series(site, all, *until_ms);

  const ListedSeries& series = named == all.end() ? all.front() : *named;
  const auto* const exact = newest_point(series, archive::PointKind::exact, *until_ms);
  const auto* const mixed = newest_point(series, archive::PointKind::mixed, *until_ms);
  if (exact == nullptr)
    return fail(Errc::invalid_argument,
                mixed != nullptr
                    ? fmt::format("the archive has no such exact point; `--at {}` takes a mixed one", mixed->id())
                    : fmt::format("the archive's oldest point is of {}; {}", moment_text(series.points.front().time_ms),
                                  kListAdvice));
  auto chosen = open_point(site, series, *exact);
  if (chosen && mixed != nullptr && mixed->round > exact->round)
    if (const auto newer = archive::read_manifest(site, *mixed))
      chosen->note =
          fmt::format("The mixed point {} of {} is newer, and its oldest part is {} old. --at takes it.", mixed->id(),
                      moment_text(mixed->time_ms), phrase::duration(now.count() - archive::oldest_part_ms(*newer)));
  return chosen;
}

}  // namespace sluice::broker
