#include "broker/group/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "broker/core/tables/table_feed.h"
#include "broker/group/queue_machine.h"
#include "broker/group/share_keeper.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

std::optional<PartitionId> partition_of_directory(const std::string& name) {
  PartitionId id;
  if (name.size() < 2 * id.topic.bytes.size() + 2) return std::nullopt;
  const char* at = name.data();
  for (std::uint8_t& byte : id.topic.bytes) {
    std::from_chars(at, at + 2, byte, 16);
    at += 2;
  }
  std::from_chars(at + 1, name.data() + name.size(), id.index.value);
  return id.text() == name ? std::optional(id) : std::nullopt;
}

}  // namespace

Replica::Replica(RaftGroupId group, std::string directory, ReplicaContext& context)
    : context_(context),
      log_(group, directory, context, *this, direct_),
      group_{.id = group, .directory = std::move(directory), .context = context, .log = log_},
      deleted_logs_(context.disk, group_.directory),
      queues_(std::make_unique<QueueMachine>(group_, appends_, partitions_)),
      shares_(std::make_unique<ShareKeeper>(group_, appends_, spill_)),
      state_(group_, {queues_.get(), &partitions_, &tables_}) {
  group_.shares = shares_.get();
  group_.stop = [this](const Error& why, bool fatal) { stop(why, fatal); };
  if (group_.id == kControllerGroup) tables_.add(kClusterTable);
}

Replica::~Replica() {
  for (const auto& [id, partition] : group_.partitions) {
    context_.unspilled_batches -= partition->unspilled_batches_seen;
    context_.counters.stopped_partitions -= partition->failed ? 1 : 0;
  }
}

// ---- Start-up ----

