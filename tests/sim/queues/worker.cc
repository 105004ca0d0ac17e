// Worker: its sessions and their requests.
#include "tests/sim/queues/worker.h"

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"
#include "tests/broker/caller.h"

namespace sluice::broker::sim::queues {
namespace {
constexpr Nanos kWayToWorker = std::chrono::microseconds(300);
}

struct Worker::Link final : WorkSink, std::enable_shared_from_this<Link> {
  Link(Worker& of, NodeLife& at) : worker(of), node(&at) {}

  void ready() override {
    has_jobs = is_called = true;
    worker.scene_.wire.within(kWayToWorker, [&of = worker] { of.send(); });
  }
  void ended(const Error& why) override { worker.failed(shared_from_this(), why); }
  bool has(PartitionNumber partition) const { return std::ranges::count(partitions, partition) > 0; }

  Worker& worker;
  NodeLife* node;  ///< nullptr: the link has ended
  std::vector<PartitionNumber> partitions;
  std::unique_ptr<WorkSession> session;
  bool has_jobs = false, is_called = false, takes = false;
};

Worker::Worker(Scene& scene, Queue& queue, WorkerKind kind)
    : scene_(scene), queue_(queue), is_member_(kind == WorkerKind::kafka), parallel_(1 + scene.random.below(10)) {
  begin_anew();
}

template <class Answer, class Then>
auto Worker::over(const LinkPtr& link, Then then) {
  return [this, link, then = std::move(then)](Answer answer) {
    scene_.wire.within(kWayToWorker, [this, link, then, answer = std::move(answer)] {
      if (!scene_.winding_down && scene_.random.one_in(80)) drop(link);
      if (link->node == nullptr || queue_.deleted || scene_.over) return;
      then(answer);
      send();
    });
  };
}

// ---- Sessions ----

/// No request has a time limit. So a request that a node never answers keeps its jobs from finishing.
void Worker::tick() {
  Random& random = scene_.random;
  if (scene_.over || (queue_.deleted && random.one_in(4))) return begin_anew();
  if (!scene_.winding_down && random.one_in(50)) random.one_in(2) ? close() : begin_anew();
  for (const LinkPtr& link : std::vector(links_)) {
    const auto has_moved = [&](PartitionNumber partition) {
      return scene_.wire.leader_of(kAddresses[partition], Manner::current) != link->node;
    };
    if (random.one_in(8) && std::ranges::any_of(link->partitions, has_moved)) drop(link);
  }
  for (const PartitionNumber partition : scene_.partitions_of(queue_))
    if (std::ranges::none_of(links_, [&](const LinkPtr& link) { return link->has(partition); })) connect(partition);
  send();
  scene_.wire.within(scene_.options.lease / 3, [this] { tick(); });
}

void Worker::connect(PartitionNumber partition) {
  NodeLife* const node = scene_.wire.leader_of(kAddresses[partition], Manner::rough);
  if (node == nullptr) return;
  const auto link = std::make_shared<Link>(*this, *node);
  const auto found = std::ranges::find(links_, node, &Link::node);
  const LinkPtr old = found == links_.end() ? nullptr : *found;
  if (old) link->partitions = old->partitions;
  link->partitions.push_back(partition);
  WorkRequest request{queue_.name, queue_.id, id_, is_member_ ? WorkerKind::kafka : WorkerKind::native};
  for (const PartitionNumber each : link->partitions) request.partitions.push_back(scene_.ids[each]);
  if (old && is_member_) {
    if (!old->session || old->takes) return;
    old->partitions = link->partitions;
    old->has_jobs = true;
    return old->session->set_partitions(request.partitions);
  }
  if (old) drop(old);
  if (!is_member_) request.generation = ++generation_;
  for (const JobPtr& job : jobs_)
    if (!is_member_ && link->has(job->partition)) request.held.push_back(held(*job));
  log_debug("---- {} us, worker {} of {} connects to node {} for partition {}", scene_.wire.now().count() / 1000,
            id_.value, queue_.name, node->api(0).self().value, partition);
  links_.push_back(link);
  node->before_end([this, link] { drop(link); });
  scene_.wire.any_shard(*node).work().open(kSomebody, std::move(request),
                                           [this, link](Result<std::unique_ptr<WorkSession>> opened) {
                                             if (link->node == nullptr) return;
                                             if (!opened) return failed(link, opened.error());
                                             link->session = std::move(*opened);
                                             link->session->start(*link);
                                             if (is_member_) link->ready();
                                           });
}

/// The connection ends.
void Worker::drop(const LinkPtr& link) {
  link->session.reset();
  if (std::exchange(link->node, nullptr) == nullptr) return;
  log_debug("---- {} us, worker {} loses a connection", scene_.wire.now().count() / 1000, id_.value);
  std::erase(links_, link);
  const WallTime returns_by = scene_.true_time() + (is_member_ ? Millis(0) : scene_.options.return_within);
  for (const JobPtr& job : std::vector(jobs_)) {
    if (!job->by_key) trust(*job, std::min(job->trusted_until, returns_by));
    if (!link->has(job->partition)) continue;
    job->asking = false;
    job->abandoned = is_member_;
    if (is_member_ && job->outcome != JobOutcome::renew) forget(job);
  }
}

void Worker::close() {
  log_debug("---- {} us, worker {} closes", scene_.wire.now().count() / 1000, id_.value);
  ++scene_.counts["workers that closed"];
  for (const JobPtr& job : jobs_)
    history_of(*job).sends(job->ticket, is_member_ ? JobOutcome::retry : JobOutcome::postpone, {}, scene_.true_time());
  for (const LinkPtr& link : std::exchange(links_, {})) {
    link->node = nullptr;
    if (link->session) link->session->close([link] { link->session.reset(); });
  }
  begin_anew();
}

/// Another process takes the worker's place.
void Worker::begin_anew() {
  for (const LinkPtr& link : std::vector(links_)) drop(link);
  jobs_.clear();
  id_ = WorkerId(++scene_.counts["workers"] * 10 + (is_member_ ? 1 : 0));
}

void Worker::failed(const LinkPtr& link, const Error& error) {
  log_debug("---- worker {} hears: {}", id_.value, error.message);
  if (!scene_.wire.may_be_retried(error.code) && !(error.code == Errc::unknown_queue && queue_.deleted))
    scene_.unexpected(error);
  drop(link);
}

bool Worker::reaches(const Link& link) const {
  return link.session && std::ranges::count(scene_.wire.nodes(), link.node) > 0;
}

// ---- Requests ----

void Worker::send() {
  if (!links_.empty()) std::ranges::rotate(links_, links_.begin() + 1);
  for (const LinkPtr& link : links_) {
    // A member names no lease. So an outcome that overtook a take could end the wrong one.
    if (!reaches(*link) || (is_member_ && link->takes)) continue;
    settle(link);
    take(link);
  }
}

void Worker::take(const LinkPtr& link) {
  Random& random = scene_.random;
  const auto busy = static_cast<std::size_t>(std::ranges::count(jobs_, JobOutcome::renew, &Job::outcome));
  const auto places = static_cast<std::uint32_t>(parallel_ - std::min(parallel_, busy));
  if (link->takes || !link->has_jobs || (places == 0 && (is_member_ || !link->is_called))) return;
  link->takes = true;
  link->has_jobs = link->is_called = false;
  const TakeRequest request{places, random.one_in(4) ? 1 + random.below(500) : 1U << 20,
                            is_member_ && random.one_in(2)};
  link->session->take(request, over<TakenJobs>(link, [=, this, asked = scene_.true_time()](const TakenJobs& taken) {
                        link->takes = false;
                        link->has_jobs |= taken.more;
                        std::int64_t jobs = 0;
                        for (const TakenPart& part : taken.parts) {
                          for (const LeasedJobs& some : part.jobs) jobs += some.range.to.value - some.range.from.value;
                          receive(part, asked);
                        }
                        if (jobs > request.most_jobs && !request.to_end_of_batch)
                          scene_.violate("beyond a limit: a worker gets more jobs than it has asked for");
                        for (const TakenPart& part : taken.parts)
                          if (part.error) failed(link, *part.error);
                      }));
}

void Worker::settle(const LinkPtr& link) {
  const WallTime now = scene_.true_time();
  std::vector<JobPtr> jobs;
  std::vector<Settlement> settlements;
  for (const JobPtr& job : jobs_) {
    const bool runs = job->outcome == JobOutcome::renew;
    if (!link->has(job->partition) || job->asking || job->abandoned) continue;
    if (runs && (!job->renews || job->trusted_until > now + job->lease * 2 / 3)) continue;
    if (!runs) history_of(*job).sends(job->ticket, job->outcome, job->after, now);
    log_debug("---- {} us, worker {} sends outcome {} of job {} in partition {}", scene_.wire.now().count() / 1000,
              id_.value, static_cast<int>(job->outcome), job->ticket.offset.value, job->partition);
    job->asking = true;
    jobs.push_back(job);
    const std::string reason(scene_.random.one_in(3) && !is_member_ ? scene_.random.below(300) : 0, 'x');
    settlements.push_back({held(*job), job->outcome, reason, job->after});
  }
  if (jobs.empty()) return;
  link->session->settle(settlements, over<Settled>(link, [=, this](const Settled& errors) {
                          for (std::size_t nth = 0; nth < jobs.size(); ++nth) {
                            const std::optional<Error>& error = errors.at(nth);
                            if (error && error->code != Errc::lease_lost) return failed(link, *error);
                            // Without `per_key`, a deposed leader may confirm a renewal.
                            const Replica* const at = replica_on(*link->node, kAddresses[jobs[nth]->partition]).replica;
                            const bool leads =
                                at != nullptr && at->ready() && at->log().term() >= history_of(*jobs[nth]).state().term;
                            settled(jobs[nth], settlements[nth].outcome, !error,
                                    leads || jobs[nth]->by_key ? std::optional(now) : std::nullopt);
                          }
                        }));
}

}  // namespace sluice::broker::sim::queues
