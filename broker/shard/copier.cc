#include "broker/shard/copier.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/shard/copy_pace.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Nanos kAskAgainAfter = std::chrono::milliseconds(100);
constexpr Nanos kCopyIsStuckAfter = std::chrono::seconds(3);
/// While others wait for the journal, a copy leaves the disk to them.
constexpr std::size_t kCopiedBesideOthers = 1U << 20;
constexpr std::int64_t kLargestCheckpoint = std::int64_t{2} << 30;
/// A partition that is up to date takes two steps.
constexpr std::size_t kCopyStepsATurn = 128;

tl::unexpected<Error> bad_answer(std::string why) { return fail(Errc::malformed, std::move(why)); }

/// Whether a later state of a partition lacks the last record of an earlier one.
bool has_parted(const PartitionState& earlier, const PartitionState& later) {
  if (earlier.end_offset() > later.end_offset()) return true;
  const Offset last(earlier.end_offset().value - 1);
  if (last < std::max(earlier.start_offset(), later.start_offset())) return false;
  const auto was = earlier.epoch_at(last), is = later.epoch_at(last);
  return was && is && *was != *is;
}

/// A partition with a share gets the segments of its source. Otherwise a leader's cut could fall within a large segment
/// of a follower, and free nothing there (share_keeper.h).
constexpr std::uint64_t kSegmentsOfSource = UINT64_MAX;

storage::PartitionLog* with_segment_limits(storage::PartitionLog& log, const TopicSettings& settings) {
  log.set_segment_limits(settings.has_share() ? kSegmentsOfSource : settings.segment_bytes, settings.segment_ms);
  return &log;
}

/// The latest time of the source's segment that has `offset`, or else `now_ms`. A copy appends its batches at these
/// times, so `segment.ms` parts them as at the source, and retention need not wait for the newest of them all.
std::int64_t time_at_source(const storage::LogState& source, Offset offset, std::int64_t now_ms) {
  const auto next = std::ranges::upper_bound(source.segments, offset, {}, &storage::SegmentState::base);
  if (next == source.segments.begin() || std::prev(next)->opened_ms < 0) return now_ms;
  return std::min(now_ms, std::max(std::prev(next)->opened_ms, std::prev(next)->max_timestamp_ms));
}

}  // namespace

Copier::Copier(Replica& replica, ReplicaContext& context, AskForCopy& ask, GroupLog::Offer offer, LogIndex least)
    : replica_(replica),
      context_(context),
      ask_(ask),
      source_(offer.leader),
      leader_(offer.leader),
      last_index_(replica.log().last_index()),
      least_(least) {
  checkpoint_.snapshot = std::move(offer.checkpoint);
  log_info("group {} copies a checkpoint of node {}: its log ends at {}, and that node's begins behind {}",
           group().value, source_.value, last_index_.value, checkpoint_.snapshot.last_index.value);
}

Copier::~Copier() {
  if (timer_ != 0) context_.clock.cancel(timer_);
}

template <class Then>
auto Copier::resume(Then then) {
  waits_ = true;
  return [this, alive = std::weak_ptr(alive_), then = std::move(then)](auto result) mutable {
    if (alive.expired()) return;
    waits_ = false;
    context_.wake();
    then(std::move(result));
  };
}

bool Copier::step() {
  if (outcome_ || stage_ == Stage::writing) return false;
  const GroupLog& log = replica_.log();
  // A held replica applies nothing, so it must not collect entries.
  abandoned_ |= log.last_index() != last_index_ || log.has_last_entry_of(checkpoint_.snapshot) ||
                (replica_.stopped() && stage_ != Stage::closing);
  if (abandoned_ && stage_ < Stage::copying) {
    replica_.hold(false);
    outcome_ = Outcome::needless;
    return true;
  }
  if (abandoned_ || stage_ == Stage::closing) return close();
  // A leader hands over when its disk hangs, and then its answer does not come.
  if (const NodeId leader = log.leader(); leader != NodeId() && std::exchange(leader_, leader) != leader) {
    follows_leader_ = true;
    if (leader != source_) asks_ = false;
  }
  if (waits_) return false;
  switch (stage_) {
    case Stage::applying:
      if (log.has_committed()) return false;
      replica_.hold(true);
      stage_ = Stage::holding;
      return true;
    case Stage::holding:
      if (replica_.entries_since_checkpoint() > 0 || replica_.changes_files()) return false;
      if (!begins_to_shed()) stage_ = Stage::fetching;
      return true;
    case Stage::fetching:
      if (asks_) return false;
      if (answer_)
        take_piece(take_answer());
      else
        ask({.group = group(), .checkpoint = fetched_index_, .from = static_cast<std::int64_t>(file_.size())});
      return true;
    default:
      std::size_t steps = 0;
      while (steps < kCopyStepsATurn && !waits_ && stage_ == Stage::copying && copy_partition()) ++steps;
      return steps > 0;
  }
}