Result<void> Replica::load(const Checkpoint& checkpoint) {
  if (checkpoint.group != group_.id)
    return fail(Errc::corrupt, fmt::format("it is of group {}, not {}", checkpoint.group.value, group_.id.value));
  if (checkpoint.cluster_id != context_.cluster_id)
    return fail(Errc::corrupt, fmt::format("it is of cluster {}, not {}", checkpoint.cluster_id, context_.cluster_id));
  log_.begin_behind(checkpoint.snapshot);
  checkpoint_index_ = checkpoint.snapshot.last_index;
  checkpoint_bytes_ = checkpoint.file_bytes;
  entries_from_ = checkpoint.entries_from;
  group_.time_ms = checkpoint.group_time_ms;
  if (const auto ahead = group_.time_ms - context_.clock.wall().count(); ahead > kNotableLeadMs) {
    log_warn("group {}: this machine's clock is {} minutes behind the time of its newest entry; is it right?",
             group_.id.value, ahead / 60'000);
  }
  return state_.restore(checkpoint);
}

void Replica::succeed(const Legacy& legacy) {
  for (const auto& [entry, payload] : legacy.entries) log_.recovered_entry(entry, payload);
  direct_.recovered(legacy.runs);
}

Result<void> Replica::start() {
  direct_.start();
  if (auto started = log_.start(); !started) return fail(fmt::format("group {}", group_.id.value), started.error());
  announce();
  deleted_logs_.remove(deleting());
  return {};
}

// ---- Look-ups ----

bool Replica::ready() const { return group_.ready(); }

GroupLeadership Replica::leadership() const {
  return {group_.stopped || group_.closed ? NodeId{} : log_.leader(), log_.term(), ready()};
}

std::uint64_t Replica::size_bytes(const Partition& partition) const {
  std::uint64_t bytes = partition.size_bytes();
  for (const QueueState* const queue : queues_->in(partition.state.id()))
    if (const Partition* const spool = queue->spool ? group_.find(*queue->spool) : nullptr)
      bytes += spool->size_bytes();
  return bytes;
}

std::size_t Replica::most_batch_bytes() const {
  return context_.journal.options().max_entry_bytes - kEntryHeaderSize - append_command_size(0);
}

void Replica::read(const PartitionId& id, Offset offset, std::size_t max_bytes,
                   UniqueFunction<void(Result<ReadResult>)> done, Isolation isolation) {
  if (!ready()) {
    const bool leads = !group_.stopped && log_.leader() == context_.self;
    return done(fail(leads ? Errc::not_ready : Errc::not_leader,
                     fmt::format("group {} is not led here, or not yet", group_.id.value)));
  }
  read_applied(id, offset, max_bytes, std::move(done), isolation);
}

void Replica::read_applied(const PartitionId& id, Offset offset, std::size_t max_bytes,
                           UniqueFunction<void(Result<ReadResult>)> done, Isolation isolation) {
  Partition* partition = find(id);
  if (partition == nullptr) return done(fail(Errc::unknown_topic, "there is no partition " + id.text()));
  if (partition->failed) return done(fail(damage_error(id)));
  const Offset start = partition->state.start_offset(), end = partition->state.end_offset();
  // 'Out of range' makes a consumer lose its position. It may have read further at a leader that this one does not know of.
  if (offset > end && !group_.is_newest_leader())
    return done(fail(Errc::not_leader, fmt::format("group {} may have another leader", group_.id.value)));
  if (offset < start || offset > end)
    return done(fail(Errc::offset_out_of_range,
                     fmt::format("offset {} is outside of [{}, {}]", offset.value, start.value, end.value)));
  const Offset stable = partition->state.last_stable_offset(), limit = partition->state.end_for(isolation);
  if (offset >= limit) return done(ReadResult{end, start, {}, 0, stable});
  ++reads_;
  auto took = [this, alive = std::weak_ptr(alive_), id, start, end, stable,
               done = std::move(done)](Result<storage::LogRead> read) mutable {
    if (alive.expired()) return;
    --reads_;
    if (read) load_bytes_ += read->bytes + kLoadOfBatch * read->batches.size();
    if (read)
      return done(ReadResult{end, start, std::move(read->batches), read->bytes, stable, std::move(read->aborted)});
    done(fail(read_failed(id, std::move(read.error()))));
  };
  if (isolation == Isolation::read_committed && partition->log)
    return partition->log->read_committed(offset, max_bytes, limit, std::move(took));
  partition->read(offset, max_bytes, limit, std::move(took));
}

// ---- Damage ----

void Replica::suspect(const PartitionId& id) {
  if (const Partition* const partition = find(id); partition != nullptr && partition->log)
    group_.damaged_partitions.insert(id);
}

void Replica::healed(const PartitionId& id) {
  if (group_.damaged_partitions.erase(id) == 0 || !std::exchange(find(id)->failed, false)) return;
  --context_.counters.stopped_partitions;
  context_.observer.partition_changed(id, false);
}

std::uint64_t Replica::renew_checkpoint() {
  spill_.add_garbage(0, true);
  context_.wake();
  return captures_ + 1;
}

// ---- Space ----

void Replica::complete_trim(const Partition& partition, Offset start) {
  const PartitionState& state = partition.state;
  if (!ready() || start <= std::max(state.start_offset(), partition.trims_below) || start > state.end_offset()) return;
  log_info("{}: its start moves to {}, because a full replica has begun that deletion",
           context_.observer.text_of(state.id()), start.value);
  delete_records(state.id(), start, [](const Result<Offset>&) {});
}

void Replica::drop_records(Partition& partition, Offset start) {
  group_.before_change(partition);
  partition.log->advance_start(std::min(start, partition.log->end_offset()));
  partition.log->remove_leftovers();
  spill_.count(partition);
  context_.wake();
}

void Replica::remove_deleted_now() {
  release_marked_files();
  deleted_logs_.remove(deleting());
  if (group_.held || capture_) return;
  for (const auto& [id, partition] : group_.partitions) {
    if (!partition->log || !partition->log->has_garbage()) continue;
    partition->log->remove_deleted([](const Result<void>& removed) {
      if (!removed) log_warn("a segment of deleted records stays: {}", removed.error().message);
    });
    spill_.count(*partition);
  }
}

std::vector<PartitionId> Replica::strays() const {
  const RunsByPartition runs = direct_.runs();
  std::vector<PartitionId> found;
  for (const auto& entry : context_.disk.list(directory()).value_or(std::vector<storage::DirEntry>()))
    if (const auto id = partition_of_directory(entry.name);
        id && entry.is_directory && group_.find(*id) == nullptr && !deleted_logs_.contains(*id) && !runs.contains(*id))
      found.push_back(*id);
  return found;
}

// ---- Roles ----

void Replica::announce() {
  const GroupLeadership is = leadership();
  if (is.leader == announced_.leader && is.term == announced_.term && is.ready == announced_.ready) return;
  if (is.ready && (!announced_.ready || is.term != announced_.term)) {
    state_.lead();
    shares_->lead();
  }
  const bool lost = std::exchange(announced_, is).ready && !is.ready;
  context_.observer.leadership_changed(group_.id, is);
  if (!lost) return;
  // Fetches and subscriptions that wait for records have to ask the next leader.
  for (const auto& [id, partition] : group_.partitions) context_.observer.partition_changed(id, false);
}

void Replica::set_closed(bool closed) {
  if (std::exchange(group_.closed, closed) == closed) return;
  if (closed) not_leading();
  announce();
  context_.wake();
}

void Replica::not_leading() {
  leadership_lost({Errc::leadership_lost, "the leader changed before the record was known to be kept; retry"});
}

void Replica::leadership_lost(const Error& why) {
  const Error elsewhere{why.code == Errc::leadership_lost ? Errc::not_leader : why.code, why.message};
  if (group_.stopped || is_marking_before(RoundMark::Stage::applied))
    lose_mark(group_.stopped ? "its replica has closed" : "its leader has changed");
  state_.follow(elsewhere);
  appends_.lose(why, elsewhere);
  shares_->follow(elsewhere);
}

void Replica::stop_requests(const Error& why) {
  group_.stopped = true;
  log_.stop();
  leadership_lost(why);
}

void Replica::close() {
  if (group_.stopped) return;
  stop_requests({Errc::leadership_lost, fmt::format("group {} closes on this node", group_.id.value)});
  announce();
}

bool Replica::at_rest() const {
  const auto busy = [](const auto& item) { return item.second->log && item.second->log->busy(); };
  return group_.stopped && log_.durable() && !changes_files() && reads_ == 0 && !spill_.under_way() &&
         std::none_of(group_.partitions.begin(), group_.partitions.end(), busy);
}

void Replica::stop(const Error& why, bool fatal) {
  if (group_.stopped) return;
  log_error("group {} stops: {}", group_.id.value, why.message);
  stop_requests({Errc::leadership_lost, why.message});  // what was being written may be there after a restart
  announce();
  context_.failed(group_.id, why, fatal);
}

}  // namespace sluice::broker
