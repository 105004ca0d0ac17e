#include "broker/core/archive/archive_status.h"

#include "broker/core/archive/archive_row.pb.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {

ArchiveStatus archive_status_of(std::string_view row, const ArchiveOptions& options, WallTime now) {
  pb::ArchiveRow stored;
  if (!stored.ParseFromString(row)) stored.Clear();
  const auto age_of = [now](std::int64_t time_ms) { return std::max<std::int64_t>(now.count() - time_ms, 0); };
  const auto point_of = [&](const pb::ArchiveRow::Point& one) {
    return ArchiveStatus::Point{one.id(), one.round(), one.time_ms(), age_of(one.time_ms()), one.size_bytes()};
  };
  ArchiveStatus status{.url = to_utf8(options.url),
                       .series = stored.series(),
                       .every = options.every,
                       .obstacle = to_utf8(stored.obstacle()),
                       .keeps_failing = stored.failures() >= kMostArchiveFailures,
                       .wanted_round = stored.wanted_round(),
                       .most_chunks = stored.most_chunks(),
                       .broken_count = stored.broken_count(),
                       .damage = to_utf8(stored.damage()),
                       .sweep_obstacle = to_utf8(stored.sweep_obstacle()),
                       .began_unrestored = stored.began_unrestored()};
  if (stored.has_exact()) status.exact = point_of(stored.exact());
  if (stored.has_mixed()) status.mixed = point_of(stored.mixed());
  if (stored.since_ms() != 0)
    status.unprotected = Millis(status.exact ? status.exact->age_ms : age_of(stored.since_ms()));
  for (const std::string& one : stored.other_series()) status.other_series.push_back(one);
  for (const std::string& one : stored.broken_points()) status.broken_points.push_back(one);
  return status;
}

}  // namespace sluice::broker
