#include "broker/group/checkpointer.h"

#include <utility>

#include "broker/core/queues/queue_snapshot.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kCapturedATurn = 16;
/// Looked at, to find out how much they take or to write them: some 100 us, and about a frame of the file.
constexpr std::size_t kCapturedProducersATurn = 512;
constexpr std::size_t kPieceBytes = 256U << 10;
/// Built and not written: beyond it nothing more is built.
constexpr std::size_t kMostBuffered = 2 * kPieceBytes;

}  // namespace

Checkpointer::Checkpointer(Replica& replica, ReplicaContext& context, std::size_t logs_at_once,
                           UniqueFunction<void(Result<void>)> done)
    : replica_(replica),
      context_(context),
      logs_at_once_(logs_at_once),
      done_(std::move(done)),
      capture_(replica.begin_capture()),
      replaced_(replica.checkpoint_index()),
      writer_(capture_.header()) {}

Checkpointer::~Checkpointer() = default;

std::string Checkpointer::final_path() const {
  return replica_.directory() + "/" + checkpoint_file_name(capture_.header().snapshot.last_index);
}
std::string Checkpointer::temporary_path() const { return final_path() + ".new"; }

bool Checkpointer::step() {
  if (finished_) return false;
  if (failed_) {
    if (!syncing_.empty() || writing_) return false;
    finish(fail(*failed_));
    return true;
  }
  if (!capture_.latest().empty()) return write_latest_records();
  if (!capture_.queues().empty()) return write_queues();
  bool worked = take_partitions();
  if (!failed_) worked |= write_partitions();
  if (all_taken_ && syncing_.empty() && synced_.empty() && !failed_) worked |= take_the_rest();
  if (!failed_ && !writing_) worked |= write_piece();
  return worked;
}

/// Before the partitions, see Capture::latest().
bool Checkpointer::write_latest_records() {
  auto& latest = capture_.latest();
  const bool room = writer_.buffered() < kMostBuffered;
  while (!latest.empty() && writer_.buffered() < kMostBuffered) {
    Capture::Latest& next = latest.front();
    writer_.add_latest_records(next.id, next.records->next(kCheckpointFrameBytes / 2));
    if (next.records->done()) latest.pop_front();
  }
  return (!writing_ && write_piece()) || room;
}

bool Checkpointer::write_queues() {
  auto& queues = capture_.queues();
  const bool room = writer_.buffered() < kMostBuffered;
  const std::size_t until = std::min(kMostBuffered, writer_.buffered() + kCheckpointFrameBytes / 2);
  while (!queues.empty() && writer_.buffered() < until) {
    writer_.add_queue_chunk(queues.front()->next(kCheckpointFrameBytes / 2));
    if (queues.front()->done()) queues.pop_front();
  }
  return (!writing_ && write_piece()) || room;
}

bool Checkpointer::take_partitions() {
  std::size_t taken = 0;
  while (!all_taken_ && !failed_ && taken < kCapturedATurn && syncing_.size() + synced_.size() < logs_at_once_ &&
         writer_.buffered() < kMostBuffered) {
    auto next = capture_.next();
    if (!next) {
      all_taken_ = true;
      return true;
    }
    ++taken;
    sync_log(std::move(*next));
  }
  return taken > 0;
}

void Checkpointer::sync_log(Capture::Taken taken) {
  Partition* const partition = replica_.find(taken.id);
  // Deleted meanwhile: its delete command lies behind the checkpoint's index and will be replayed, but its log can't be
  // vouched for. It is carried as deleting, which the replay then confirms.
  if (partition == nullptr) return capture_.deleting().push_back(taken.id);
  if (taken.log) return synced_.push_back(std::move(taken));
  const auto of = syncing_.insert(syncing_.end(), std::move(taken));
  partition->log->sync([this, alive = std::weak_ptr(alive_), of](Result<storage::LogState> state) {
    if (!alive.expired()) log_synced(of, std::move(state));
  });
}

void Checkpointer::log_synced(std::list<Capture::Taken>::iterator of, Result<storage::LogState> state) {
  Partition* const partition = replica_.find(of->id);
  if (partition != nullptr) replica_.count_log(*partition);
  if (partition == nullptr) {  // it may have lost its files
    capture_.deleting().push_back(of->id);
  } else if (!state) {
    if (!failed_) failed_ = state.error();
  } else {
    of->log = std::move(*state);
    synced_.push_back(std::move(*of));
  }
  syncing_.erase(of);
  context_.wake();
}

