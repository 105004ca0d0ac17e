// Lists the points of all series in an archive, and chooses the one that an operator means. The functions with a Site block.
#pragma once

#include "broker/archive/series.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

struct ListedSeries {
  std::string name;
  std::optional<pb::ArchiveMarker> marker;    ///< nullopt: it has another key, or its marker is lost
  std::vector<archive::ManifestName> points;  ///< oldest first; not empty
};

/// Returns the series by the times of their newest points. Errors: not_found (there is none), those of the store.
Result<std::vector<ListedSeries>> list_points(archive::Site& site);
/// Returns the cluster's newest series, or nullptr.
const ListedSeries* series_of_cluster(const std::vector<ListedSeries>& all, const std::string& cluster_id);
/// The table of `sluiced recover --archive --list`.
Result<std::string> points_text(archive::Site& site, const std::vector<ListedSeries>& all);

struct ChosenPoint {
  archive::ManifestName name;
  pb::ArchiveManifest manifest = {};
  std::string note = {};  ///< about a newer mixed point
};

/// `at` is a point, a series, a time, or empty for the newest exact point. Errors: invalid_argument, corrupt, unsupported,
/// those of the store. All say what to do.
Result<ChosenPoint> choose_point(archive::Site& site, const std::vector<ListedSeries>& all, std::string_view at,
                                 WallTime now);

}  // namespace sluice::broker
