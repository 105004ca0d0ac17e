#include "tests/sim/combined/world.h"

#include <fmt/format.h>

#include <array>

#include "broker/core/access/rows.h"
#include "protocol/sasl/crypto.h"
#include "tests/sim/combined/kafka_reader.h"

namespace sluice::client::sim::combined {
namespace {

constexpr std::array kTopicNames = {"mail", "orders", "prices"};

/// It covers the topic with the user's name, or that topic's group and queue.
broker::Rule right_to_read(const std::string& user, Resource resource) {
  return {"User:" + user, resource, user, true, Operation::read};
}

}  // namespace

World::~World() {
  readers_.clear();
  topics_.clear();
  scene_.shut_down();
}

std::string World::summary() {
  std::string text =
      fmt::format("seed {}: {} ms, {} events", seed_, scene_.now() / 1ms, scene_.scheduler().events_run());
  for (const auto& [event, count] : scene_.events) text += fmt::format(", {} {}", count, event);
  return text;
}

std::string World::run() {
  scene_.grow_to(1);
  await_cluster();
  if (scene_.ok()) add_users();
  // Five idle minutes of a cluster cost as much as several other seeds.
  const bool neglects_in_cluster = seed_ % 50 == 0;
  if (neglects_in_cluster || !scene_.one_in(3)) scene_.grow_to(3);
  await_cluster();
  scene_.client = scene_.log_in(kAdministrator);
  scene_.admin = scene_.client.admin();
  for (const char* const name : kTopicNames) add_topic(name);
  scene_.each_step = [this] { step(); };
  if (!queues_.empty() && (neglects_in_cluster || (scene_.machines().size() == 1 && scene_.one_in(4))))
    neglect(*queues_.front());
  locks_.begin();
  for (int round = 0; round < 2 && scene_.ok(); ++round) play_round();
  locks_.wind_down();
  if (scene_.ok() && scene_.machines().size() > 1 && scene_.one_in(3)) restart_as_planned();
  scene_.run_until(kPatience, [this] { return scene_.inequality(); });
  scene_.events["consistent reads"] = tables_.reads();
  return scene_.violation();
}

void World::await_cluster() {
  scene_.run_until(kPatience, [this] { return scene_.lack_of_cluster(); });
}

void World::add_users() {
  std::vector<broker::RowChange> rows;
  const auto add = [&](const std::string& user) {
    rows.push_back({broker::user_key(user), encode_row(broker::User())});
    rows.push_back(
        {broker::secret_key(user, 0), encode_row(broker::Secret{.sha256 = sasl::digest(sasl::Hash::sha256, user)})});
  };
  add(kAdministrator);
  rows.push_back({broker::role_key("admin", kAdministrator), std::string(broker::kRoleValue)});
  for (const char* const user : kTopicNames) {
    add(user);
    for (const broker::Rule& rule : {right_to_read(user, Resource::topic), right_to_read(user, Resource::group)})
      rows.push_back({rule_key(rule), encode_row(rule)});
  }
  const auto lack = std::make_shared<std::string>("there are no users");
  scene_.any_api()->gate().rows().write_rows(
      broker::caller_as({}, {.kind = broker::Login::Kind::owner}), {std::string(broker::kAuthTable), rows},
      [lack](const base::Result<std::uint64_t>& written) { *lack = written ? "" : written.error().message; });
  scene_.run_until(kPatience, [&] { return *lack; });
}

void World::add_topic(const std::string& name) {
  Topic& topic = topics_.emplace_back(scene_, name);
  topic.create();
  const bool has_queue = !topic.in_memory && !scene_.one_in(3), has_view = !topic.in_memory && scene_.one_in(2);
  if (scene_.one_in(2) || (!has_queue && !has_view)) readers_.push_back(std::make_unique<GroupReader>(scene_, topic));
  if (has_view) readers_.push_back(std::make_unique<ViewReader>(scene_, topic));
  if (!topic.in_memory && scene_.one_in(2)) readers_.push_back(std::make_unique<KafkaReader>(scene_, topic));
  if (!has_queue) return;
  auto queue = std::make_unique<QueueReader>(scene_, topic);
  queues_.emplace_back(queue.get())->create();
  readers_.push_back(std::move(queue));
}

void World::step() {
  for (Topic& topic : topics_) topic.step();
  for (const auto& reader : readers_) reader->step();
  if (scene_.traffic != Scene::Traffic::none) tables_.step();
  if (scene_.now() < storm_until_ && scene_.one_in(70)) scene_.trouble();
  if (scene_.now() < storm_until_ && has_bad_network_) scene_.disturb_network();
  for (const auto& machine : scene_.machines())
    if (!machine->is_on() && scene_.now() >= boots_from_ && scene_.one_in(60)) machine->boot();
}

void World::play_round() {
  scene_.traffic = Scene::Traffic::rough;
  if (const std::size_t nodes = scene_.machines().size(); scene_.one_in(nodes == 1 ? 2 : 12)) {
    scene_.count("grown clusters");
    scene_.grow_to(nodes == 1 ? 3 : nodes + 1);
  }
  enum Fault : std::uint8_t { disks, pauses, look_ups, storm };
  const std::uint32_t fault = scene_.below(storm + 2);
  if (fault == look_ups) slow_down_look_ups();
  if (fault >= storm) {
    scene_.count("storms");
    storm_until_ = scene_.now() + 4s;
    has_bad_network_ = fault > storm;
  }
  for (std::uint32_t actions = 2 + scene_.below(3); actions > 0 && scene_.ok(); --actions) {
    fault == pauses ? pause_controller() : scene_.run_for(scene_.between(0ms, 1500ms));
    act();
  }
  fault == disks ? fill_disks() : scene_.run_for(1s);
  storm_until_ = {};
  settle();
  scene_.delay_look_ups(0s);
  for (const auto& machine : scene_.machines()) machine->store().set_capacity(0);
}

// ---- The operator ----

void World::act() {
  Topic& topic = topics_[scene_.below(topics_.size())];
  switch (scene_.below(queues_.empty() ? 6 : 7)) {
    case 0: return topic.trim();
    case 1: return topic.delete_and_create();
    case 2: return topic.add_partition();
    case 3: return topic.change_settings();
    case 4: return revoke_right(topic);
    case 5: return readers_[scene_.below(readers_.size())]->restart_after(scene_.between(0ms, 4s));
    default: return queues_[scene_.below(queues_.size())]->change_settings();
  }
}

void World::revoke_right(Topic& topic) {
  const broker::Rule rule = right_to_read(topic.name, scene_.one_in(3) ? Resource::group : Resource::topic);
  scene_.count("revoked rights", rule_key(rule));
  topic.was_revoked = true;
  (void)scene_.insist("revoking a right", [&] { return scene_.admin.write_auth({{rule_key(rule), std::nullopt}}); });
  scene_.run_for(scene_.between(0ms, 2s));
  scene_.outwait_failed_attempts();
  (void)scene_.insist("granting a right",
                      [&] { return scene_.admin.write_auth({{rule_key(rule), encode_row(rule)}}); });
}

}  // namespace sluice::client::sim::combined