void Copier::ask(CopyQuestion question) {
  if (const NodeId leader = replica_.log().leader(); follows_leader_ && leader != NodeId() && leader != context_.self)
    source_ = leader;
  question.max_bytes = context_.journal_is_shared() || context_.disk_full() ? kCopiedBesideOthers : kMostCopiedAtOnce;
  asks_ = true;
  asked_at_ = context_.clock.steady();
  ask_(source_, question, [this, alive = std::weak_ptr(alive_), number = ++questions_](Result<CopyAnswer> answer) {
    if (alive.expired() || !asks_ || number != questions_) return;
    asks_ = false;
    answer_ = std::move(answer);
    context_.wake();
  });
}

Result<CopyAnswer> Copier::take_answer() { return *std::exchange(answer_, std::nullopt); }

void Copier::try_later(const Error& why) {
  const bool damaged = why.code == Errc::malformed || why.code == Errc::corrupt;
  log_debug("group {} asks node {} again: {}", group().value, source_.value, why.message);
  if (damaged) log_warn("group {} can't use an answer of node {}: {}", group().value, source_.value, why.message);
  pause_until(context_.clock.steady() +
              (damaged || why.code == Errc::no_space ? kPauseWhenDiskIsFull : kAskAgainAfter));
}

void Copier::turn_to_next_source(const Error& why) {
  try_later(why);
  if (!fails_since_) fails_since_ = context_.clock.steady();
  follows_leader_ = false;
  std::set<NodeId> others{source_};
  if (const NodeId leader = replica_.log().leader(); leader != NodeId()) others.insert(leader);
  for (const RaftServer& server : checkpoint_.snapshot.configuration) others.insert(server.id);
  others.erase(context_.self);
  const auto next = others.upper_bound(source_);
  source_ = next == others.end() ? *others.begin() : *next;
}

bool Copier::is_stuck() const {
  return !abandoned_ && fails_since_ && context_.clock.steady() - *fails_since_ >= kCopyIsStuckAfter;
}

bool Copier::has_paused_for_long() const {
  const std::chrono::seconds patience(30 + (progress_.bytes >> 22));
  return context_.disk_exhausted && !abandoned_ && fails_since_ && context_.clock.steady() - *fails_since_ >= patience;
}

void Copier::abandon_if_it_holds(const PartitionId& partition, Offset start) {
  const Partition* const own = replica_.find(partition);
  const auto made = made_.find(partition);
  const auto* const log = own != nullptr ? own->log.get() : made != made_.end() ? made->second.get() : nullptr;
  const auto is_deleted = [start](const auto& segment) { return segment.next <= start; };
  abandoned_ |= log == nullptr || log->has_garbage() || std::ranges::any_of(log->segments(), is_deleted);
}

void Copier::pause_until(SteadyTime time) {
  if (time <= context_.clock.steady()) return;
  waits_ = true;
  timer_ = context_.clock.call_at(time, [this] {
    timer_ = 0;
    waits_ = false;
    context_.wake();
  });
}

void Copier::disk_failed(const Error& why) {
  if (why.code != Errc::no_space) return context_.failed(group(), why, true);
  context_.no_space(why);
  try_later(why);
}

// ---- The leader's checkpoint ----

void Copier::take_piece(Result<CopyAnswer> answer) {
  if (answer && (answer->pieces.size() != 1 || answer->pieces[0].empty() || answer->bound > kLargestCheckpoint))
    answer = bad_answer("a piece of its checkpoint has an impossible size");
  if (answer && answer->checkpoint < least_) {
    if (!fails_since_) fails_since_ = context_.clock.steady();
    follows_leader_ = true;  // it is taking a new one
    return try_later({Errc::not_ready, "its checkpoint is older than this replica"});
  }
  if (answer) {
    fetched_index_ = answer->checkpoint;
    const ByteSpan piece = answer->pieces[0];
    file_.insert(file_.end(), piece.begin(), piece.end());
    if (static_cast<std::int64_t>(file_.size()) < answer->bound) return;
  }
  const Result<void> taken = answer ? take_checkpoint(fetched_index_) : fail(answer.error());
  // The next node's file may differ from this one, even at the same index.
  fetched_index_ = {};
  file_ = {};
  if (!taken) return turn_to_next_source(taken.error());
  fails_since_.reset();
  stage_ = Stage::copying;
}

