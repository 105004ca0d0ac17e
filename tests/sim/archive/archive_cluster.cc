#include "tests/sim/archive/archive_cluster.h"

#include <fmt/format.h>

#include "broker/service/archive/archive_service.h"
#include "protocol/base/log.h"

namespace sluice::broker::sim {

using namespace std::chrono_literals;

ArchiveCluster::ArchiveCluster(std::uint64_t seed, ArchiveOptions::Without without) : ScaleCluster(seed) {
  archive_ = {.url = "simulated",
              .every = Millis(200 + random_.below(600)),
              .keep_days = 1,
              .hour = 1'500ms,
              .young_manifests = 3,
              .longest_upload = random_.one_in(3) ? 300ms : 60s,
              .object_bytes = 2048U << random_.below(4),
              .busy_bytes = 256U << random_.below(3),
              .most_extents = 2 + random_.below(8),
              .without = without};
  on_boot_ = [this](NodeLife& life, SimStore& disk) {
    if (!archive_.url.empty()) objects_.connect(life, disk);
  };
}

std::string ArchiveCluster::summary() const {
  return fmt::format("seed {}: {} ms, {} objects, {}", seed_, scheduler_.now() / 1ms, objects_.objects.size(),
                     text_of(events_));
}

void ArchiveCluster::after_step() {
  ScaleCluster::after_step();
  if (!had_wrong_clock()) clocks_agreed_at_ = true_time();
  for (const auto& machine : machines_)
    if (!machine->is_on() && !kept_off_.contains(machine.get()) && random_.one_in(40)) machine->boot();
}

/// The workload of queues sets one clock wrong, by less than a second. That error may begin and end within one step.
bool ArchiveCluster::had_wrong_clock() const { return shared_ && stage().counts.contains("wrong clocks"); }

void ArchiveCluster::found_with(std::size_t nodes, std::optional<std::uint32_t> shards) {
  settings_.tune_shard = [this, tune = settings_.tune_shard](ShardOptions& options) {
    if (tune) tune(options);
    options.witness = {[this, other = options.witness.applied](const Replica& replica, const SharedBytes& entry) {
                         if (has_lost_records_) return;
                         history_.applied(replica, entry, true_time());
                         if (other) other(replica, entry);
                       },
                       [this, other = options.witness.written](const SharedBytes& entry) {
                         history_.written(entry);
                         if (other) other(entry);
                       }};
  };
  settings_.tune_services = [this, tune = settings_.tune_services](ServiceOptions& options) {
    if (tune) tune(options);
    options.archive = archive_;
  };
  found(shards.value_or(random_.one_in(4) ? 2 : 1));
  while (machines_.size() < nodes) join(shards.value_or(random_.one_in(4) ? 2 : 1));
}

ArchiveStatus ArchiveCluster::archive_status() const {
  const Machine* const controller = leader_of(kControllerGroup);
  return controller == nullptr ? ArchiveStatus() : known_archive_status(controller->life()->api(0).context());
}

std::shared_ptr<const std::uint64_t> ArchiveCluster::ask_for_point() {
  const auto least = std::make_shared<std::uint64_t>();
  insist("asking for a point", [least](ShardServices& api, const Done& done) {
    wish_for_point(api.context(), false, [=](const Result<std::uint64_t>& round) {
      done(round.map([&](std::uint64_t number) { *least = std::max(*least, number); }));
    });
  });
  return least;
}

std::string ArchiveCluster::make_point() {
  const auto least = ask_for_point();
  std::string id;
  // With tiny objects and a slow store, a first upload takes minutes. So each 20 further chunks give it more time.
  for (std::uint64_t chunks = 20; id.empty() && ok(); chunks += 20)
    await([&]() -> std::string {
      const ArchiveStatus status = archive_status();
      if (status.exact && status.exact->round >= *least) id = status.exact->id;
      return !id.empty() || (status.most_chunks >= chunks && chunks < 1'000)
                 ? ""
                 : "there is no exact point: " + status.obstacle;
    });
  return id;
}

// ---- Checks ----

bool ArchiveCluster::is_broken(archive::Site& site, const ChosenPoint& point) {
  for (archive::GroupFolder folder{point.name.series, {}}; const auto& parts : point.manifest.groups()) {
    const auto part = archive::read_part(site, folder, archive::object_of(parts.finished().object()));
    if (!part) return violate("a kept point lacks a part: " + part.error().message), true;
    for (const archive::ObjectRef& object : part->objects()) {
      const std::string name = folder.name_of(object);
      if (broken_objects_.contains(name)) return true;
      if (!objects_.objects.contains(name))
        return violate("the kept point " + point.name.id() + " lacks " + name), true;
    }
    folder.group = folder.group.next();
  }
  return false;
}

std::vector<ChosenPoint> ArchiveCluster::points() {
  SimStore nowhere;
  SimSite own(scheduler_, objects_, nowhere, 1);
  std::vector<ChosenPoint> found;
  for (const ListedSeries& series : list_points(own.site).value_or(std::vector<ListedSeries>()))
    for (const archive::ManifestName& name : series.points)
      if (ChosenPoint point{name, archive::read_manifest(own.site, name).value()}; !is_broken(own.site, point))
        found.push_back(std::move(point));
  return found;
}

void ArchiveCluster::check_points() {
  for (const auto& [name, manifest, note] : points()) {
    ++events_[name.kind == archive::PointKind::exact ? "exact points" : "mixed points"];
    if (name.kind != archive::PointKind::exact || has_lost_records_) continue;
    if (had_wrong_clock() && WallTime(name.time_ms) >= clocks_agreed_at_ - 1s) continue;
    if (const std::string fault = history_.check_cut(manifest, WallTime(name.time_ms)); !fault.empty())
      violate(fmt::format("the point {} is not exact: {}", name.id(), fault));
  }
}

// ---- Restores ----

void ArchiveCluster::restore(SimStore& store, const RestoreOrder& order, const std::function<void()>& filled) {
  log_info("---- the point {} is restored on {} nodes", order.point.name.id(), order.nodes);
  Settings settings = settings_;
  settings.shards = 1;
  settings.tune_shard = {};
  // The restore has a time of its own, so that a living cluster deletes nothing meanwhile.
  SimScheduler time(sluice::sim::TieBreak::seeded, seed_);
  time.run_for(scheduler_.now());
  bool is_filled = false;
  for (bool finished = false; !finished && ok(); store.crash(random_)) {
    SimSite own(time, objects_, store, random_.next());
    std::uint64_t steps_left = random_.one_in(3) ? random_.below(200) : UINT64_MAX;
    const auto has_power = [&] {
      return steps_left-- > 0 ? Result<void>() : fail(Errc::shutting_down, "the power fails");
    };
    const auto for_each = [&](std::size_t count, const RestoreSeams::Step& step) {
      Result<void> done;
      for (std::size_t nth = count; done && nth-- > 0;)
        done = has_power().and_then([&] { return step(own.site, nth); });
      return done;
    };
    Restore copy(settings, order, {own.site, for_each, [](auto...) {}, [](const auto&) { return Result<void>(); }});
    auto outcome = copy.prepare().and_then([&] { return copy.run(); });
    if (outcome && filled && !std::exchange(is_filled, true)) filled();
    if (outcome) {
      Recovery recovery(settings, copy.identity(),
                        {own.disk, own.clock, own.random, [&] { return time.run_for(5ms), has_power(); }},
                        copy.sources());
      outcome = recovery.read().and_then([&](WallTime) { return recovery.run(); });
    }
    time.cancel_owner(own.clock.owner());
    finished = outcome || outcome.error().code != Errc::shutting_down;
    ++events_[finished ? "restores" : "interrupted restores"];
    if (finished && !outcome) violate("the restore fails: " + outcome.error().message);
  }
}

void ArchiveCluster::drill(const ChosenPoint& point) {
  SimStore store(random_.next());
  store.make_durable_dirs(settings_.data_dir);
  restore(store, {.point = point, .is_drill = true}, [&] {
    for (std::uint32_t group = 0; const auto& parts : point.manifest.groups()) {
      const std::string directory = fmt::format("{}/group-{}", settings_.data_dir, group++);
      const auto file = store.read_durable(directory + "/" + checkpoint_file_name(LogIndex(parts.finished().index())));
      const std::string fault =
          has_lost_records_ ? "" : history_.check_records(store, directory, decode_checkpoint(file.value()).value());
      if (!fault.empty()) violate(fmt::format("the point {}: {}", point.name.id(), fault));
    }
  });
}

void ArchiveCluster::lose_all_and_restore(const std::string& point, std::uint32_t nodes) {
  const std::vector<ChosenPoint> all = points();
  const auto chosen = std::ranges::find(all, point, [](const ChosenPoint& one) { return one.name.id(); });
  if (chosen == all.end()) return violate("the newest point is broken");
  machines_.clear();
  kept_off_.clear();
  forget_entries();
  Machine& first = add_machine();
  first.rebuild({});
  restore(first.store(), {.point = *chosen, .nodes = nodes});
  if (!ok()) return;
  first.take_restored_disk();
  first.boot();
  while (machines_.size() < nodes) join(random_.one_in(4) ? 2 : 1);
}

}  // namespace sluice::broker::sim
