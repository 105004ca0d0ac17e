#include "broker/service/archive/archivist.h"

#include <fmt/format.h>

#include "broker/archive/series.h"
#include "broker/service/archive/archive_rows.h"
#include "broker/service/cluster/stored_formats.h"
#include "protocol/base/log.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice::broker {
namespace {

constexpr Nanos kStoreHangsAfter = std::chrono::seconds(20);
constexpr Nanos kLongestRestAfterError = std::chrono::seconds(30);
constexpr std::size_t kMostOtherSeries = 16;

bool has_stranger(const std::vector<archive::ManifestName>& listed, const pb::ArchiveRow& row) {
  const std::uint64_t last_round = archive::round_of(row.last_manifest()).value_or(0);
  return std::ranges::any_of(listed, [&](const archive::ManifestName& name) {
    const bool was_interrupted = name.random == row.pending() && name.round <= row.round();
    return name.round >= last_round && name.text() != row.last_manifest() && !was_interrupted;
  });
}

/// Only the numbers of rounds and wishes go on.
pb::ArchiveRow row_of_new_series(const pb::ArchiveRow& old, const std::string& series, WallTime now) {
  pb::ArchiveRow row;
  row.set_series(series);
  row.set_since_ms(now.count());
  row.set_round(old.round());
  row.set_wishes(old.wishes());
  row.set_wanted_round(old.wanted_round());
  return row;
}

Nanos back_off(unsigned futile_rounds) { return Millis(500) * (1 << std::min(futile_rounds, 12U)); }

}  // namespace

Archivist::Archivist(ServiceContext& context, ArchiveSeams& seams)
    : context_(context), seams_(seams), row_(archive_row(context)) {
  next_round_.set(first_delay());
}

Nanos Archivist::first_delay() const {
  const Millis every = context_.options.archive.every;
  if (row_.wanted_round() > row_.exact().round() || !row_.damaged_groups().empty()) return Nanos(0);
  // An empty node may be about to join a cluster. Its series would make each restore ask which one is meant.
  if (row_.series().empty()) return context_.view.partition_count() == 0 ? every : Millis(0);
  return std::clamp(WallTime(row_.exact().time_ms()) + every - context_.cluster_time(), Millis(0), every);
}

void Archivist::look() {
  const pb::ArchiveRow row = archive_row(context_);
  // A job may wait behind a sweep's listing of a whole group.
  const Nanos patience = kStoreHangsAfter + Millis(row.most_chunks());
  if (at_store_since_ && context_.clock.steady() - *at_store_since_ > patience) {
    at_store_since_ = context_.clock.steady();
    note_obstacle(fmt::format("{} does not answer node {}; check its server and the network",
                              context_.options.archive.url, context_.options.node.value),
                  kMostArchiveFailures);
  }
  if (is_busy_) return;
  if (row.wishes() != row_.wishes()) {
    futile_rounds_ = 0;
    sweeper_.make_due();
  }
  const bool has_first_data = row.series().empty() && context_.view.partition_count() > 0;
  if (futile_rounds_ == 0 && (row.wishes() != row_.wishes() || has_first_data || !row.damaged_groups().empty()))
    next_round_.set(Nanos(0));
}

template <class Job, class Then>
void Archivist::at_store(Job job, Then then) {
  at_store_since_ = context_.clock.steady();
  seams_.workers->run(archive::Workers::Lane::control, std::move(job), life_.guard([this, then](auto result) {
    at_store_since_.reset();
    if (!result) return failed(result.error());
    std::move(result).map(then);
  }));
}

// ---- Before the round ----

void Archivist::begin() {
  // A restore has no point to make before its groups open, and must not look like a further series meanwhile.
  if (archive_row(context_).series().empty() &&
      std::ranges::any_of(context_.view.group_rows(), [](const auto& row) { return row.second.is_closed(); }))
    return next_round_.set(back_off(futile_rounds_ = 1));
  is_busy_ = true;
  began_ = context_.clock.steady();
  allow_formats(
      context_, kArchiveFormats, Errc::unsupported, "archive", life_.guard([this](const Result<void>& allowed) {
        row_ = archive_row(context_);
        if (!allowed) return rest(back_off(futile_rounds_ = 1));
        at_store([row = row_, cluster = context_.options.cluster_id,
                  now = context_.cluster_time()](archive::Site& site) { return survey(site, row, cluster, now); },
                 [this](Survey found) { note_round(std::move(found)); });
      }));
}

