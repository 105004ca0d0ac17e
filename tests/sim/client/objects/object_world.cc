#include "tests/sim/client/objects/object_world.h"

#include <sluice/admin.h>

#include <algorithm>

namespace sluice::images::sim {

std::string ObjectWorld::run() {
  if (one_in(2)) compact_often();
  for (const auto make : {make_writer, make_pusher, make_remover, make_collector})
    for (int twice = 0; twice < 2; ++twice) actors_.push_back(make(yard_));
  yard_.each_step = [this] { step(); };
  yard_.run_for(yard_.millis(300, 1'200));
  strike_node();
  yard_.run_for(yard_.millis(500, 1'200));
  calm_down();
  expect_no_garbage();
  auditor_.check_contents();
  remove_all_images();
  expect_no_garbage();
  return yard_.promises.violation();
}

void ObjectWorld::compact_often() {
  for (const std::string& topic : {bucket_index_topic(kImageBucket), bucket_data_topic(kImageBucket)})
    (void)yard_.await([&] {
      return yard_.client.admin().alter_topic(topic, {{"delete.retention.ms", "1"}, {"max.compaction.lag.ms", "300"}});
    });
}

void ObjectWorld::step() {
  for (const ActorPtr& actor : actors_)
    if (one_in(5)) actor->step();
  Actor& victim = *actors_[yard_.random.below(actors_.size())];
  if (one_in(100)) victim.crash();
  if (one_in(80)) victim.set_clock_wrong();
  if (one_in(40) && yard_.network.cut_one()) yard_.count("cut connections");
  if (!one_in(60)) return;
  yard_.count("stalls");
  const Millis time = yard_.millis(20, 900);
  one_in(2) ? yard_.scheduler.pause(victim.owner(), yard_.scheduler.now() + time)
            : yard_.separate({victim.owner()}, {yard_.nodes.front()->is_on() ? yard_.nodes.front()->owner() : 0}, time);
}

void ObjectWorld::strike_node() {
  auto& node = *yard_.nodes[yard_.random.below(yard_.nodes.size())];
  const Millis time = yard_.millis(10, 1'200);
  const bool dies = !one_in(3);
  yard_.count(dies ? "killed nodes" : "silent nodes");
  if (dies)
    node.die(one_in(2));
  else if (yard_.nodes.size() == 1 || one_in(2))
    node.pause(time);
  else
    yard_.separate({node.owner()}, yard_.node_owners(), time);  // a deposed leader keeps its clients
  yard_.run_for(time);
  node.boot();
}

void ObjectWorld::calm_down() {
  yard_.each_step = [] {};
  yard_.run_until([this] { return std::ranges::all_of(actors_, &Actor::is_idle) ? "" : "a call has no outcome"; });
  actors_.clear();
  yard_.run_until([this] { return yard_.scheduler.now() < yard_.separated_until ? "a way is blocked" : ""; });
  yard_.run_until([this] { return yard_.lack_of_cluster(); });
}

/// A second collection is allowed, because a closing client may still deliver chunks during the first.
void ObjectWorld::expect_no_garbage() {
  const CollectorOptions options{.now = one_in(2), .watch = 60ms, .bucket = {.upload_idle = 0s, .trash_wait = 0s}};
  yard_.collect(options, 30h);
  if (auditor_.garbage().empty()) return;
  yard_.count("second collections");
  yard_.run_for(5s);
  yard_.collect(options, 30h);
  if (const std::string left = auditor_.garbage(); !left.empty()) yard_.promises.broken("garbage stays: " + left);
}

void ObjectWorld::remove_all_images() {
  const Store store(yard_.bucket);
  for (const KeyValueEntry& row : yard_.bucket.rows({})) yard_.doomed.insert(row.key);
  for (const KeyValueEntry& row : yard_.bucket.rows({repository_key("")})) {
    const std::string name(split_key(row.key).repository);
    const auto repository = yard_.await_done<Repository>([&](auto done) { store.repository(name, done); });
    if (repository)
      (void)yard_.await_done<void>([&](auto done) { store.remove(*plan_prune(*repository, {}, {}), {}, done); });
  }
  if (!yard_.bucket.rows({std::string(kManifestRows)}).empty())
    yard_.promises.broken("a prune of everything leaves a manifest");
}

}  // namespace sluice::images::sim
