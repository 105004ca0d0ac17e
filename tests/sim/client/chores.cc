#include "tests/sim/client/chores.h"

#include <fmt/core.h>
#include <sluice/queues.h>

#include <algorithm>

namespace sluice::client::sim {
namespace {
constexpr const char* kChores = "chores";
constexpr std::uint32_t kChoreAttempts = 3;
constexpr std::size_t kMostChores = 120;
}  // namespace

template <class Call>
auto Chores::while_alive(Call call) {
  return [alive = std::weak_ptr(alive_), call](auto outcome) {
    if (!alive.expired()) call(std::move(outcome));
  };
}

Chores::Chores(Promises& promises, std::uint64_t seed, const std::vector<Process*>& processes)
    : promises_(promises),
      random_(seed),
      admin_(processes.front()->client.admin()),
      producer_(processes.front()->client.producer({.delivery_timeout = std::chrono::hours(1)})) {
  for (Process* const process : processes) hands_.push_back({process});
  make_queue();
}

void Chores::make_queue() {
  const auto failed = [this](const Error& why) {
    why.retriable ? make_queue() : promises_.broken("no queue: " + why.text());
  };
  admin_.create_topic({.name = kChores, .partitions = 3})
      .then(while_alive([this, failed](const Result<TopicInfo>& topic) {
        if (!topic && topic.error().code != ErrorCode::topic_exists) return failed(topic.error());
        std::vector<Setting> settings{
            {"lease", "1s"}, {"backoff", "20ms"}, {"attempts", std::to_string(by_key_ ? 0 : kChoreAttempts)}};
        if (by_key_) settings.push_back({"per_key", "1"});
        admin_.create_queue({.name = kChores, .topics = {kChores}, .settings = settings})
            .then(while_alive([this, failed](const auto& queue) {
              made_ = queue || queue.error().code == ErrorCode::queue_exists;
              if (!made_) failed(queue.error());
            }));
      }));
}

void Chores::step(bool busy) {
  if (!made_) return;
  if (busy && chores_.size() < kMostChores && random_.one_in(10 + chores_.size() / 2)) publish();
  for (Hand& hand : hands_) {
    if (!hand.worker && !hand.starting) start(hand);
    if (!hand.worker || !busy) continue;
    if (random_.one_in(300)) hand.worker->set_parallel(static_cast<std::uint32_t>(1 + random_.below(4)));
    if (!random_.one_in(1'000)) continue;
    ++counts_.closed;
    std::exchange(hand.worker, std::nullopt)->close(Millis(1 + random_.below(100))).forget();
  }
  running_.remove_if([&](const Running& running) {
    if (running.job.lost()) return ++counts_.lost, true;
    if (busy && now_ms() < running.until_ms) return false;
    finish(running, busy);
    return true;
  });
  if (!busy && calls_ == 0 && !rest_.empty() && now_ms() >= look_at_ms_) look_at_queue();
}

void Chores::publish() {
  const std::string value = std::to_string(chores_.size());
  Chore& chore = chores_.emplace_back();
  Message message{.value = value};
  if (random_.one_in(5))
    message.due_ms = chore.due_ms = now_ms() + static_cast<std::int64_t>(random_.below(500));
  else
    message.key = chore.key = fmt::format("key-{}", random_.below(6));
  ++calls_;
  producer_.publish(kChores, message, while_alive([this](const Result<Published>& sent) {
                      --calls_;
                      if (!sent) promises_.broken("a job is not published: " + sent.error().text());
                    }));
}

void Chores::start(Hand& hand) {
  hand.starting = true;
  hand.process->client.work({.topics = {kChores}, .queue = kChores, .parallel = 2, .name = "hand"})
      .then(while_alive([this, &hand](const Result<Worker>& worker) {
        if (!worker) return promises_.broken("a worker does not start: " + worker.error().text());
        hand = {hand.process, *worker};
        await_job(*worker);
      }));
}

void Chores::await_job(const Worker& worker) {
  worker.next().then(while_alive([this, worker](Result<Job> job) {
    if (!job && job.error().code != ErrorCode::closed) promises_.broken("a worker ends: " + job.error().text());
    if (!job) return;
    await_job(worker);
    if (job->lost()) return;
    const std::size_t number = std::stoul(std::string(*job->record().value));
    check(*job, number);
    counts_.repeated += std::exchange(chores_[number].begun, true) ? 1 : 0;
    promises_.note(number, job->attempt());
    const auto takes_ms = static_cast<std::int64_t>(random_.below(random_.one_in(10) ? 3'000 : 30));
    running_.push_back({std::move(*job), number, now_ms() + takes_ms});
  }));
}

void Chores::check(const Job& job, std::size_t number) {
  const Chore& chore = chores_.at(number);
  const auto never = [&](bool happened, std::string_view what) {
    if (happened) promises_.broken(fmt::format("job {} comes {}", job.id(), what));
  };
  never(chore.confirmed, "after its confirmed end");
  never(now_ms() < chore.due_ms, "before its time");
  if (!by_key_) return never(job.attempt() > kChoreAttempts, "beyond its attempts");
  const auto shares_key = [&](std::size_t other) { return !chore.key.empty() && chores_[other].key == chore.key; };
  for (const Running& other : running_)
    never((other.chore == number || shares_key(other.chore)) && !other.job.lost(), "while its key runs");
  for (std::size_t other = 0; other < chores_.size(); ++other) {
    if (!shares_key(other)) continue;
    never(other < number && !chores_[other].done && !chores_[other].rejected, "before an earlier one of its key");
    never(other > number && chores_[other].begun, "after a later one of its key");
  }
}

void Chores::finish(const Running& running, bool busy) {
  enum Way : std::uint8_t { drop, retry, postpone, reject };
  const std::uint64_t way = busy ? random_.below(12) : 12;
  if (way == drop) return;
  const Millis after(random_.below(200));
  ++calls_;
  const sluice_work::Confirmation answered =
      while_alive([this, way, number = running.chore, due_ms = now_ms() + after.count()](const Result<void>& answer) {
        --calls_;
        if (!answer && answer.error().code != ErrorCode::lease_lost && answer.error().code != ErrorCode::closed)
          promises_.broken("an outcome fails: " + answer.error().text());
        if (!answer) return;
        Chore& chore = chores_[number];
        if (way < reject) chore.due_ms = std::max(chore.due_ms, due_ms);
        if (way >= reject && std::exchange(chore.confirmed, true)) promises_.broken("a job has two confirmed ends");
        if (way > reject) ++counts_.done;
      });
  if (way == retry) return running.job.retry("again", after, answered);
  if (way == postpone) return running.job.postpone(after, answered);
  (way == reject ? chores_[running.chore].rejected : chores_[running.chore].done) = true;
  way == reject ? running.job.reject("never", answered) : running.job.done(answered);
}

void Chores::look_at_queue() {
  ++calls_;
  admin_.describe_queue(kChores, std::chrono::seconds(3)).then(while_alive([this](const auto& queue) {
    --calls_;
    look_at_ms_ = now_ms() + 100;
    if (!queue) {
      rest_ = queue.error().text();
      return;
    }
    const auto& jobs = queue->queue.jobs;
    const auto undone = static_cast<std::uint64_t>(std::ranges::count(chores_, false, &Chore::done));
    const std::uint64_t open = jobs.ready + jobs.running + jobs.waiting + jobs.blocked;
    const bool adds_up =
        queue->queue.complete && open == 0 && jobs.dead >= undone && jobs.dead + counts_.done <= chores_.size();
    rest_ = adds_up ? ""
                    : fmt::format("{} jobs are not done, and the queue has {} unfinished and {} dead ones", undone,
                                  open, jobs.dead);
  }));
}

std::string Chores::unsettled() const { return calls_ > 0 ? "a call of the queue's users has no answer" : rest_; }

}  // namespace sluice::client::sim