Result<Archivist::Survey> Archivist::survey(archive::Site& site, const pb::ArchiveRow& row,
                                            const std::string& cluster_id, WallTime now) {
  auto all = archive::list_series(site);
  if (!all) return fail(all.error());
  Survey found{.series = row.wants_new_series() ? "" : row.series(), .others = *std::move(all)};
  if (!found.series.empty()) {
    const auto listed =
        archive::check_marker(site, found.series).and_then([&] { return archive::list_manifests(site, found.series); });
    if (!listed) return fail(listed.error());
    if (has_stranger(*listed, row)) found.series.clear();
  }
  if (found.series.empty()) {
    auto begun = archive::begin_series(site, cluster_id, now.count());
    if (!begun) return fail(begun.error());
    found.series = *std::move(begun);
  } else if (const auto name = archive::ManifestName::parse(row.last_manifest())) {
    auto last = archive::read_manifest(site, *name);
    if (!last && !archive::is_loss(last.error())) return fail(last.error());
    if (last) found.last = *std::move(last);
  }
  std::erase(found.others, found.series);
  found.others.resize(std::min(found.others.size(), kMostOtherSeries));
  return found;
}

void Archivist::note_round(Survey found) {
  manifest_ = std::exchange(found.last, {});
  if (found.series != row_.series()) sweeper_.stop();
  const auto noted = std::make_shared<pb::ArchiveRow>();
  const bool is_new_cluster = row_.series().empty() && context_.view.epoch_floor() < kLeastRecoveredEpoch;
  const auto note = [noted, found, is_new_cluster, seen = row_, now = context_.cluster_time(),
                     random = context_.random.next() | 1](pb::ArchiveRow& row) {
    if (row.round() != seen.round() || row.last_manifest() != seen.last_manifest()) return false;
    if (found.series != row.series()) row = row_of_new_series(row, found.series, now);
    row.set_round(row.round() + 1);
    if (row.pending() == 0) row.set_pending(random);
    row.set_began_unrestored((is_new_cluster || row.began_unrestored()) && !found.others.empty());
    row.clear_other_series();
    for (const std::string& other : found.others) row.add_other_series(other);
    *noted = row;
    return !row.wants_new_series();
  };
  change_archive_row(context_, note, life_.guard([this, noted](const Result<std::uint64_t>& written) {
    if (!written) return failed(written.error());
    if (noted->series() != row_.series() && !row_.series().empty() && !row_.wants_new_series())
      log_warn("the archive's series {} has points that this cluster has not made: it is an old copy, or has a clone",
               row_.series());
    if (noted->series() != row_.series()) log_info("the archive begins the series {}", noted->series());
    row_ = *noted;
    ask_leaders();
  }));
}

void Archivist::ask_leaders() {
  pb::RoundQuestion all;
  all.set_series(row_.series());
  all.set_round(row_.round());
  for (std::uint32_t group = 0; group < context_.view.groups().size(); ++group) {
    if (manifest_.groups().size() == static_cast<int>(group)) manifest_.add_groups();
    const auto& parts = manifest_.groups()[static_cast<int>(group)];
    auto& asked = *all.add_groups();
    asked.set_group(group);
    if (parts.has_last()) *asked.mutable_last_part() = parts.last().object();
    asked.set_looks_for_losses(row_.wanted_round() > row_.exact().round() ||
                               std::ranges::count(row_.damaged_groups(), group) > 0);
  }
  round_ = std::make_unique<Round>(context_, std::move(all), [this] { put_manifest(); });
}

// ---- After the round ----