bool Checkpointer::write_partitions() {
  std::size_t producers = kCapturedProducersATurn;
  bool worked = false;
  while (!synced_.empty() && producers > 0 && writer_.buffered() < kMostBuffered) {
    worked = true;
    if (write_partition(synced_.front(), producers)) synced_.pop_front();
  }
  context_.counters.checkpointed_producers += kCapturedProducersATurn - producers;
  return worked;
}

/// Goes on with a partition; returns whether all of it is written.
bool Checkpointer::write_partition(const Capture::Taken& partition, std::size_t& producers) {
  PartitionSnapshot& state = *partition.state;
  if (!partition_begun_) {
    if (state.measure(producers)) return false;
    writer_.begin_partition(partition.id, state.size_bytes());
    partition_begun_ = true;
  }
  std::string piece;
  state.next(producers, piece);
  writer_.add_state(piece);
  if (!state.done()) return false;
  writer_.end_partition(*partition.log);
  partition_begun_ = false;
  return true;
}

bool Checkpointer::take_the_rest() {
  if (ended_ || writer_.buffered() >= kMostBuffered) return false;
  auto& tables = capture_.tables();
  while (!tables.empty() && writer_.buffered() < kPieceBytes) {
    TableSnapshot& table = *tables.front();
    writer_.add_table_chunk(table.name(), table.next(kCheckpointFrameBytes / 2));
    if (table.done()) tables.erase(tables.begin());
  }
  if (!tables.empty()) return true;
  for (const PartitionId& id : capture_.deleting()) writer_.add_deleting(id);
  writer_.end();
  ended_ = true;
  return true;
}

bool Checkpointer::write_piece() {
  if (writer_.buffered() == 0 && ended_) {
    make_durable();
    return true;
  }
  if (writer_.buffered() < kPieceBytes && !ended_) return false;
  if (!file_) {
    auto file =
        context_.disk.open(temporary_path(), {.create = true, .exclusive = false, .writable = true, .direct = false});
    Result<void> cut;
    if (file) cut = (*file)->truncate(0);
    if (!file || !cut) {
      failed_ = file ? cut.error() : file.error();
      return true;
    }
    file_ = std::move(*file);
  }
  writing_ = true;
  piece_ = writer_.take();
  file_->write(written_, piece_, storage::WriteSync::none, [this, alive = std::weak_ptr(alive_)](Result<void> result) {
    if (!alive.expired()) write_done(std::move(result));
  });
  return true;
}

void Checkpointer::write_done(Result<void> result) {
  writing_ = false;
  written_ += piece_.size();
  piece_ = {};
  if (!result && !failed_) failed_ = result.error();
  context_.wake();
}

void Checkpointer::make_durable() {
  writing_ = true;
  file_->sync([this, alive = std::weak_ptr(alive_)](Result<void> synced) {
    if (alive.expired()) return;
    if (!synced) return finish(fail(synced.error()));
    if (auto renamed = context_.disk.rename(temporary_path(), final_path()); !renamed)
      return finish(fail(renamed.error()));
    context_.disk.sync_dir(replica_.directory(), [this, still = std::weak_ptr(alive_)](Result<void> dir_synced) {
      if (!still.expired()) finish(std::move(dir_synced));
    });
  });
}

void Checkpointer::finish(Result<void> result) {
  finished_ = true;
  file_.reset();
  synced_.clear();  // before the capture
  if (!result && result.error().code == Errc::no_space) return give_up(std::move(result.error()));
  replica_.end_capture(result ? std::optional(written_) : std::nullopt);
  if (result && replaced_) replica_.remove_replaced_checkpoint(*replaced_);
  done_(std::move(result));  // may destroy this
}

/// Removes the unfinished file before another attempt takes its name: its space may be what the disk lacks.
void Checkpointer::give_up(Error why) {
  const std::string path = temporary_path();
  replica_.end_capture(std::nullopt);
  context_.disk.remove(path, [this, alive = std::weak_ptr(alive_), path, why = std::move(why)](Result<void> removed) {
    if (alive.expired()) return;
    if (!removed) log_warn("{} is of no use and stays: {}", path, removed.error().message);
    done_(fail(why));  // may destroy this
  });
}

}  // namespace sluice::broker
