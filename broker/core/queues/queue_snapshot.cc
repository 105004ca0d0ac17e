#include "broker/core/queues/queue_snapshot.h"

#include "broker/core/command_bodies.h"
#include "broker/core/queues/queue_changes.h"

namespace sluice::broker {
namespace {

/// Returns the bytes before the changes. The first chunk also gets the changes that complete the head, except for the runs.
std::string begin_queue_chunk(const QueueHead& head, bool is_first, QueueChanges& changes) {
  const std::string body =
      is_first ? encode_body(AttachQueueCommand{head.partition, head.id, head.name, head.rules, head.next}) : "";
  ByteWriter out;
  out.varint64(head.attached.value);
  out.varint64(body.size());
  changes.of(head);
  if (is_first && head.spool) changes.set_spool(head.spool->topic, 0);
  for (std::size_t event = 0; is_first && event < kJobEvents; ++event) {
    const JobTally& tally = head.tallies[event];
    if (tally.count != 0) changes.count(static_cast<JobEvent>(event), tally.count);
    if (tally.last.offset >= Offset(0)) changes.note(static_cast<JobEvent>(event), tally.last);
  }
  return std::string(as_text(out.span())) + body;
}

/// The checkpoint has the spool as a partition of its own.
class RestoredQueue final : public ChangedQueues {
 public:
  explicit RestoredQueue(QueueState& state) : state_(state) {}
  QueueState* attached_at(LogIndex) override { return &state_; }
  void spool_added(const PartitionId&, std::uint64_t) override {}

 private:
  QueueState& state_;
};

}  // namespace

QueueSnapshot::QueueSnapshot(std::shared_ptr<QueueState> state, std::size_t& kept_bytes)
    : state_(std::move(state)), head_(*state_), jobs_(state_->jobs.ranges()), kept_bytes_(kept_bytes) {
  state_->jobs.set_watcher(this);
}

QueueSnapshot::~QueueSnapshot() {
  state_->jobs.set_watcher(nullptr);
  kept_bytes_ -= kept_ranges_ * kJobRangeBytes;
}

void QueueSnapshot::adding(Offset from, const JobRange&) {
  jobs_.before(from, [this](Offset, const std::optional<JobRange>&) {
    ++kept_ranges_;
    kept_bytes_ += kJobRangeBytes;
  });
}

std::string QueueSnapshot::next(std::size_t chunk_bytes) {
  QueueChanges changes;
  const std::string front = begin_queue_chunk(head_, !std::exchange(begun_, true), changes);
  if (const std::string runs = head_.runs.chunk(next_run_); !runs.empty()) {
    changes.edit_runs(runs);
    return front + changes.take();
  }
  auto place = jobs_.taken();
  done_ = !jobs_.walk(place, [&](Offset from, const JobRange& range) {
    if (changes.size_bytes() >= chunk_bytes) return false;
    changes.put({from, range.to}, range.job);
    return true;
  });
  jobs_.take(place, [this](Offset, const std::optional<JobRange>&) {
    --kept_ranges_;
    kept_bytes_ -= kJobRangeBytes;
  });
  return front + changes.take();
}

Result<void> restore_queue_chunk(std::string_view chunk, AttachedQueues& into) {
  ByteReader in(as_bytes(chunk));
  const LogIndex attached(in.varint64());
  const ByteSpan body = in.take(in.varint32());
  if (in.failed() || attached == LogIndex() || body.empty() != into.contains(attached))
    return fail(Errc::malformed, "a chunk of a queue is cut off or out of order");
  if (!body.empty()) {
    const Result<Command> command = decode_body(CommandKind::attach_queue, body);
    if (!command) return fail("a queue", command.error());
    const auto& attach = std::get<AttachQueueCommand>(*command);
    into[attached] = std::make_shared<QueueState>(
        QueueHead{attached, attach.partition, attach.queue, attach.name, attach.rules, attach.next});
  }
  RestoredQueue queue(*into[attached]);
  return apply_queue_changes(chunk.substr(in.position()), queue);
}

std::string encode_queue(const QueueState& state) {
  QueueChanges changes;
  const std::string front = begin_queue_chunk(state, true, changes);
  for (const SpoolRun* run = state.runs.from(Offset(0)); run != nullptr; run = state.runs.from(run->last.next()))
    changes.edit_runs(encode_runs({run, 1}));
  for (const auto& [from, range] : state.jobs.ranges()) changes.put({from, range.to}, range.job);
  return front + changes.take();
}

}  // namespace sluice::broker