Result<void> Copier::take_checkpoint(LogIndex index) {
  auto decoded = decode_checkpoint(file_);
  if (!decoded) return fail(std::move(decoded.error()));
  if (decoded->snapshot.last_index != index) return bad_answer("its checkpoint has another index than it says");
  if (index < checkpoint_.snapshot.last_index) {
    // Another node has made the offer. If this one needs a copy, too, it will make an offer of its own.
    abandoned_ = true;
    return {};
  }
  // A checkpoint that can't be loaded would keep this node from starting.
  Replica trial(group(), replica_.directory(), context_);
  if (auto loaded = trial.load(*decoded); !loaded) return loaded;
  if (auto sound = trial.recovered(); !sound) return sound;
  checkpoint_ = std::move(*decoded);
  return {};
}

// ---- The partitions ----

/// Returns false if it has to wait for an answer.
bool Copier::copy_partition() {
  if (next_ == checkpoint_.partitions.size()) {
    stage_ = Stage::closing;
    return true;
  }
  CheckpointedPartition& wanted = checkpoint_.partitions[next_];
  if (log_ == nullptr) {
    begin_partition(wanted);
  } else if (context_.disk_exhausted && group() != kControllerGroup) {
    if (begins_to_shed()) return true;
    if (!fails_since_) fails_since_ = context_.clock.steady();  // so it gives way to the controller's group
    pause_until(context_.clock.steady() + kPauseWhenDiskIsFull);
  } else if (!asks_ && !answer_ && log_->end_offset() < wanted.log.end_offset) {
    // The deletion may need this replica's vote, and the records may not fit its disk.
    if (log_->unspilled_bytes() == 0 && context_.observer.is_being_deleted(wanted.id))
      log_->skip_to(wanted.log.end_offset);
    else
      ask({group(), checkpoint_.snapshot.last_index, wanted.id, log_->end_offset().value, wanted.log.end_offset.value});
  } else if (log_->unspilled_bytes() > 0) {
    log_->spill(resume([this](const Result<void>& spilled) {
      if (!spilled) disk_failed(spilled.error());
    }));
  } else if (answer_) {
    take_batches(take_answer());
  } else if (!asks_) {
    end_partition(wanted);
  } else {
    return false;
  }
  return true;
}

void Copier::begin_partition(const CheckpointedPartition& wanted) {
  const auto opened = open_log(wanted);
  if (!opened) return turn_to_next_source(opened.error());
  log_ = *opened;
  if (log_ == nullptr) next_partition(true);
}

void Copier::end_partition(CheckpointedPartition& wanted) {
  log_->advance_start(std::min(wanted.log.start_offset, log_->end_offset()));
  storage::CompactionState compaction = log_->compaction();
  compaction.purged_below =
      std::max(compaction.purged_below, std::min(purged_at_start_.value_or(Offset(0)), log_->end_offset()));
  compaction.filled_below =
      std::max({compaction.filled_below, wanted.log.compaction.filled_below, wanted.log.compaction.clean_end});
  compaction.requested_below = wanted.log.compaction.requested_below;
  log_->set_compaction(std::move(compaction));
  log_->mark();
  log_->sync(resume([this, &wanted](Result<storage::LogState> synced) {
    if (!synced) return disk_failed(synced.error());
    wanted.log = std::move(*synced);
    next_partition(true);
  }));
}