void Archivist::put_manifest() {
  using enum archive::PointKind;
  const std::unique_ptr<Round> round = std::move(round_);
  const std::string obstacle = round->obstacle();
  bool has_news = false, gained = false;
  // The checkpoint of group 0 may name partitions in groups that have come during the round.
  bool is_point = std::ssize(context_.view.groups()) == manifest_.groups().size();
  for (int group = 0; const auto& state : round->states().groups()) {
    auto& parts = (*manifest_.mutable_groups())[group++];
    if (state.has_part()) *parts.mutable_last() = state.part();
    if (state.part().finished()) *parts.mutable_finished() = state.part();
    has_news |= state.has_part();
    gained |= state.gained();
    is_point &= parts.has_finished();
  }
  if (!has_news) return failed({Errc::io_error, obstacle});
  manifest_.set_level(context_.options.level);
  manifest_.set_guarded(context_.auth.policy().login);
  manifest_.set_nodes(static_cast<std::uint32_t>(context_.view.member_count()));
  const archive::ManifestName name{row_.series(), row_.round(), round->time().count(), row_.pending(),
                                   obstacle.empty() ? exact
                                   : is_point       ? mixed
                                                    : none};
  at_store(
      [manifest = manifest_, name, add_keys = seams_.add_keys](archive::Site& site) mutable {
        return add_keys(manifest).and_then(
            [&] { return site.objects.put(name.text(), as_bytes(manifest.SerializeAsString())); });
      },
      [this, name, obstacle, gained] { name_manifest(name, obstacle, gained); });
}

void Archivist::name_manifest(const archive::ManifestName& name, const std::string& obstacle, bool gained) {
  const bool is_exact = name.kind == archive::PointKind::exact;
  const auto note = [=, manifest = manifest_, checked = row_.damaged_groups()](pb::ArchiveRow& row) {
    if (row.round() != name.round) return false;
    row.set_last_manifest(name.text());
    row.set_pending(0);
    row.set_obstacle(obstacle);
    row.set_failures(is_exact ? 0 : std::min(row.failures() + (gained ? 0 : 1), kMostArchiveFailures));
    row.set_most_chunks(0);
    for (std::uint32_t group = 0; const auto& parts : manifest.groups()) {
      row.set_most_chunks(std::max(row.most_chunks(), parts.last().chunks()));
      if (parts.last().object().round() == name.round && std::ranges::count(checked, group) > 0)
        std::erase(*row.mutable_damaged_groups(), group);
      ++group;
    }
    if (name.kind == archive::PointKind::none) return true;
    row.clear_mixed();
    pb::ArchiveRow::Point& point = is_exact ? *row.mutable_exact() : *row.mutable_mixed();
    point.set_id(name.id());
    point.set_round(name.round);
    point.set_time_ms(name.time_ms);
    point.set_size_bytes(archive::restored_bytes(manifest));
    return true;
  };
  change_archive_row(context_, note, life_.guard([=, this](const Result<std::uint64_t>& written) {
    if (!written) return failed(written.error());
    if (obstacle != row_.obstacle())
      log_info("round {} of the archive gives {}{}", name.round,
               is_exact ? "an exact point" : "no exact point: ", obstacle);
    sweeper_.begin_if_due(name);
    futile_rounds_ = is_exact || gained ? 0 : futile_rounds_ + 1;
    rest(is_exact ? began_ + context_.options.archive.every - context_.clock.steady() : back_off(futile_rounds_));
  }));
}

void Archivist::failed(const Error& why) {
  if (why.code != Errc::conflict) note_obstacle(why.message, why.code == Errc::config ? kMostArchiveFailures : 1);
  // An archive that is full takes no round until old points have gone.
  if (const auto last = archive::ManifestName::parse(row_.last_manifest()); last && why.code != Errc::config)
    sweeper_.begin_if_due(*last);
  rest(std::min(back_off(++futile_rounds_), kLongestRestAfterError));
}

void Archivist::note_obstacle(const std::string& obstacle, std::uint32_t failures) {
  if (obstacle != archive_row(context_).obstacle()) log_warn("the archive gets no point: {}", obstacle);
  const bool hangs = at_store_since_.has_value();
  const auto note = [=, wishes = row_.wishes(), now = context_.cluster_time()](pb::ArchiveRow& row) {
    if (row.since_ms() == 0) row.set_since_ms(now.count());
    row.set_obstacle(obstacle);
    // A later wish gets an attempt of its own.
    if (row.wishes() == wishes || hangs) row.set_failures(std::min(row.failures() + failures, kMostArchiveFailures));
    return true;
  };
  change_archive_row(context_, note, [](const Result<std::uint64_t>&) {});
}

void Archivist::rest(Nanos time) {
  const Nanos every = context_.options.archive.every;
  is_busy_ = false;
  next_round_.set(std::clamp<Nanos>(time, std::min<Nanos>(every / 10, Millis(500)), every));
  look();
}

}  // namespace sluice::broker
