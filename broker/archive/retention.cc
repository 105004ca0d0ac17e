#include "broker/archive/retention.h"

#include <cstdlib>

namespace sluice::broker::archive {
namespace {

/// Keeps the first exact point of the last `count` periods, or else their first mixed one.
void keep_one_of_each(std::span<const ManifestName> all, Millis period, std::size_t count, std::vector<bool>& keeps) {
  std::vector<std::size_t> chosen;
  for (std::size_t nth = 0; nth < all.size(); ++nth) {
    if (all[nth].kind == PointKind::none) continue;
    if (chosen.empty() || all[chosen.back()].time_ms / period.count() != all[nth].time_ms / period.count())
      chosen.push_back(nth);
    else if (all[nth].kind > all[chosen.back()].kind)
      chosen.back() = nth;
  }
  for (const std::size_t nth : std::span(chosen).last(std::min(count, chosen.size()))) keeps[nth] = true;
}

}  // namespace

Retention decide_retention(std::span<const ManifestName> all, const ArchiveOptions& options) {
  Retention result;
  for (std::size_t nth = 0; nth + options.young_manifests < all.size(); ++nth)
    if (Millis(std::abs(all.back().time_ms - all[nth].time_ms)) >= options.hour) result.old_round = all[nth].round;

  std::vector<bool> keeps(all.size());
  keep_one_of_each(all, options.hour, 24, keeps);
  keep_one_of_each(all, options.day(), options.keep_days, keeps);
  PointKind best_later = PointKind::none;
  for (std::size_t nth = all.size(); nth-- > 0;) {
    if (all[nth].round > result.old_round || all[nth].kind > best_later) keeps[nth] = true;
    best_later = std::max(best_later, all[nth].kind);
  }
  for (std::size_t nth = 0; nth < all.size(); ++nth) (keeps[nth] ? result.kept : result.dropped).push_back(all[nth]);
  return result;
}

}  // namespace sluice::broker::archive
