#include "broker/shard/shard.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/queues/spool_id.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/shard/applied_notes.h"
#include "broker/shard/checkpoint_schedule.h"
#include "broker/shard/compactor.h"
#include "broker/shard/copies.h"
#include "broker/shard/damage/healer.h"
#include "broker/shard/group_directories.h"
#include "broker/shard/journal_size.h"
#include "broker/shard/reclaimer.h"
#include "broker/shard/restarts.h"
#include "protocol/base/log.h"
#include "storage/log/file_pool.h"

namespace sluice::broker {
namespace {

/// Quiet time after which the journal's last flush is marked as durable: more than a client takes to send the next
/// record.
constexpr Nanos kIdleMarkAfter = std::chrono::milliseconds(10);
constexpr Nanos kLongestJournalWrite = std::chrono::seconds(30);

bool journal_is_beside_data(const ShardOptions& options) {
  return options.journal.directory.starts_with(options.data_directory + "/");
}

ShardOptions fit_to_disk(ShardOptions options, storage::Disk& disk) {
  options.journal.ahead_bytes = options.reserve_bytes / 4 / storage::kDiskBlock * storage::kDiskBlock;
  std::string directory = options.journal.directory;  // it may not be there yet
  auto space = disk.space(directory);
  for (std::size_t slash; !space && (slash = directory.rfind('/')) != std::string::npos && slash > 0;) {
    directory.resize(slash);
    space = disk.space(directory);
  }
  if (!space) return options;
  const std::uint64_t asked = options.journal.capacity_bytes;
  options.journal = fit_journal(options.journal, {space->total_bytes, options.shards, journal_is_beside_data(options)});
  options.log.run_space_bytes = options.journal.capacity_bytes;
  if (options.journal.capacity_bytes < asked && options.id == ShardId(0))
    log_info("the journal takes {} MiB instead of {} MiB, since its disk has {} MiB in all",
             options.journal.capacity_bytes * options.shards >> 20, asked * options.shards >> 20,
             space->total_bytes >> 20);
  return options;
}

}  // namespace

Shard::Shard(ShardOptions options, ShardSeams seams)
    : options_(fit_to_disk(std::move(options), seams.disk)),
      seams_(std::move(seams)),
      directories_(
          std::make_unique<GroupDirectories>(seams_.disk, options_.data_directory, options_.id, options_.shards)),
      journal_(std::make_unique<storage::Journal>(seams_.disk, seams_.random, options_.journal, *this, &seams_.clock)),
      context_{.self = options_.node,
               .cluster_id = options_.cluster_id,
               .disk = seams_.disk,
               .journal = *journal_,
               .clock = seams_.clock,
               .random = seams_.random,
               .observer = seams_.observer,
               .files = storage::make_file_pool(seams_.disk, options_.max_open_files, options_.max_tail_bytes),
               .memory = std::make_shared<storage::MemoryPool>(options_.max_memory_topic_bytes),
               .producers = seams_.producers,
               .log_options = options_.log,
               .raft_options = options_.raft,
               .max_entry_bytes = std::min<std::size_t>(options_.journal.flush_bytes - storage::kDiskBlock,
                                                        options_.journal.max_entry_bytes),
               .max_unspilled_bytes = options_.max_unspilled_bytes,
               .direct_writes = options_.direct_writes,
               .failed = {},
               .wake = {},
               .no_space = {},
               .send = std::move(seams_.send),
               .witness = options_.witness,
               .counters = {}},
      space_(seams_.disk, seams_.clock, fmt::format("{}/shard-{}", options_.data_directory, options_.id.value),
             {.min_free_bytes = options_.min_free_bytes,
              .reserve_bytes = options_.reserve_bytes,
              .journal_bytes = options_.journal.capacity_bytes * options_.shards},
             std::move(seams_.unspilled)),
      compactor_(std::make_unique<Compactor>(replicas_, context_, space_, *seams_.written, options_.compaction)),
      healer_(std::make_unique<Healer>(DamageSite{replicas_, context_, space_, seams_.ask},
                                       fmt::format("{}/shard-{}/scrub", options_.data_directory, options_.id.value),
                                       options_.scrub_period)),
      checkpoints_(
          std::make_unique<CheckpointSchedule>(site(), *compactor_, spill_pace_, std::bind_front(&Shard::fatal, this))),
      copies_(std::make_unique<Copies>(site(), seams_.ask, *checkpoints_, *compactor_, *healer_,
                                       std::bind_front(&Shard::open_after_copy, this))),
      reclaimer_(std::make_unique<Reclaimer>(replicas_, copies_->copiers(), context_, seams_.ask, *directories_)),
      restarts_(std::make_unique<Restarts>(site(), *directories_, *copies_, *checkpoints_,
                                           std::bind_front(&Shard::open_alone, this))) {
  if (!journal_is_beside_data(options_))
    journal_disk_.emplace(seams_.disk, seams_.clock, options_.journal.directory,
                          SpaceLimits{.journal_bytes = options_.journal.capacity_bytes * options_.shards}, nullptr);
  context_.wake = [this] { seams_.wake(); };
  context_.no_space = [this](const Error& error) { space_.write_refused(error.message); };
  context_.disk_full = [this] { return disk_full(); };
  context_.failed = [this](RaftGroupId group, const Error& error, bool is_fatal) {
    if (is_fatal) fatal({error.code, fmt::format("group {}: {}", group.value, error.message)});
  };
  for (RaftGroupId group : options_.groups)
    replicas_.push_back(std::make_unique<Replica>(group, group_directory(group), context_));
}

Shard::~Shard() = default;

std::string Shard::group_directory(RaftGroupId group) const { return directories_->path_of(group); }

Replica* Shard::replica(RaftGroupId group) {
  for (auto& replica : replicas_)
    if (replica->group() == group) return replica.get();
  return nullptr;
}

bool Shard::ready() const {
  return std::ranges::all_of(replicas_, [](const auto& replica) { return replica->ready(); });
}

std::size_t Shard::memory_bytes() const {
  std::size_t bytes = context_.memory->allocated_bytes();
  for (const auto& replica : replicas_) bytes += replica->queued_bytes() + replica->unspilled_bytes();
  return bytes;
}

ShardReport Shard::report() const {
  ShardReport report;
  report.counters = context_.counters;
  report.journal = journal_->stats();
  const storage::Journal::Usage usage = journal_->usage();
  report.journal_used_bytes = usage.used_bytes;
  report.journal_capacity_bytes = usage.capacity_bytes;
  report.journal_memory_bytes = journal_->memory_bytes();
  report.logs = storage::log_stats(*context_.files);
  report.memory_topic_bytes = context_.memory->allocated_bytes();
  report.groups = replicas_.size();
  for (const auto& replica : replicas_) {
    report.groups_led += replica->ready() ? 1 : 0;
    for (const auto& [id, partition] : replica->partitions()) {
      report.partitions += is_spool(id) ? 0 : 1;
      if (!partition->log || !partition->state.settings().has_share()) continue;
      const storage::PartitionLog::Files files = partition->log->files();
      report.telemetry_bytes += disk_bytes_of(files.bytes, files.segments) + partition->log->unspilled_bytes();
    }
    report.queued_bytes += replica->queued_bytes();
    report.unspilled_bytes += replica->unspilled_bytes();
  }
  report.disk_full = disk_full();
  report.clock_trusted = clocks_.trusted();
  compactor_->report(report);
  report.damage = damage_stats();
  return report;
}

DamageStats Shard::damage_stats() const { return healer_->stats(); }

Result<DamageReport> Shard::damage_of(RaftGroupId group, const PartitionId& partition, DamageRequest request) {
  return healer_->damage_of(group, partition, request);
}

bool Shard::checkpoint(RaftGroupId group) { return checkpoints_->begin(group); }

void Shard::fatal(const Error& error) {
  if (std::exchange(dead_, true)) return;
  for (auto& replica : replicas_) replica->stop_requests({Errc::leadership_lost, "the node stops: " + error.message});
  seams_.fatal(error);
}

// ---- The turn ----

bool Shard::turn() {
  if (dead_) return false;
  checkpoints_->drop_finished();
  // Leaders tick first: after a pause they must step down before they serve.
  bool worked = tick_due();
  worked |= seams_.disk.poll() > 0;
  if (durable_ && !dead_) {
    const std::uint64_t sequence = *std::exchange(durable_, std::nullopt);
    for (auto& replica : replicas_) replica->journal_durable(sequence);
    restarts_->journal_durable(sequence);
    worked = true;
  }
  // Applying comes first, because the next command of the queues waits for it.
  worked |= apply_committed();
  worked |= submit_pending();
  if (!dead_ && restarts_->has_work()) worked |= restarts_->step();
  if (!dead_) journal_->flush();
  // The disk takes the journal's write while the next runs are copied together.
  if (!dead_ && context_.direct_bytes > 0) worked |= seams_.disk.poll() > 0;
  for (auto& replica : replicas_)
    if (!dead_) worked |= replica->write_direct();
  for (auto& replica : replicas_)
    if (!dead_ && replica->forget_producers()) {
      worked = true;
      break;  // another group's in the next turn
    }
  if (!dead_ && context_.send) worked |= copies_->step();
  if (!dead_ && !leaving_.empty()) worked |= remove_closed();
  if (!dead_) relieve_pressure();
  worked |= checkpoints_->step();
  if (!dead_ && !draining_ && compactor_->has_work()) worked |= compactor_->step();
  if (!dead_ && !draining_ && healer_->has_work()) worked |= healer_->step();
  if (!dead_) arm_tick_timer();
  if (draining_ && !dead_) continue_drain();
  // The disk gets this turn's writes now. Otherwise it would be idle while the loop sends the answers.
  if (worked && !dead_) seams_.disk.poll();
  return worked;
}

bool Shard::apply_committed() {
  bool worked = false;
  std::vector<Replica*> recovering;
  for (auto& replica : replicas_) {
    if (replica->recovering())
      recovering.push_back(replica.get());
    else if (!dead_)
      worked |= replica->apply_committed();
  }
  // Groups share flushes. The group that is furthest behind reads first, so each flush is read about once.
  if (recovering.size() > 1) std::ranges::sort(recovering, {}, &Replica::next_place);
  for (Replica* replica : recovering)
    if (!dead_) worked |= replica->apply_committed();
  return worked;
}

/// Groups take turns, an entry each, and only as long as the journal can begin to write what they bring: so one that
/// has much to write costs the others about a flush, and a turn copies little more than one. The next turn begins with
/// the group that this one ended before.
bool Shard::submit_pending() {
  bool worked = false;
  std::size_t rounds = appends_allowed();
  const std::size_t first = first_in_turn_;
  if (!replicas_.empty()) first_in_turn_ = (first_in_turn_ + 1) % replicas_.size();
  bool append = rounds > 0;
  for (bool again = true; again && !dead_;) {
    again = false;
    for (std::size_t i = 0; i < replicas_.size() && !dead_; ++i) {
      const std::size_t nth = (first + i) % replicas_.size();
      // On a full disk they are let through, to be refused.
      const bool room = journal_->flushes_waiting() == 0 || journal_->waits_for_space();
      if (append && !room) {
        append = false;
        first_in_turn_ = nth;
      }
      again |= replicas_[nth]->submit_pending(append ? 1 : 0);
    }
    worked |= again;
    again &= append && --rounds > 0;
  }
  return worked;
}

/// Entries of appends that each group may make in this turn.
std::size_t Shard::appends_allowed() {
  append_room_ = journal_->append_room();
  if (draining_) return 0;
  const SteadyTime now = seams_.clock.steady();
  const std::size_t entries = pace_.entries(append_room_, journal_->capacity_bytes(), now);
  if (entries == AppendPace::kAll) return entries;
  const bool waiting = std::ranges::any_of(replicas_, [](const auto& replica) { return replica->wants_to_append(); });
  if (!waiting) return entries;
  if (entries > 0) pace_.appended(now);
  if (const auto again = pace_.again_at(); again && !next_append_.is_set()) next_append_.set(*again - now);
  return entries;
}

void Shard::journal_durable(std::uint64_t sequence) {
  durable_ = sequence;
  durable_at_ = seams_.clock.steady();
  arm_idle_mark();
  seams_.wake();
}

/// One timer at a time, however much becomes durable meanwhile.
void Shard::arm_idle_mark() {
  if (std::exchange(idle_mark_armed_, true)) return;
  seams_.clock.call_at(durable_at_ + kIdleMarkAfter, life_.guard([this] {
    if (dead_) return;
    idle_mark_armed_ = false;
    if (!journal_->clean()) return;  // what is under way arms it again
    if (seams_.clock.steady() < durable_at_ + kIdleMarkAfter) return arm_idle_mark();
    journal_->mark_idle();
    seams_.wake();
  }));
}

void Shard::journal_failed(const Error& error) { fatal(error); }

Millis Shard::next_tick(const Replica& replica) const {
  const Millis due = replica.next_timeout();
  return due >= followers_tick_from_ || replica.log().leads() ? due : followers_tick_from_;
}

bool Shard::tick_due() {
  bool worked = false;
  const auto now = std::chrono::duration_cast<Millis>(seams_.clock.steady());
  for (auto& replica : replicas_) {
    if (replica->stopped() || next_tick(*replica) > now) continue;
    replica->tick();
    worked = true;
  }
  return worked;
}

void Shard::arm_tick_timer() {
  SteadyTime next = SteadyTime::max();
  for (const auto& replica : replicas_)
    if (!replica->stopped()) next = std::min<SteadyTime>(next, next_tick(*replica));
  if (next == SteadyTime::max() || (next_tick_.is_set() && next >= tick_at_)) return;
  tick_at_ = next;
  next_tick_.set(next - seams_.clock.steady());
}

// ---- Housekeeping, once a second ----

void Shard::arm_housekeeping() {
  seams_.clock.call_after(options_.housekeeping, life_.guard([this] {
    if (dead_) return;
    housekeep();
    arm_housekeeping();
  }));
}

void Shard::housekeep() {
  const SteadyTime now = seams_.clock.steady();
  bool all_quiet = checkpoints_->look(now) && !compactor_->has_work();
  // Appends to memory topics are in no Raft log.
  all_quiet &= std::exchange(appends_seen_, context_.counters.appended_batches) == context_.counters.appended_batches;
  if (all_quiet && !checkpoints_->under_way() && !std::exchange(memory_freed_, true)) free_memory();
  if (memory_freed_) {  // what was still in use then
    journal_->trim_memory();
    storage::let_go(*context_.files);
    context_.memory->trim();
  }
  memory_freed_ &= all_quiet;
  context_.files->close_unused();
  context_.trickle.look(counted_writes_, 2 * std::size_t{journal_->options().flush_bytes});
  check_journal_write(now);
  const bool clock_trusted = trusts_clock();
  if (!draining_) compactor_->look(clock_trusted);
  if (!draining_) healer_->look();
  if (!draining_) reclaimer_->look();
  for (auto& replica : replicas_) {
    replica->expire_memory();
    replica->end_quiet_direct_writes();
  }
  if (now >= retention_due_) {
    retention_due_ = now + options_.retention_check;
    context_.key_tables.drop_idle(now);
    for (auto& replica : replicas_) replica->expire({clock_trusted, options_.producer_expiry_ms});
  }
  seams_.wake();
}

/// A disk that does not answer is as good as gone: nothing is acknowledged meanwhile, and nobody else can take over
/// while this process lives. Counted is the time in which the loop was there to look: a process that was stopped is not
/// ended.
void Shard::check_journal_write(SteadyTime now) {
  const std::uint64_t oldest = journal_->oldest_write();
  const Nanos passed = std::min<Nanos>(now - std::exchange(write_checked_, now), 2 * options_.housekeeping);
  slow_write_for_ = oldest != 0 && oldest == slow_write_ ? slow_write_for_ + passed : Nanos(0);
  slow_write_ = oldest;
  if (slow_write_for_ < kLongestJournalWrite) return;
  fatal({Errc::io_error,
         fmt::format("{}: a write has not ended for {} s: the disk does not answer", journal_->options().directory,
                     std::chrono::duration_cast<std::chrono::seconds>(slow_write_for_).count())});
}

/// An idle shard keeps nothing that it could read again: tails first, since they hold flush buffers.
void Shard::free_memory() {
  for (auto& replica : replicas_) {
    replica->drop_tails();
    replica->drop_kept_entries();
  }
  journal_->trim_memory();
  storage::let_go(*context_.files);
  context_.memory->trim();
  if (seams_.freed) seams_.freed();
}

bool Shard::trusts_clock() {
  const bool trusted = clocks_.trusted();
  if (const auto step = clocks_.look(seams_.clock.wall(), seams_.clock.since_boot()))
    log_warn("the wall clock was set by {} s: retention by time pauses until it has held for {} s",
             std::chrono::duration_cast<std::chrono::seconds>(*step).count(),
             std::chrono::duration_cast<std::chrono::seconds>(options_.clocks_agree_for).count());
  if (!trusted && clocks_.trusted()) retention_due_ = SteadyTime(0);
  return clocks_.trusted() && !context_.time.is_disputed() && !options_.is_drill;
}

// ---- Other nodes ----

void Shard::receive(RaftGroupId group, RaftMessage message) {
  Replica* const replica = dead_ ? nullptr : this->replica(group);
  if (replica != nullptr) replica->receive(std::move(message));
}

void Shard::was_paused() {
  followers_tick_from_ = std::chrono::duration_cast<Millis>(seams_.clock.steady()) + Millis(options_.raft.heartbeat_ms);
}

std::string Shard::probe_path() const {
  return fmt::format("{}/shard-{}/probe", options_.data_directory, options_.id.value);
}

NodeFaults Shard::look_for_faults() {
  // A journal can also wait for its next file, so the time of its last progress identifies the wait.
  const bool owes = !journal_->clean() && !journal_->waits_for_space();
  const std::uint64_t owed = owes ? static_cast<std::uint64_t>(durable_at_.count()) + 1 : 0;
  NodeFaults faults{.disk_full = disk_full(), .disk_slow = syncs_.is_slow(owed, seams_.clock.steady())};
  if (probes_.empty()) {
    const auto notes = [this] { return applied_notes_of(replicas_); };
    probes_.emplace_back(probe_path(), notes);
    if (journal_disk_) probes_.emplace_back(options_.journal.directory + ".probe", notes);
  }
  if (!draining_ && !dead_)
    for (DiskProbe& probe : probes_) faults.disk_slow |= probe.is_slow(seams_.disk, seams_.clock.steady());
  healer_->keep_marks();
  for (const auto& replica : replicas_)
    if (replica->damaged()) faults.damaged.insert(replica->group());
  if (seams_.disk.in_flight() > 0) seams_.wake();
  faults.clock_ahead = std::chrono::round<std::chrono::minutes>(context_.time.ahead(seams_.clock));
  return faults;
}

std::vector<GroupMessage> Shard::beats_for(NodeId node) {
  std::vector<GroupMessage> beats;
  for (auto& replica : replicas_)
    if (auto beat = replica->beat_for(node)) beats.push_back({replica->group(), std::move(*beat)});
  return beats;
}

void Shard::attach(RaftGroupId group, RaftMessage append, std::size_t max_bytes, GroupLog::Attached done) {
  Replica* const replica = this->replica(group);
  if (replica == nullptr) return done(fail(Errc::not_leader, fmt::format("group {} is not here", group.value)));
  replica->attach(std::move(append), max_bytes, std::move(done));
}

void Shard::answer(const CopyQuestion& question, CopyAnswered done) { copies_->answer(question, std::move(done)); }

Nanos Shard::pause_after_upload(std::size_t bytes) {
  const SteadyTime now = seams_.clock.steady();
  const CopyStep step = upload_pace_.next(bytes, context_.journal_is_shared(), journal_->stats().bytes);
  uploads_from_ = std::max(uploads_from_, now) + step.pause_after(bytes);  // all groups share the rate
  return uploads_from_ - now;
}

void Shard::delay_purges(RaftGroupId group) { compactor_->serves_copy(group); }

// ---- Drain ----

void Shard::drain(UniqueFunction<void()> done) {
  draining_ = true;
  drained_ = std::move(done);
  seams_.wake();
}

void Shard::continue_drain() {
  if (checkpoints_->under_way() || !drained_) return;
  if (std::ranges::any_of(replicas_, [](const auto& replica) { return replica->log().waits_for_runs(); })) return;
  // Records that the disk has no room for were acknowledged to nobody, and are given up.
  if (!journal_->clean() && !journal_->waits_for_space()) return;
  for (auto& replica : replicas_)
    if (replica->entries_since_checkpoint() > 0 && !space_.full() && checkpoint(replica->group())) return;
  for (auto& replica : replicas_)
    if (replica->spilling()) return;
  for (auto& replica : replicas_) replica->stop_requests({Errc::leadership_lost, "the node shuts down"});
  dead_ = true;
  std::exchange(drained_, nullptr)();
}

}  // namespace sluice::broker
