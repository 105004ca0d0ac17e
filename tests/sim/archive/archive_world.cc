#include "tests/sim/archive/archive_world.h"

#include <fmt/format.h>

#include "storage/log/segment.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {

using namespace std::chrono_literals;

std::string ArchiveWorld::run() {
  const bool is_large = seed_ % 1'000 == 0;
  if (seed_ % 4 != 0) add_shared_workload(seed_ % 4 == 2, 150ms);
  if (is_large) archive_.every = 20s;
  found_with(is_large ? kMostNodes : std::array<std::size_t, 6>{1, 1, 3, 3, 3, 5}[random_.below(6)]);
  objects_.fails_one_in = random_.one_in(2) ? 0 : 30 + random_.below(200);
  objects_.longest_job = random_.one_in(3) ? 60ms : 5ms;
  for (int acts = is_large ? 0 : 6; acts > 0 && ok(); --acts) {
    act();
    run_for(up_to(1'500ms));
    if (acts % 3 == 1) drill_some_point();
  }
  objects_.fails_one_in = 0;
  end_with_disaster();
  events_["deleted objects"] = objects_.removed;
  return violation_;
}

void ArchiveWorld::act() {
  switch (random_.below(11)) {
    case 0: objects_.down_until = scheduler_.now() + up_to(3s); return;
    case 1: objects_.hangs_until = scheduler_.now() + up_to(3s); return;
    case 2: return delete_topic_at_mark();
    case 3: return lose_object();
    case 4: return play_clone();
    case 5: return damage_replica();
    case 6: return trouble();
    case 7: return delay_releases();
    default: break;
  }
  Machine* victim = run_to_mark(static_cast<RoundMark::Stage>(random_.below(7)));
  if (random_.one_in(3)) victim = leader_of(kControllerGroup);
  if (victim == nullptr) return;
  ++events_["faults at marks"];
  random_.one_in(2) ? die(*victim) : victim->pause(up_to(random_.one_in(2) ? 300ms : 1'500ms));
}

Machine* ArchiveWorld::run_to_mark(RoundMark::Stage stage) {
  Machine& node = any_machine();
  const auto is_there = [stage](const Replica* replica) { return replica->is_mark_at(stage); };
  return run_to_event(1s, [&] { return node.serves() && std::ranges::any_of(node.life()->replicas(), is_there); })
             ? &node
             : nullptr;
}

/// Some leaders append their marks long before the others.
void ArchiveWorld::delay_releases() {
  for (int rounds = 0; rounds < 4; ++rounds) {
    Machine* const controller = leader_of(kControllerGroup);
    const auto has_released = [&] {
      return controller->serves() &&
             controller->life()->replica(kControllerGroup).is_mark_at(RoundMark::Stage::released);
    };
    if (controller == nullptr || !run_to_event(1s, has_released)) return;
    ++events_["late releases"];
    set_apart({controller}, true);
    run_for(200ms);
    set_apart({controller}, false);
  }
}

void ArchiveWorld::delete_topic_at_mark() {
  const std::string topic = fmt::format("doomed-{}", random_.next());
  if (ShardServices* const api = any_api())
    api->topics().create_topics(Users::caller(), {{topic, 8, -1, {}, {}}}, 1s, [](const auto&) {});
  run_for(200ms);
  const Machine* const node =
      run_to_mark(random_.one_in(2) ? RoundMark::Stage::announced : RoundMark::Stage::submitted);
  if (node == nullptr) return;
  ++events_["deletions at marks"];
  node->life()->api(0).topics().delete_topics(Users::caller(), {{topic, {}}}, 1s, [](const auto&) {});
}

void ArchiveWorld::lose_object() {
  std::vector<std::string> names;
  for (const auto& [name, content] : objects_.objects)
    if (name.ends_with("-chunk") || name.ends_with("-pack")) names.push_back(name);
  if (names.empty()) return;
  ++events_["lost objects"];
  const std::string& name = *broken_objects_.insert(names[random_.below(names.size())]).first;
  random_.one_in(2) ? void(objects_.objects.erase(name)) : objects_.objects[name].pop_back();
}

/// A new series reads the damaged file. The replica is repaired, or hands the group over.
void ArchiveWorld::damage_replica() {
  const auto orders = users_->first_partition();
  Machine* const node = orders ? leader_of(orders->second) : nullptr;
  if (node == nullptr || machines_.size() < 3 || !unsafety().empty() || events_["damaged segments"] > 0) return;
  const storage::PartitionLog& log = *node->life()->replica(orders->second).find(orders->first)->log;
  const auto segment = log.segment_at(Offset(0));
  if (!segment) return;
  ++events_["damaged segments"];
  node->store().flip_bit(storage::segment_path(log.directory(), Offset(0), segment->state.generation), 30, 1);
  objects_.longest_job = 1ms;  // a store that is slower than the producers gives no point
  play_clone();
  make_point();
}

/// A clone shows itself by a manifest. The cluster must leave the series, and that point must stay whole.
void ArchiveWorld::play_clone() {
  const std::vector<ChosenPoint> all = points();
  const ArchiveStatus status = archive_status();
  // A clone builds on the newest point. A sweep may be deleting an older one.
  if (all.empty() || !status.exact || all.back().name.id() != status.exact->id) return;
  ++events_["clones"];
  archive::ManifestName name = all.back().name;
  name.round += 100;
  name.random = random_.next();
  SimStore nowhere;
  SimSite own(scheduler_, objects_, nowhere, 1);
  CHECK(own.site.objects.put(name.text(), as_bytes(all.back().manifest.SerializeAsString())).has_value());
  await([&] {
    const std::string series = archive_status().series;
    return series.empty() || series == status.series ? "the cluster shares its series with a clone" : "";
  });
}

void ArchiveWorld::drill_some_point() {
  check_points();
  if (const std::vector<ChosenPoint> all = points(); ok() && !all.empty())
    drill(random_.one_in(2) ? all.back() : all[random_.below(all.size())]);
}

void ArchiveWorld::end_with_disaster() {
  users_->wind_down();
  if (shared_) shared_->wind_down();
  await([this] { return unsafety(); });
  end_shared_workload();
  await([this] { return users_->waits_for(); });
  await([this] { return disagreement(); });
  check_shared_workload();
  const std::string point = make_point();
  check_points();
  if (!ok()) return;
  drill(points().back());

  const auto before = running().front()->life()->api(0).cluster().groups();
  const std::uint32_t nodes = random_.one_in(4) ? 2 + static_cast<std::uint32_t>(random_.below(3)) : 1;
  events_["restores on several nodes"] += nodes > 1 ? 1 : 0;
  has_lost_records_ = true;  // the workload's witness would take the entries behind the point for lost ones
  lose_all_and_restore(point, nodes);
  if (nodes > 1) run_for(up_to(1s)), trouble();
  await([&] { return nodes > 1 ? unsafety() : machines_.front()->serves() ? "" : "the restored node does not serve"; });
  // The cluster may have added a group after the point, which has had no term yet.
  for (const auto& [group, was] : before)
    if (const Machine* const node = leader_of(group);
        node != nullptr && was.term != Term(0) && node->life()->replica(group).log().term() < was.term.plus(86'400))
      violate("a term of the lost nodes may come again");
  if (!ok()) return;
  users_->expect_mended_position();
  users_->check_everything();
  await([this] { return users_->waits_for(); });
  if (make_point().starts_with(point.substr(0, point.find('-'))))
    violate("the restored cluster continues the old series");
}

}  // namespace sluice::broker::sim
