#include "tests/sim/queues/witness.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/core/cluster/spread.h"
#include "broker/core/queues/spool_batch.h"
#include "broker/core/queues/spool_id.h"
#include "broker/group/queue_machine.h"
#include "broker/group/run_entries.h"
#include "protocol/base/log.h"

namespace sluice::broker::sim::queues {
namespace {

Offset start_of(const Replica& replica, const PartitionId& partition) {
  return replica.partitions().at(partition)->state.start_offset();
}

/// `7w2s` is job 7. It waits after 2 attempts, and its record is in the spool; `S` would be a run.
std::string jobs_text(const AppliedQueue& state) {
  constexpr std::string_view kStates = "rRwbd", kPlaces[] = {"", "s", "S"};
  std::string text;
  for (const PlacedJob& job : state.jobs)
    text += fmt::format(" {}{}{}{}", job.offset.value, kStates[static_cast<std::size_t>(job.state)], job.attempts,
                        kPlaces[static_cast<std::size_t>(job.place)]);
  return text;
}

}  // namespace

std::size_t groups_sharing_limits(NodeLife& node) {
  return groups_sharing_budget(node.api(0).cluster(), node.api(0).self(), 0);
}

void Witness::applied(const Replica& replica, const SharedBytes& entry) {
  if (replica.group() == kControllerGroup || scene_.over || !scene_.violation().empty()) return;
  LogIndex& newest = newest_[replica.group()];
  const bool is_first = replica.applied_index() > newest;
  newest = std::max(newest, replica.applied_index());
  if (is_first)
    for (NodeLife* const node : scene_.wire.nodes())
      fewest_groups_ = std::min(fewest_groups_, groups_sharing_limits(*node));
  bool only_appends = true;
  for (EntryReader reader = EntryReader::open(entry).value(); !reader.done();) {
    const auto command = reader.next().value();
    const auto* const append = std::get_if<AppendCommand>(&command);
    only_appends &= !std::holds_alternative<Command>(command);
    if (const auto* const run = std::get_if<AppendRunCommand>(&command); run != nullptr && is_first)
      for (const BatchHeader& header : run->batches)
        appended(run->partition, written_.at({run->partition, header.base_offset, header.leader_epoch}));
    if (append != nullptr && is_first)
      appended(append->partition, entry.slice(append->batch_offset, append->batch.size()));
  }
  if (only_appends) return;
  std::size_t all = 0;
  for (const auto& [attached, state] : replica.queues().all()) {
    const std::size_t hash = std::hash<std::string>()(encode_queue(*state));
    all += hash;
    if (is_first) judge(replica, *state, hash);
  }
  if (hashes_.try_emplace({replica.group(), replica.applied_index()}, all).first->second != all)
    scene_.violate(fmt::format("unequal replicas: the queues of group {} after entry {}", replica.group().value,
                               replica.applied_index().value));
  if (!is_first) ++scene_.counts["states compared"];
}

// ---- Records ----

void Witness::written(const SharedBytes& entry) {
  for_each_append(entry, [this](const AppendCommand& append) {
    const BatchHeader header = parse_batch_header(append.batch).value();
    written_[{append.partition, header.base_offset, header.leader_epoch}] = SharedBytes::copy_of(append.batch);
  });
}

void Witness::appended(const PartitionId& id, const SharedBytes& batch) {
  if (is_spool(id)) {
    ++scene_.counts["appends to spools"];
    return spools_[id].merge(copies_in(batch));
  }
  const PartitionNumber partition = scene_.number_of(id);
  if (partition == kAddresses.size()) return;
  using enum TrueRecord::Fate;
  auto& records = scene_.logs[partition].records;
  const BatchHeader header = parse_batch_header(batch).value();
  std::vector<Offset>& transaction = transactions_[{partition, header.producer_id}];
  if (header.control()) {
    for (const Offset offset : std::exchange(transaction, {}))
      records[offset].fate = parse_marker(batch)->decision == Decision::commit ? committed : aborted;
    return;
  }
  for (auto& [offset, record] : records_in(scene_, {batch})) {
    record.fate = header.transactional() ? open : committed;
    if (header.transactional()) transaction.push_back(offset);
    log_debug("---- record {} of partition {} has key {}, and is due after {} ms", offset.value, partition,
              record.key.value_or("none"),
              std::max(record.due.value_or(WallTime(0)) - scene_.true_time(), -Millis(999)).count());
    records[offset] = std::move(record);
  }
}

Witness::Copies Witness::copies_in(const SharedBytes& batch) {
  Copies copies;
  for (const SpooledJob& job : read_spool_batch(batch).value_or(std::vector<SpooledJob>()))
    copies[job.place] = {job.record.offset, job.attempts, job.bytes, true_record_of(job.record).hash};
  return copies;
}

bool Witness::is_true(const PartitionId& spool, const SharedBytes& batch) const {
  const Copies copies = copies_in(batch);
  return !copies.empty() &&
         std::ranges::all_of(copies, [&](const auto& copy) { return spools_.at(spool).at(copy.first) == copy.second; });
}

std::uint64_t Witness::bytes_from(const PartitionId& spool, Offset place) const {
  std::uint64_t bytes = 0;
  if (const auto copies = spools_.find(spool); copies != spools_.end())
    for (auto at = copies->second.lower_bound(place); at != copies->second.end(); ++at) bytes += at->second.bytes;
  return bytes;
}

std::uint64_t Witness::live_bytes(const QueueState& state) const {
  std::uint64_t bytes = state.runs.bytes();
  for (const auto& [from, range] : state.jobs.ranges())
    if (range.job.is_spooled()) bytes += spools_.at(*state.spool).at(range.job.place).bytes;
  return bytes;
}

// ---- States ----

void Witness::judge(const Replica& replica, const QueueState& state, std::size_t hash) {
  Queue& queue = *std::ranges::find(scene_.queues, state.name, &Queue::name);
  const PartitionNumber partition = scene_.number_of(state.partition);
  if (queue.deleted) return;
  if (!queue.histories.contains(partition)) {
    const auto violate = [this, &queue, partition](const std::string& what) {
      scene_.violate(fmt::format("{} ({}, partition {})", what, queue.name, partition));
    };
    const auto count = [this](std::string_view event) { ++scene_.counts[event]; };
    queue.histories.try_emplace(
        partition, History::Surroundings{scene_.logs[partition], queue.orders, scene_.wrong_clock, violate, count},
        limits(), facts_of(replica, state));
  }
  History& history = queue.histories.at(partition);
  history.set_limits(limits());
  const bool changed = std::exchange(judged_.try_emplace(&history, hash).first->second, hash) != hash;
  AppliedQueue facts = facts_of(replica, state);
  if (!changed && facts.start == history.state().start) return;
  if (log_enabled(base::LogLevel::debug))
    log_debug("---- {} us, {} in partition {}: term {}, start {}, next {}, counts {}, {} runs,{}",
              scene_.wire.now().count() / 1000, queue.name, partition, facts.term.value, facts.start.value,
              facts.next.value, fmt::join(facts.counted, "/"), facts.runs, jobs_text(facts));
  constexpr std::array<std::string_view, kExits> kEvents{"done jobs", "purged jobs", "expired jobs", "lost jobs"};
  for (std::size_t exit = 0; exit < kExits; ++exit)
    if (const std::uint64_t more = facts.counted[exit] - history.state().counted[exit])
      scene_.counts[kEvents[exit]] += more;
  scene_.last_changed = partition;
  history.applied(std::move(facts), scene_.true_time());
}

AppliedQueue Witness::facts_of(const Replica& replica, const QueueState& state) {
  using enum PlacedJob::Place;
  AppliedQueue facts{state.rules, replica.log().applied_term(), start_of(replica, state.partition), state.next};
  facts.counted = {state.tally(JobEvent::done).count, state.tally(JobEvent::purged).count,
                   state.tally(JobEvent::expired).count, state.tally(JobEvent::lost).count};
  facts.runs = state.runs.size();
  facts.memory_bytes = state.jobs.memory_bytes();
  for (const auto& [from, range] : state.jobs.ranges()) {
    const OpenJob& job = range.job;
    const JobLease lease = job.lease ? *job.lease : JobLease();
    if (job.is_spooled() && copy_at(replica, state, job.place).job != from)
      scene_.violate(fmt::format("wrong record: job {} of {} has another's place", from.value, state.name));
    for (Offset offset = from; offset < range.to; offset = offset.next())
      facts.jobs.push_back({offset, job.state, job.attempts, job.is_spooled() ? open_in_spool : open, lease.number,
                            lease.worker, lease.kind});
  }
  for (const SpoolRun* at = state.runs.from(Offset(0)); at != nullptr; at = state.runs.from(at->last.next()))
    for (Offset place = at->next(); place <= at->last; place = place.next()) {
      const Copy copy = copy_at(replica, state, place);
      if (copy.job < at->lowest || copy.job > at->highest)
        scene_.violate(fmt::format("vanished job: no look-up finds job {} of {}", copy.job.value, state.name));
      facts.jobs.push_back({copy.job,
                            is_dead(at->kind)              ? JobState::dead
                            : at->kind == RunKind::blocked ? JobState::blocked
                                                           : JobState::waiting,
                            at->kind == RunKind::redriven ? 0
                            : at->amended                 ? at->attempts
                                                          : copy.attempts,
                            run});
    }
  return facts;
}

Witness::Copy Witness::copy_at(const Replica& replica, const QueueState& state, Offset place) {
  const Copies& copies = spools_[state.spool.value()];
  const auto copy = copies.find(place);
  if (copy != copies.end() && place >= start_of(replica, *state.spool)) return copy->second;
  scene_.violate(fmt::format("vanished job: the spool of {} lacks place {}", state.name, place.value));
  return {};
}

/// A few jobs may be open without memory, and as many due jobs beyond all limits. One move may exceed the limit of runs.
JobLimits Witness::limits() const {
  const QueueOptions& options = scene_.options;
  return {.open_jobs = options.most_open_jobs + options.least_open_jobs,
          .runs = options.spool.most_runs / fewest_groups_ + 1,
          .memory_bytes = options.memory_bytes / fewest_groups_ + 2 * options.least_open_jobs * kJobRangeBytes,
          .bytes_of_split = 3 * kJobRangeBytes};
}

}  // namespace sluice::broker::sim::queues
