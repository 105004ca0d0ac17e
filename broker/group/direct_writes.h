// Direct writes: the appends of a partition that has much to write go past the journal. A *run* is the consecutive
// batches of one such write; the stored format, the settings and the metrics use this word. A run is written to the
// partition's segment, once and durably. Then one small entry, an append_run, says where it lies. With it the batches
// are submitted, committed and applied like any others. So every byte is written once, and a replay that meets the
// entry knows that the bytes are there.
//
//   worth_it -> begin: from here on the partition's appends wait in a Queue
//     unsettled, settling   what was submitted before is applied and spilled; the log takes runs only behind that
//     settled               what waits is copied into a buffer and gets offsets (speculation, as ever). This is a run:
//       begun               its first batch fills the last block of the run before it
//       writing             it is being written, and the next run may be too; what arrives goes into the one after that
//       refused             the disk had no room; the run is written again
//       written             the run's entry waits for room in Raft and the journal
//   end: too little waits, and the rest goes back to the ordinary queue. A marker ends them too, because a
//        replay needs its content
//
// Only groups of one server do this, which never take an entry back: to another node such an entry says nothing.
// Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/group/appends.h"
#include "broker/group/spill.h"

namespace sluice::broker {

class DirectWrites {
 public:
  DirectWrites(GroupShared& group, Appends& appends, Spill& spill) : group_(group), appends_(appends), spill_(spill) {}

  // ---- Requests ----
  /// Whether so much waits for the partition that runs are faster. Not where the average batch is small: its header
  /// would be a good part of it.
  bool worth_it(const Partition& partition) const;
  void begin(Partition& partition);
  void add(AppendRequest request);
  /// The partition is gone, or not led here any more.
  void refuse(const PartitionId& id, const Error& why);
  void refuse_all(const Error& why);
  /// Answers producers whose runs wait for space on the disk; with `all` everybody.
  void answer_unwritten(const Error& why, bool all);
  bool empty() const { return queues_.empty(); }

  // ---- A turn ----
  /// Submits the entries of written runs, so many at most, which it counts down. Returns whether it did something.
  bool submit(std::size_t& entries);
  /// Begins to write runs. Returns whether it did something.
  bool write();
  /// Once a second: a partition whose producers fell silent is served by runs no longer. Until then its active segment
  /// keeps the room that was allocated ahead, and can't be deleted.
  void end_quiet();

  // ---- Start-up ----
  /// Of an entry that a start found in the journal: the segment has more than the checkpoint says.
  void expect(ByteSpan payload);
  /// A partition is created: tells its log of the runs that will come.
  void tell_expected(const PartitionId& id, storage::PartitionLog& log);

 private:
  struct Queue {
    enum class Stage : std::uint8_t { unsettled, settling, settled };
    struct Run {
      enum class Stage : std::uint8_t { begun, writing, refused, written };
      ByteSpan content() const { return memory.bytes.subspan(place.lead(), bytes); }
      Stage stage = Stage::begun;
      PendingEntry entry;
      std::vector<std::byte> headers;  ///< of its batches
      std::size_t bytes = 0;
      storage::RunPlace place;
      storage::Journal::Reservation memory;
      std::shared_ptr<const void> held;  ///< counts it in ReplicaContext::direct_buffers_held
    };
    PartitionId partition;
    Stage stage = Stage::unsettled;
    std::deque<AppendRequest> waiting;
    std::size_t waiting_bytes = 0;
    std::deque<std::shared_ptr<Run>> runs;  ///< under way, in their order
    /// The last of them takes what waits, and is to be written.
    bool begun() const { return !runs.empty() && runs.back()->stage == Run::Stage::begun; }
    SteadyTime again{0};  ///< not before, after the disk was full
    bool quiet = false;   ///< nothing came since end_quiet() saw it empty
  };

  std::size_t buffers() const;
  void end(const PartitionId& id);
  bool advance(Queue& queue, Partition& partition);
  void settle(Queue& queue, Partition& partition);
  void settled(const PartitionId& id, const Result<void>& result);
  bool start_run(Queue& queue, Partition& partition);
  std::size_t most_run_bytes(const Queue& queue) const;
  bool add_run(Queue& queue, const storage::RunPlace& place, std::size_t bytes);
  void begin_next_run(Queue& queue, const Partition& partition);
  void fill_run(Queue& queue, std::size_t most);
  void write_run(Queue& queue, std::size_t nth, Partition& partition);
  void run_written(Queue::Run& run, const Result<void>& result);
  bool submit_run(Queue& queue);

  GroupShared& group_;
  Appends& appends_;
  Spill& spill_;
  std::map<PartitionId, std::unique_ptr<Queue>> queues_;
  std::map<PartitionId, std::vector<std::pair<Offset, std::uint64_t>>> expected_;  ///< of partitions to come
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);                          ///< callbacks hold it weakly
};

}  // namespace sluice::broker
