#include "broker/service/archive/sweeper.h"

#include "broker/service/archive/archive_rows.h"
#include "protocol/base/log.h"

namespace sluice::broker {

void Sweeper::begin_if_due(const archive::ManifestName& last) {
  if (sweep_ || context_.clock.steady() < due_) return;
  due_ = context_.clock.steady() + context_.options.archive.hour;
  sweep_ = std::make_shared<archive::Sweep>(last, context_.options.archive);
  series_ = last.series;
  failures_ = 0;
  step();
}

void Sweeper::stop() {
  life_.renew();
  sweep_.reset();
}

void Sweeper::step() {
  workers_.run(
      archive::Workers::Lane::control, [sweep = sweep_](archive::Site& site) { return sweep->step(site); },
      life_.guard([this](const Result<bool>& more) {
        failures_ = more ? 0 : failures_ + 1;
        if (more) return *more ? step() : end("");
        if (more.error().code == Errc::conflict) {  // the next round looks into that
          make_due();
          return stop();
        }
        if (failures_ == kMostArchiveFailures) return end(more.error().message);
        context_.clock.call_after(Millis(100) * (1 << failures_), life_.guard([this] { step(); }));
      }));
}

void Sweeper::end(const std::string& obstacle) {
  constexpr int kMostNamed = 5;
  const archive::SweepReport report = std::exchange(sweep_, nullptr)->report();
  if (!obstacle.empty()) log_warn("the archive's old points stay: {}", obstacle);
  if (!report.damage.empty()) log_error("the archive is damaged: {}", report.damage);
  if (!obstacle.empty() || (report.has_more && report.may_delete)) make_due();
  const auto note = [report, obstacle, series = series_](pb::ArchiveRow& row) {
    if (row.series() != series) return false;
    row.set_sweep_obstacle(report.may_delete ? obstacle : report.damage);
    if (!obstacle.empty() && report.damage.empty()) return true;  // it may not have come to the known damage
    row.set_damage(report.damage);
    row.set_broken_count(report.broken_points.size());
    row.clear_broken_points();
    for (auto point = report.broken_points.rbegin(); point != report.broken_points.rend(); ++point)
      if (row.broken_points().size() < kMostNamed) row.add_broken_points(point->second);
    row.clear_damaged_groups();
    for (const RaftGroupId group : report.damaged_groups) row.add_damaged_groups(group.value);
    return true;
  };
  change_archive_row(context_, note, life_.guard([this](const Result<std::uint64_t>& written) {
    if (!written) make_due();
  }));
}

}  // namespace sluice::broker
