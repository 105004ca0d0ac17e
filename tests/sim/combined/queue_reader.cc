#include "tests/sim/combined/queue_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sluice/inspection.h>

#include <algorithm>
#include <vector>

namespace sluice::client::sim::combined {

void QueueReader::create() {
  scene_.count(workers_.per_key   ? "queues with per_key"
               : has_always_kept_ ? "queues with keep"
                                  : "queues without keep",
               name);
  const QueueSpec spec{name,
                       {topic.name},
                       {{"lease", "2s"},
                        {"backoff", "100ms,1s"},
                        {"attempts", std::to_string(workers_.attempts)},
                        {"per_key", workers_.per_key ? "1" : "off"},
                        {"keep", has_always_kept_ ? "true" : "false"}}};
  (void)scene_.insist("creating " + name, [&] { return scene_.admin.create_queue(spec); }, ErrorCode::queue_exists);
}

void QueueReader::change_settings() {
  const bool keeps = workers_.per_key || scene_.one_in(2);
  has_always_kept_ &= keeps;
  scene_.count("changed queues", fmt::format("{}, keep={}", name, keeps));
  const QueueChange change{{{"keep", keeps ? "true" : "false"}, {"running", std::to_string(1 + scene_.below(8))}}};
  (void)scene_.insist("altering " + name, [&] { return scene_.admin.alter_queue(name, change); });
}

// ---- Checks ----

std::string QueueReader::waiting_work(const Contents& contents) {
  if (workers_.awaits_answers()) return "an outcome at " + name + " has no answer";
  std::set<std::size_t> resting;
  std::uint64_t dead = 0;
  if (std::string open = list_resting(resting, dead); !open.empty()) return open;
  const auto queue = scene_.insist("describing " + name, [&] { return scene_.admin.describe_queue(name); });
  if (!queue || !queue->queue.complete) return name + " lacks figures";
  if (const auto& jobs = queue->queue.jobs; jobs.dead != dead || jobs.running > 0)
    return fmt::format("{} counts {} running and {} dead jobs, and lists {} dead ones", name, jobs.running, jobs.dead,
                       dead);
  if (std::string lack = unaccounted(contents, resting, *queue); !lack.empty()) return lack;
  if (queue->queue.topics.empty()) return name + " has no topic";
  known_deletions_ = topic.deletions;
  if (queue->queue.jobs.lost > 0) {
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
std::string QueueReader::list_resting(std::set<std::size_t>& resting, std::uint64_t& dead) {
  PeekOptions options;
  do {
    const auto page = scene_.insist("peeking at " + name, [&] { return scene_.admin.peek_jobs(name, options); });
    if (!page) break;
    for (const JobInfo& job : page->jobs) {
      if (!job.record) return fmt::format("job {} is {}, and has no record", job.id, job.state);
      const std::size_t number = topic.number_of(*job.record);
      if (job.state != "dead" && !is_for_tomorrow(number)) return fmt::format("job {} is {}", job.id, job.state);
      if (number >= topic.first_of_this_life && workers_.is_confirmed_done(number))
        return fmt::format("job {} is done and {}", job.id, job.state);
      dead += job.state == "dead" ? 1 : 0;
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
  std::uint64_t expired = queue.expired, never_kept = 0;
  for (std::size_t number = 0; number < topic.ledger.size(); ++number) {
    if (workers_.has_done(number) || resting.contains(number)) continue;
    // A dead job can expire before the segment of its record does.
    if (contents.contains(number) && workers_.has_tried(number) && expired > 0) {
      --expired;
      continue;
    }
    if (contents.contains(number) && !contents.at(number).is_leftover)
      return fmt::format("record {} is in the topic, and {} does not run it", number, name);
    if (number < first_job_ && number >= topic.first_of_this_life) ++never_kept;
    if (number < first_job_ || topic.ledger[number].fate != Written::Fate::acknowledged) continue;
    if (is_for_tomorrow(number) && !topic.has_limited_bytes && !topic.ledger[number].was_open_at_trim)
      return fmt::format("the delayed job {} of {} is gone", number, name);
    gone.push_back(number);
  }
  const bool keeps_all = has_always_kept_ && !topic.was_trimmed && !topic.has_limited_bytes;
  // A follower may have compacted records before the queue got their topic.
  if (keeps_all && queue.queue.jobs.lost > never_kept)
    scene_.violate(fmt::format("{} has lost {} jobs despite keep", name, queue.queue.jobs.lost));
  if (keeps_all && !gone.empty())
    return fmt::format("the jobs {} of {} are gone despite keep", fmt::join(gone, ", "), name);
  if (gone.size() <= queue.queue.jobs.lost + expired) return {};
  return fmt::format("the jobs {} of {} are gone, and it counts {} as lost and {} as expired", fmt::join(gone, ", "),
                     name, queue.queue.jobs.lost, queue.expired);
}

}  // namespace sluice::client::sim::combined
