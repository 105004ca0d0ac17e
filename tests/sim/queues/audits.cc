#include "tests/sim/queues/audits.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "broker/api/queue_api.h"
#include "broker/core/queues/spool_id.h"
#include "tests/broker/caller.h"

namespace sluice::broker::sim::queues {
namespace {

using ShownJobs = std::multiset<std::tuple<PartitionNumber, Offset, JobState, std::uint32_t>>;

/// The jobs that have been read.
ShownJobs jobs_of(const Queue& queue) {
  ShownJobs jobs;
  for (const auto& [partition, history] : queue.histories)
    for (const PlacedJob& job : history.state().jobs) jobs.emplace(partition, job.offset, job.state, job.attempts);
  return jobs;
}

void check_record(Scene& scene, PartitionNumber partition, const JobFacts& job) {
  if (job.record.empty()) return;
  const auto records = records_in(scene, {job.record});
  if (records.size() != 1 || records.front().second.hash != scene.logs[partition].records.at(job.offset).hash)
    scene.violate(fmt::format("wrong record: an operator sees another one for job {}", job.offset.value));
}

void peek_on(Scene& scene, ShardServices& api, const Queue& queue, std::string cursor, ShownJobs seen,
             const Done& reply) {
  const JobPeek peek{{}, std::move(cursor), static_cast<std::uint32_t>(3 + scene.random.below(20))};
  api.queues().peek(
      kSomebody, queue.name, peek, [&, seen = std::move(seen), reply](const Result<JobPage>& page) mutable {
        if (!page) return reply(fail(page.error()));
        for (const auto& [topic, index, job] : page->jobs) {
          const PartitionNumber partition = topic != kFirstAddress.topic ? kInvoices
                                            : index.value == 0           ? kMail
                                                                         : kAdded;
          const History& history = queue.histories.at(partition);
          check_record(scene, partition, job);
          if (job.offset < history.state().next && (!job.record.empty() || history.may_be_compacted(job.offset)))
            seen.emplace(partition, job.offset, job.state, job.attempts);
        }
        if (!page->cursor.empty()) return peek_on(scene, api, queue, page->cursor, std::move(seen), reply);
        scene.counts["peeked jobs"] += seen.size();
        reply(seen == jobs_of(queue) ? Result<void>() : fail(Errc::not_ready, "it shows other jobs"));
      });
}

Result<void> compare_figures(const Queue& queue, const QueueSummary& summary) {
  const ShownJobs jobs = jobs_of(queue);
  const auto count = [&](JobState state) {
    return static_cast<std::uint64_t>(
        std::ranges::count(jobs, state, [](const auto& job) { return std::get<JobState>(job); }));
  };
  if (summary.dead == count(JobState::dead) && summary.waiting == count(JobState::waiting) &&
      summary.running + summary.blocked == 0)
    return {};
  return fail(Errc::not_ready, "it has other figures");
}

Replica* replica_of(Scene& scene, NodeId node, RaftGroupId group) {
  for (NodeLife* const life : scene.wire.nodes())
    if (life->api(0).self() == node) return life->find_replica(group);
  return nullptr;
}

void read_spool(Scene& scene, const Witness& witness, NodeId node, RaftGroupId group, PartitionId spool, Offset from) {
  scene.wire.call<ReadResult>(
      {fmt::format("reading a spool of node {}", node.value)},
      [=, &scene](ShardServices&, const Reply<ReadResult>& reply) {
        Replica* const replica = replica_of(scene, node, group);
        if (const Partition* const partition = replica != nullptr ? replica->find(spool) : nullptr)
          replica->read_applied(spool, std::max(from, partition->state.start_offset()), 1U << 20, reply);
      },
      [=, &scene, &witness](const Result<ReadResult>& read) {
        if (!read && read.error().code != Errc::offset_out_of_range) return scene.unexpected(read.error());
        if (!read) return read_spool(scene, witness, node, group, spool, from);
        for (const SharedBytes& batch : read->batches)
          if (!witness.is_true(spool, batch))
            return scene.violate(fmt::format("unequal replicas: a spool of node {} has other jobs", node.value));
        if (read->batches.empty()) return;
        read_spool(scene, witness, node, group, spool, parse_batch_header(read->batches.back())->next_offset());
      });
}

}  // namespace

void audit_job(Scene& scene, const Queue& queue, PartitionNumber partition, Offset offset) {
  const Address& at = kAddresses[partition];
  const JobQuestion question{queue.name, {std::string(at.topic), at.partition, offset}, true, true};
  scene.wire.call<JobFacts>(
      {fmt::format("looking up job {} of {} in partition {}", offset.value, queue.name, partition)},
      [question](ShardServices& api, const auto& reply) { api.queues().look_up(kSomebody, question, reply); },
      [=, &scene, &queue](const Result<JobFacts>& job) {
        if (queue.deleted) return;
        if (!job) return scene.unexpected(job.error());
        ++scene.counts["look-ups"];
        check_record(scene, partition, *job);
        const History& history = queue.histories.at(partition);
        if (job->state == JobState::finished &&
            std::ranges::count(history.state().jobs, offset, &PlacedJob::offset) > 0)
          scene.violate(fmt::format("vanished job: a look-up misses job {} of {} in partition {}", offset.value,
                                    queue.name, partition));
      });
}

void audit_queue(Scene& scene, const Queue& queue) {
  scene.wire.call<void>(
      {"peeking at " + queue.name},
      [&](ShardServices& api, const Done& reply) { peek_on(scene, api, queue, "", {}, reply); },
      scene.expect<void>([] {}));
  scene.wire.call<void>(
      {"describing " + queue.name},
      [&](ShardServices& api, const Done& reply) {
        api.queues().describe(kSomebody, queue.name, [&queue, reply](const Result<DescribedQueue>& described) {
          reply(described ? compare_figures(queue, described->summary) : fail(described.error()));
        });
      },
      scene.expect<void>([] {}));
}

void audit_spools(Scene& scene, const Witness& witness, NodeLife& node) {
  for (const Replica* const replica : node.replicas())
    for (const auto& [id, partition] : replica->partitions())
      if (is_spool(id)) read_spool(scene, witness, node.api(0).self(), replica->group(), id, Offset(0));
}

}  // namespace sluice::broker::sim::queues