/// Returns nullptr for a memory topic, which has only its reserved offsets.
Result<storage::PartitionLog*> Copier::open_log(const CheckpointedPartition& wanted) {
  const auto state = PartitionState::decode(wanted.state, context_.producers);
  if (!state) return fail(state.error());
  if (state->in_memory()) return nullptr;
  const Partition* const own = replica_.find(wanted.id);
  if (own == nullptr) {
    const auto& made = made_[wanted.id] = replica_.make_log(wanted.id, state->settings());
    made->create(Offset(0));
    return with_segment_limits(*made, state->settings());
  }
  if (has_parted(own->state, *state)) {
    context_.failed(group(), parted_from(source_), true);
    return fail(parted_from(source_));
  }
  if (!own->log || own->log->end_offset() > wanted.log.end_offset)
    return bad_answer(fmt::format("its checkpoint contradicts the own partition {}", wanted.id.text()));
  own->log->leave_runs();
  return with_segment_limits(*own->log, state->settings());
}

void Copier::take_batches(const Result<CopyAnswer>& answer) {
  if (!answer && answer.error().code == Errc::unknown_topic) return next_partition(false);
  if (answer && !continues_log(*answer)) {
    log_info("{} is copied from its start: node {} has purged records below offset {}",
             context_.observer.text_of(checkpoint_.partitions[next_].id), source_.value, answer->purged_below.value);
    ++context_.counters.whole_copies;
    return log_->begin_anew();
  }
  if (const Result<void> appended = answer ? append(*answer) : fail(answer.error()); !appended)
    return turn_to_next_source(appended.error());
  fails_since_.reset();
  pause_until(asked_at_ + std::min(answer->pause, CopyStep::kLongestPause));
}

/// False if the log may have a record whose tombstone or abort marker would never follow.
bool Copier::continues_log(const CopyAnswer& answer) {
  const Offset end = log_->end_offset();
  if (log_->start_offset() >= end || answer.pieces.empty()) purged_at_start_ = answer.purged_below;
  return answer.purged_below == purged_at_start_ ||
         end >= std::max(answer.purged_below, purged_at_start_.value_or(end));
}

Result<void> Copier::append(const CopyAnswer& answer) {
  CheckpointedPartition& wanted = checkpoint_.partitions[next_];
  const Offset start(answer.bound), end = wanted.log.end_offset;
  if (answer.pieces.empty()) {
    if (start < end) return bad_answer(fmt::format("it has sent nothing of partition {}", wanted.id.text()));
    log_->skip_to(end);
  }
  for (const SharedBytes& batch : answer.pieces) {
    const auto header = parse_batch_header(batch);
    const bool whole = header && header->size_bytes == batch.size() && header->last_offset_delta >= 0 &&
                       header->base_offset >= log_->end_offset() && header->base_offset < end &&
                       header->last_offset_delta < end.value - header->base_offset.value && batch_crc_holds(batch);
    // Only records that the source has deleted may be missing.
    const bool skips = whole && header->base_offset > log_->end_offset();
    if (!whole || (skips && (&batch != answer.pieces.data() || header->base_offset > start)))
      return bad_answer(fmt::format("its batch at offset {} of partition {} is damaged or out of order",
                                    log_->end_offset().value, wanted.id.text()));
    if (skips) log_->skip_to(header->base_offset);
    if (log_->options().segment_bytes == kSegmentsOfSource &&
        std::ranges::binary_search(wanted.log.segments, header->base_offset, {}, &storage::SegmentState::base)) {
      if (log_->unspilled_bytes() > 0) break;  // the next question begins here
      log_->roll();
    }
    log_->append(batch, time_at_source(wanted.log, header->base_offset, checkpoint_.group_time_ms));
    context_.counters.copied_bytes += batch.size();
    progress_.bytes += batch.size();
    ++progress_.steps;
  }
  return {};
}

void Copier::next_partition(bool exists) {
  if (!exists) deleted_.insert(checkpoint_.partitions[next_].id);
  log_ = nullptr;
  purged_at_start_.reset();
  fails_since_.reset();
  ++next_;
  ++progress_.steps;
}

// ---- The own checkpoint ----

bool Copier::close() {
  replica_.close();
  if (!replica_.at_rest() || std::ranges::any_of(made_, [](const auto& made) { return made.second->busy(); }))
    return false;
  if (abandoned_) {
    log_info("group {} abandons its copy", group().value);
    outcome_ = Outcome::abandoned;
  } else {
    sheds_ ? shed() : write_checkpoint();
  }
  return true;
}

