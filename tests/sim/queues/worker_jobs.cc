// Worker: the jobs that it holds.
#include <algorithm>

#include "protocol/base/log.h"
#include "tests/sim/queues/worker.h"

namespace sluice::broker::sim::queues {

/// Java's client needs records and ranges that ascend together.
void Worker::receive(const TakenPart& part, WallTime asked) {
  if (!queue_.histories.contains(scene_.number_of(part.partition)))
    return scene_.violate("false job: no replica has applied its queue");
  const auto records = records_in(scene_, part.batches);
  auto record = records.begin();
  for (const LeasedJobs& some : part.jobs)
    for (Offset offset = some.range.from; offset < some.range.to; offset = offset.next(), ++record) {
      if (record == records.end() || record->first != offset ||
          (record != records.begin() && std::prev(record)->first >= offset))
        return scene_.violate("wrong record: the jobs and the records of a take do not ascend together");
      const auto job = std::make_shared<Job>(
          Job{scene_.number_of(part.partition), {offset, some.lease, asked}, part.lease, part.by_key});
      log_debug("---- {} us, worker {} gets job {} of {} in partition {}", scene_.wire.now().count() / 1000, id_.value,
                offset.value, queue_.name, job->partition);
      for (const JobPtr& old : std::vector(jobs_))
        if (is_member_ && old->partition == job->partition && old->ticket.offset == offset) forget(old);
      history_of(*job).delivered(job->ticket, id_, some.attempt, record->second.hash);
      trust(*job, asked + part.lease);
      ++scene_.counts[is_member_ ? "jobs of members" : "jobs of native workers"];
      jobs_.push_back(job);
      run(job, record->second.hash % 16 == 0);
    }
  if (record != records.end()) scene_.violate("wrong record: a take has a record without a job");
}

void Worker::run(const JobPtr& job, bool is_poison) {
  const bool is_long = !scene_.winding_down && scene_.random.one_in(14);
  job->renews = !is_long || !scene_.random.one_in(3);
  const Step end = [=, this] {
    if (std::ranges::count(jobs_, job) == 0) return;
    job->abandoned ? forget(job) : choose_outcome(*job, is_poison);
    send();
  };
  if (scene_.winding_down || (!is_long && scene_.random.one_in(2))) return choose_outcome(*job, is_poison);
  scene_.wire.within(is_long ? Nanos(3 * job->lease) : scene_.pace / 4, end);
}

void Worker::choose_outcome(Job& job, bool is_poison) {
  Random& random = scene_.random;
  job.outcome = JobOutcome::done;
  if (scene_.winding_down || (!is_poison && !random.one_in(3))) return;
  job.outcome = random.one_in(5) ? JobOutcome::reject : JobOutcome::retry;
  if (is_member_ || job.outcome == JobOutcome::reject) return;
  if (random.one_in(3)) job.outcome = JobOutcome::postpone;
  if (random.one_in(2)) job.after = scene_.up_to(4 * scene_.pace);
}

/// `renewed` is the time from which a confirmed renewal counts; nullopt: it proves nothing.
void Worker::settled(const JobPtr& job, JobOutcome outcome, bool confirmed, std::optional<WallTime> renewed) {
  History& history = history_of(*job);
  job->asking = false;
  if (!confirmed) ++scene_.counts["lost leases"];
  if (outcome != JobOutcome::renew) {
    if (confirmed) history.confirmed(job->ticket);
    return forget(job);
  }
  job->renews = confirmed && renewed;
  if (job->renews) {
    ++scene_.counts["renewals"];
    trust(*job, *renewed + job->lease);
  }
  if (!confirmed && !is_member_) history.refused(job->ticket, scene_.true_time());
}

void Worker::trust(Job& job, WallTime until) {
  job.trusted_until = until;
  history_of(job).trusts(job.ticket, until);
}

void Worker::forget(const JobPtr& job) {
  trust(*job, std::min(job->trusted_until, scene_.true_time()));
  std::erase(jobs_, job);
}

HeldJobs Worker::held(const Job& job) const {
  const auto& [offset, lease, asked] = job.ticket;
  return {scene_.ids[job.partition], {offset, offset.next()}, is_member_ ? std::nullopt : std::optional(lease)};
}

}  // namespace sluice::broker::sim::queues
