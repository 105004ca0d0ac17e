#include "tests/sim/combined/queue_reader.h"

#include <fmt/format.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <vector>

namespace sluice::client::sim::combined {

void QueueReader::create() {
  scene_.count(per_key_ ? "queues with per_key" : has_always_kept_ ? "queues with keep" : "queues without keep", name);
  const QueueSpec spec{name,
                       {topic.name},
                       {{"lease", "2s"},
                        {"backoff", "100ms,1s"},
                        {"attempts", "4"},
                        {"per_key", per_key_ ? "1" : "off"},
                        {"keep", has_always_kept_ ? "true" : "false"}}};
  (void)scene_.insist("creating " + name, [&] { return scene_.admin.create_queue(spec); }, ErrorCode::queue_exists);
}

void QueueReader::change_settings() {
  const bool keeps = per_key_ || scene_.one_in(2);
  has_always_kept_ &= keeps;
  scene_.count("changed queues", fmt::format("{}, keep={}", name, keeps));
  const QueueChange change{{{"keep", keeps ? "true" : "false"}, {"running", std::to_string(1 + scene_.below(8))}}};
  (void)scene_.insist("altering " + name, [&] { return scene_.admin.alter_queue(name, change); });
}

// ---- The worker ----

void QueueReader::work() {
  running_.remove_if([this](const Running& one) { return scene_.now() >= one.until && (finish(one.job), true); });
  const auto start = [this](const Client& client) {
    return client.work({.topics = {topic.name},
                        .queue = name,
                        .parallel = 4,
                        .create = adds_topics_,
                        .create_topics = false,
                        .name = "worker"});
  };
  if (!keep_open(worker_, start)) return;
  if (std::exchange(hangs_, false)) worker_->set_parallel(0);
  if (!next_) next_ = worker_->next();
  if (!next_->ready()) return;
  Result<Job> job = std::exchange(next_, std::nullopt)->get();
  if (!job) return;
  if (topic.ledger[topic.number_of(job->record())].due_ms > scene_.true_time().count())
    scene_.violate(fmt::format("job {} comes before its time", job->id()));
  const bool is_slow = scene_.traffic == Scene::Traffic::rough && scene_.one_in(8);
  running_.push_back({std::move(*job), scene_.now() + (is_slow ? scene_.between(1ms, 2s) : 0ms)});
}

void QueueReader::finish(const Job& job) {
  if (job.lost()) return;
  if (scene_.traffic == Scene::Traffic::rough && scene_.one_in(5))
    return scene_.one_in(3) ? job.reject("never") : job.retry("again");
  done_.insert(topic.number_of(job.record()));
  scene_.count("done jobs", job.id());
  job.done();
}

void QueueReader::drop_handles() {
  running_.clear();
  next_.reset();
  worker_.reset();
}

// ---- Checks ----

std::string QueueReader::waiting_work(const Contents& contents) {
  std::set<std::size_t> resting;
  if (std::string open = list_resting(resting); !open.empty()) return open;
  const auto queue = scene_.insist("describing " + name, [&] { return scene_.admin.describe_queue(name); });
  if (!queue || !queue->queue.complete) return name + " lacks figures";
  if (std::string lack = unaccounted(contents, resting, *queue); !lack.empty()) return lack;
  if (queue->queue.topics.empty()) return name + " has no topic";
  known_deletions_ = topic.deletions;
  if (const std::uint64_t lost = queue->queue.jobs.lost; lost > 0) {
    if (has_always_kept_ && !topic.was_trimmed)
      scene_.violate(fmt::format("{} has lost {} jobs despite keep", name, lost));
    const auto status = scene_.insist("the status", [&] { return scene_.admin.problems(); });
    const auto reports = [this](const ClusterProblem& one) {
      return one.code == "queue_lost" && one.subject == name && one.severity != "notice";
    };
    if (!status || std::ranges::none_of(status->problems, reports)) return "no warning names the lost jobs of " + name;
    scene_.count("reported losses", name);
  }
  scene_.count("checked queues", name);
  return {};
}

/// Collects the jobs that are dead, or due on another day. Names a job in any other state.
std::string QueueReader::list_resting(std::set<std::size_t>& resting) {
  PeekOptions options;
  do {
    const auto page = scene_.insist("peeking at " + name, [&] { return scene_.admin.peek_jobs(name, options); });
    if (!page) break;
    for (const JobInfo& job : page->jobs) {
      if (!job.record) return fmt::format("job {} is {}, and has no record", job.id, job.state);
      const std::size_t number = topic.number_of(*job.record);
      if (job.state != "dead" && topic.ledger[number].due_ms < (scene_.true_time() + 1h).count())
        return fmt::format("job {} is {}", job.id, job.state);
      resting.insert(number);
    }
    options.cursor = page->cursor;
  } while (!options.cursor.empty());
  return {};
}

std::string QueueReader::unaccounted(const Contents& contents, const std::set<std::size_t>& resting,
                                     const QueueDescription& queue) {
  if (known_deletions_ != topic.deletions) first_job_ = topic.ledger.size();
  std::vector<std::size_t> gone;
  for (std::size_t number = 0; number < topic.ledger.size(); ++number) {
    if (done_.contains(number) || resting.contains(number)) continue;
    if (contents.contains(number))
      return fmt::format("record {} is in the topic, and {} does not run it", number, name);
    if (number >= first_job_ && topic.ledger[number].fate == Written::Fate::acknowledged) gone.push_back(number);
  }
  if (gone.size() <= queue.queue.jobs.lost + queue.expired) return {};
  return fmt::format("the jobs {} of {} are gone, and it counts {} as lost and {} as expired", fmt::join(gone, ", "),
                     name, queue.queue.jobs.lost, queue.expired);
}

}  // namespace sluice::client::sim::combined
