// World compares the status with the work that really waits. These checks run while no fault is under way.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "client/gateway/alerts/alert.h"
#include "tests/sim/combined/advice.h"
#include "tests/sim/combined/world.h"

namespace sluice::client::sim::combined {
namespace {

/// Running programs finish all waiting work in this time, unless the status warns.
constexpr Nanos kMovesWithin = 30s;
/// The status warns of a queue whose jobs have been ready for so long (docs/operate/queue-alerts.md).
constexpr Nanos kNeglectShowsAfter = 5min;

std::string alert_of(const ClusterProblem& problem) { return problem.code + " " + problem.subject; }

/// A warning about the past does not explain why work waits now.
bool explains_waits(const ClusterProblem& problem) {
  return problem.severity != "notice" && problem.code != "queue_lost" && problem.code != "group_missed_records" &&
         problem.code != "elections_frequent";
}

}  // namespace

std::vector<ClusterProblem> World::problems() {
  const auto report = scene_.insist("the status", [this] { return scene_.admin.problems(); });
  return report ? report->problems : std::vector<ClusterProblem>();
}

std::string World::waiting_work() {
  for (const Topic& topic : topics_)
    if (topic.is_writing()) return "the writer of " + topic.name + " has no answer";
  for (Topic& topic : topics_) {
    const Contents contents = topic.read();
    for (const auto& reader : readers_)
      if (std::string work = &reader->topic == &topic ? reader->waiting_work(contents) : ""; !work.empty()) return work;
  }
  return {};
}

/// The writers stop. The operator does only what the status advises, and that must be enough.
void World::settle() {
  scene_.traffic = Scene::Traffic::none;
  await_cluster();
  std::set<std::string> followed;
  const SteadyTime began = scene_.now();
  for (SteadyTime well_since = began; scene_.ok(); scene_.run_for(500ms + (scene_.now() - began) / 4)) {
    std::string warning;
    for (const ClusterProblem& problem : problems()) {
      if (explains_waits(problem)) warning = problem.text;
      if (problem.code.starts_with("disk_")) continue;  // free_disks() has followed that advice
      if (followed.insert(alert_of(problem)).second) follow_advice(scene_, problem);
    }
    const std::string work = waiting_work();
    if (work.empty()) return scene_.count("settled rounds");
    if (!warning.empty()) well_since = scene_.now();
    if (scene_.now() > well_since + kMovesWithin) scene_.violate("the status names no cause, but " + work);
    if (scene_.now() > began + kPatience) scene_.violate(fmt::format("{}, despite the advice for: {}", work, warning));
  }
}

/// Somebody forgets a pause, or the workers end or hang.
void World::neglect(QueueReader& queue) {
  enum Way : std::uint8_t { paused, ended, hung };
  const std::uint32_t way = scene_.below(hung + 1);
  scene_.run_for(1s);  // the workers start
  scene_.count(scene_.machines().size() == 1 ? "neglected queues" : "neglected queues of clusters",
               fmt::format("{} in way {}", queue.name, way));
  if (way == paused) (void)scene_.insist("pausing", [&] { return scene_.admin.pause_queue(queue.name); });
  if (way == ended) queue.restart_after(1h);
  if (way == hung) queue.hang();
  scene_.run_for(1s);
  scene_.traffic = Scene::Traffic::rough;
  const auto is_job = [](const Written& one) { return one.fate == Written::Fate::acknowledged && one.due_ms < 0; };
  scene_.run_until(kPatience,
                   [&] { return std::ranges::count_if(queue.topic.ledger, is_job) > 10 ? "" : "there are no jobs"; });
  scene_.traffic = Scene::Traffic::none;
  scene_.run_for(kNeglectShowsAfter + 10s);
  const auto names_it = [&](const ClusterProblem& one) {
    return one.subject == queue.name && one.severity != "notice";
  };
  if (std::ranges::none_of(problems(), names_it)) scene_.violate("no warning names the neglected " + queue.name);
  if (way != paused) queue.restart_after(0s);
  settle();
  // The status names no pause if retention has taken all jobs.
  (void)scene_.insist("resuming", [&] { return scene_.admin.resume_queue(queue.name); });
}

/// An alert opens if two answers have a problem, one round apart. The nodes restart one after the other, under traffic.
void World::restart_as_planned() {
  // Retention may delete records before their commit, which is a problem also without a restart.
  for (const auto& reader : readers_)
    scene_.run_until(kMovesWithin, [&] {
      std::string work = reader->uncommitted_work();
      if (!work.empty()) scene_.run_for(300ms);
      return work;
    });
  std::set<std::string> open;
  for (const ClusterProblem& problem : problems()) open.insert(alert_of(problem));
  scene_.traffic = Scene::Traffic::steady;
  for (const auto& machine : scene_.machines()) {
    await_cluster();
    scene_.count("planned restarts", machine->host());
    machine->stop();
    const Millis away = scene_.one_in(20) ? gateway::alerts::kUsualRound + 2s : 0ms;
    boots_from_ = scene_.now() + away;
    SteadyTime quiet_at = scene_.now();
    scene_.run_until(away + gateway::alerts::kUsualRound, [&] {
      scene_.run_for(400ms);
      std::string text;
      for (const ClusterProblem& problem : problems())
        if (!problem.planned && !open.contains(alert_of(problem))) text = problem.text;
      if (text.empty()) quiet_at = scene_.now();
      if (scene_.now() >= quiet_at + gateway::alerts::kUsualRound)
        scene_.violate("a planned restart raises an alert: " + text);
      return text.empty() ? scene_.lack_of_cluster() : text;
    });
  }
  settle();
}

}  // namespace sluice::client::sim::combined
