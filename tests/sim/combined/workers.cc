#include "tests/sim/combined/workers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sluice::client::sim::combined {

Workers::Workers(Scene& scene, const Topic& topic, std::string queue)
    : per_key(scene.one_in(3)),
      attempts(per_key && scene.one_in(2) ? 0 : 3),
      scene_(scene),
      topic_(topic),
      queue_(std::move(queue)) {
  while (hands_.size() < 2) hands_.push_back({Program(scene, topic, queue_)});
}

void Workers::step() {
  running_.remove_if([this](const Running& one) { return scene_.now() >= one.until && (finish(one), true); });
  for (Hand& hand : hands_) work(hand);
}

void Workers::restart_after(Nanos time) {
  hangs_ = false;
  running_.clear();
  for (Hand& hand : hands_) {
    hand.next.reset();
    hand.worker.reset();
    hand.program.restart_after(time);
  }
}

void Workers::work(Hand& hand) {
  const auto start = [this](const Client& client) {
    return client.work({.topics = {topic_.name},
                        .queue = queue_,
                        .parallel = 2,
                        .create = adds_topics_,
                        .create_topics = false,
                        .name = "worker"});
  };
  if (!hand.program.keep_open(hand.worker, start)) return;
  if (hangs_) {
    if (hand.next) hand.worker->set_parallel(0);
    return hand.next.reset();
  }
  if (hand.next && hand.next->ready())
    if (Result<Job> job = std::exchange(hand.next, std::nullopt)->get()) begin(std::move(*job));
  if (!hand.next) hand.next = hand.worker->next();
  if (!is_rough()) return;
  if (scene_.one_in(100)) hand.worker->set_parallel(1 + scene_.below(4));
  if (!scene_.one_in(800)) return;
  scene_.count("closed workers", queue_);
  std::exchange(hand.worker, std::nullopt)->close(scene_.between(1ms, 100ms)).forget();
}

void Workers::begin(Job job) {
  const Record& record = job.record();
  const std::size_t number = topic_.number_of(record);
  if (job.lost()) return;
  if (!seen_.try_emplace(number, Seen{record.partition, record.offset, topic_.ledger[number].due_ms}).second)
    scene_.count("repeated jobs", job.id());
  check(job, number);
  const Millis takes = is_rough() && scene_.one_in(8) ? scene_.between(1ms, 3s) : 0ms;
  running_.push_back({std::move(job), number, scene_.now() + takes});
}

void Workers::check(const Job& job, std::size_t number) {
  const auto never = [&](bool happens, std::string_view what) {
    if (happens) scene_.violate(fmt::format("job {} comes {}", job.id(), what));
  };
  const Written& written = topic_.ledger[number];
  const Seen& own = seen_.at(number);
  never(scene_.true_time().count() < written.due_ms, "before its time");
  never(attempts != 0 && job.attempt() > attempts, "beyond its attempts");
  if (number < topic_.first_of_this_life) return;  // the deleted topic and the new one may both have its record
  const bool may_be_redriven = scene_.has_redriven && (own.rejected || attempts != 0);
  never(own.confirmed_done || (own.confirmed_dead && !may_be_redriven), "after its confirmed end");
  never(scene_.true_time().count() < own.due_ms && !may_be_redriven && !scene_.woken_jobs.contains(job.id()),
        "before the end of its wait");
  if (!per_key) return;
  const auto shares_key = [&](std::size_t other) {
    return other >= topic_.first_of_this_life && topic_.ledger[other].key == written.key &&
           seen_.at(other).partition == own.partition;
  };
  for (const Running& other : running_) never(shares_key(other.number) && !other.job.lost(), "while its key runs");
  if (written.due_ms >= 0 || may_be_redriven) return;
  for (const auto& [other, seen] : seen_)
    never(seen.offset > own.offset && shares_key(other), "after a later one of its key");
}

void Workers::finish(const Running& running) {
  const Job& job = running.job;
  if (job.lost()) return scene_.count("lost leases", job.id());
  enum Way : std::uint8_t { drop, retry, postpone, reject, done };
  const Way way = is_rough() && scene_.one_in(4) ? static_cast<Way>(scene_.below(done)) : done;
  scene_.count(way == done ? "done jobs" : "failed jobs", fmt::format("{} in way {}", job.id(), int{way}));
  if (way == drop) return;
  const Millis after = scene_.between(0ms, 1s);
  Seen& seen = seen_.at(running.number);
  ++unanswered_;
  const sluice_work::Confirmation answered =
      life_.guard([this, way, &seen, number = running.number,
                   due_ms = (scene_.true_time() + after).count()](const Result<void>& answer) {
        --unanswered_;
        if (!answer) {
          const ErrorCode code = answer.error().code;
          if (code != ErrorCode::lease_lost && code != ErrorCode::closed &&
              (code != ErrorCode::unauthorized || !topic_.was_revoked))
            scene_.violate("an outcome fails: " + answer.error().text());
          return;
        }
        if (number < topic_.first_of_this_life) return;
        if (way < reject) seen.due_ms = std::max<std::int64_t>(seen.due_ms, due_ms);
        if (way >= reject && !scene_.has_redriven && seen.confirmed_dead) scene_.violate("a dead job ends again");
        if (way == reject) seen.confirmed_dead = true;
        if (way == done && std::exchange(seen.confirmed_done, true)) scene_.violate("a job is confirmed as done twice");
      });
  if (way == retry) return job.retry("again", after, answered);
  if (way == postpone) return job.postpone(after, answered);
  (way == reject ? seen.rejected : seen.done) = true;
  way == reject ? job.reject("never", answered) : job.done(answered);
}

}  // namespace sluice::client::sim::combined