bool Copier::has_to_shed(const Replica& replica, const ReplicaContext& context) {
  const GroupLog& log = replica.log();
  // An only voter of an old configuration would lead without asking anybody.
  if (!context.disk_exhausted || replica.group() == kControllerGroup || log.last_index() <= log.applied_index() ||
      log.has_committed() || std::ranges::count(log.members(), ServerRole::voter, &RaftServer::role) < 2)
    return false;
  const auto space = context.disk.space(replica.directory());
  return space && space->free_files >= 2 &&
         space->free_bytes > replica.unspilled_bytes() + 2 * replica.checkpoint_bytes() + 4 * storage::kDiskBlock &&
         std::ranges::count(context.journal.usage().oldest_pinned_by, replica.group()) > 0;
}

bool Copier::begins_to_shed() {
  sheds_ = has_to_shed(replica_, context_);
  if (sheds_) stage_ = Stage::closing;
  return sheds_;
}

void Copier::shed() {
  stage_ = Stage::writing;
  auto own =
      read_checkpoint(context_.disk, replica_.directory() + "/" + checkpoint_file_name(replica_.checkpoint_index()));
  if (!own) return not_written(own.error());
  log_info("group {} has no room for its copy, and frees the journal of its outdated entries", group().value);
  checkpoint_ = std::move(*own);
  deleted_.clear();
  replica_.vouch_for_entries();
  context_.disk.sync_dir(replica_.directory(), resume([this](const Result<void>& synced) {
                           synced ? write_checkpoint() : not_written(synced.error());
                         }));
}

/// The files of a partition stay if the cluster's rows still name it: a checkpoint's silence alone deletes nothing.
void Copier::name_deleted_partitions() {
  std::erase_if(checkpoint_.partitions, [this](const auto& partition) { return deleted_.contains(partition.id); });
  std::erase_if(checkpoint_.latest, [this](const auto& records) { return deleted_.contains(records.id); });
  std::set<PartitionId> copied;
  for (const CheckpointedPartition& partition : checkpoint_.partitions) copied.insert(partition.id);
  for (const auto& [id, partition] : replica_.partitions())
    if (!partition->table_feed && !context_.observer.is_listed(id)) deleted_.insert(id);
  for (const PartitionId& id : replica_.strays())
    if (!context_.observer.is_listed(id)) deleted_.insert(id);
  for (const PartitionId& id : replica_.deleting()) deleted_.insert(id);
  deleted_.insert(checkpoint_.deleting.begin(), checkpoint_.deleting.end());
  checkpoint_.deleting.clear();
  std::ranges::set_difference(deleted_, copied, std::back_inserter(checkpoint_.deleting));
}

void Copier::write_checkpoint() {
  stage_ = Stage::writing;
  name_deleted_partitions();
  checkpoint_.journal_position.reset();
  checkpoint_.entries_from = context_.journal.durable_end();
  file_ = encode_checkpoint(checkpoint_);
  const std::string path = replica_.directory() + "/" + checkpoint_file_name(checkpoint_.snapshot.last_index);
  const std::string temporary = path + ".new";
  auto opened = context_.disk.open(temporary, {.create = true, .writable = true});
  if (const auto empty = opened ? (*opened)->truncate(0) : fail(opened.error()); !empty)
    return not_written(empty.error());
  const std::shared_ptr<storage::File> file = std::move(*opened);
  const SharedBytes bytes = SharedBytes::take(std::move(file_));
  file->write(0, bytes, storage::WriteSync::none, resume([=, this](const Result<void>& written) {
                if (!written) return not_written(written.error());
                file->sync(resume([this, file, bytes, temporary, path](const Result<void>& synced) {
                  synced ? rename_checkpoint(temporary, path) : not_written(synced.error());
                }));
              }));
}

void Copier::rename_checkpoint(const std::string& temporary, const std::string& path) {
  if (auto renamed = context_.disk.rename(temporary, path); !renamed) return not_written(renamed.error());
  context_.disk.sync_dir(replica_.directory(), resume([this](const Result<void>& synced) {
                           if (!synced) return context_.failed(group(), storage::failed_sync(synced.error()), true);
                           if (!sheds_)
                             log_info("group {} has copied checkpoint {}", group().value,
                                      checkpoint_.snapshot.last_index.value);
                           outcome_ = sheds_ ? Outcome::shed : Outcome::copied;
                         }));
}

/// The closed replica can't vote, so it does not wait for space.
void Copier::not_written(const Error& why) {
  if (why.code != Errc::no_space) return context_.failed(group(), why, true);
  context_.no_space(why);
  outcome_ = Outcome::abandoned;
}

}  // namespace sluice::broker
