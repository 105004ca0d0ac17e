// The commands in a Raft entry, of an ordinary group or of the controller: encoding and decoding.
//
//   0 version     u8   1
//   1 reserved    u8 x 3, zero
//   4 count       u32  commands that follow, >= 1
//   8 time        i64  ms; the leader's wall clock. The largest so far is the group's time, which never goes back
//  16 commands, each:
//     0 kind      u8
//     1 reserved  u8 x 3, zero
//     4 length    u32  of the body
//     8 body
//
// All little endian; the journal's flush CRC covers it. Bodies:
//   append            topic id 16, partition i32, zero u32, one record batch (stamped with its base offset)
//   append_run        topic id 16, partition i32, zero u32, segment i64, position u64, opened ms i64, then the headers
//                     (61 bytes each) of the record batches that are durable in that segment from `position` on
//   change_queues     see queues/queue_changes.h
//   everything else   the Protobuf message of the same name in commands.proto
// The format belongs to this folder; Replica (broker/group) writes and applies it.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "broker/core/queues/queue_types.h"
#include "broker/core/tables/row_attributes.h"
#include "broker/core/topics/topic_settings.h"
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

enum class CommandKind : std::uint8_t {
  append = 1,
  create_partition = 2,
  delete_partition = 3,
  advance_start = 4,
  alter_partition = 5,
  expire_producers = 6,
  write_table = 7,
  reserve_offsets = 8,
  append_run = 9,
  // From level 2 on:
  attach_queue = 10,
  alter_queue = 11,
  detach_queue = 12,
  change_queues = 13,
};

/// The largest offset at which a new partition may begin. Half of all offsets lie beyond it.
inline constexpr std::int64_t kMostFirstOffset = std::numeric_limits<std::int64_t>::max() / 2;
/// Whether a new partition may begin at this offset.
inline constexpr bool may_begin_at(std::int64_t offset) { return offset >= 0 && offset <= kMostFirstOffset; }

/// A batch to append. The batch's own base offset is its place in the partition.
struct AppendCommand {
  PartitionId partition;
  ByteSpan batch;                ///< a view into the entry's payload
  std::size_t batch_offset = 0;  ///< of the batch within the payload, for slicing
};
/// Batches that this node's replica has in a segment. In the journal it stands for their appends. It means nothing to
/// another node, which gets those appends.
struct AppendRunCommand {
  PartitionId partition;
  Offset segment;              ///< its base offset
  std::uint64_t position = 0;  ///< of the first batch in the segment, in bytes
  std::int64_t opened_ms = 0;  ///< the group's time when the segment was begun
  std::vector<BatchHeader> batches;
  std::uint64_t size_bytes() const;
};
/// The terms in which the controller sent a command to a group. Every replica of the group refuses late commands: those
/// of a controller that another one has replaced, and those that were sent in an earlier term of the group. Otherwise a
/// late create would bring a deleted partition back.
struct SentIn {
  Term controller{0};  ///< the term of the controller's group; 0: an older release sent it, and nothing is refused
  Term group{0};       ///< the term of the group that gets the command
};
/// Idempotent: an existing partition stays as it is.
struct CreatePartitionCommand {
  PartitionId partition;
  LeaderEpoch epoch_base;
  TopicSettings settings;
  Offset first_offset{0};  ///< of its first record, 0 to kMostFirstOffset; a memory topic's partition ignores it
  SentIn sent = {};
};
/// Idempotent. A later append in the log is a no-op with an error.
struct DeletePartitionCommand {
  PartitionId partition;
  SentIn sent = {};
};
/// Moves the start of the log to `start` (retention, DeleteRecords). A move backwards is a no-op.
struct AdvanceStartCommand {
  PartitionId partition;
  Offset start;
};
struct AlterPartitionCommand {
  PartitionId partition;
  TopicSettings settings;
  SentIn sent = {};
};
/// Forgets producers of all the group's partitions that have been idle since before group time
/// `idle_since_ms`. If the group's time is ahead of the entry's time, the group's time advances by one
/// millisecond. So it separates those that wrote before this command from those that wrote after it.
struct ExpireProducersCommand {
  std::int64_t idle_since_ms = 0;
  std::optional<std::int64_t> ended_since_ms = {};  ///< the same for producers whose last write is a marker
};
/// The leader that wrote this entry may issue the offsets below `upto` in this partition of a
/// memory topic. No later leader may issue them. A value below the current reservation is a no-op.
struct ReserveOffsetsCommand {
  PartitionId partition;
  Offset upto;
};
/// One row of a conditional write.
struct TableWrite {
  std::string key;
  std::optional<std::string> value;  ///< nullopt deletes the row
  /// The revision of the row that the writer saw; 0 = the row must not exist; nullopt = any revision.
  std::optional<std::uint64_t> expected_revision;
  RowAttributes attributes = {};
};
/// Writes all rows or none: if one expectation fails, nothing is written.
struct WriteTableCommand {
  std::string table;
  std::vector<TableWrite> writes;
  /// Rows whose value and flags would not change get no revision and no record. Entries of older releases lack this,
  /// and must get the revisions that they got there: later conditional writes name them.
  bool unless_same = false;
  /// An encoded LockRequest in the place of `writes`. Each replica derives the rows from it (locks/lock_rules.h).
  std::string lock_request = {};
};
/// Idempotent: a queue that is attached stays as it is. Errors: unknown_topic, invalid_topic.
struct AttachQueueCommand {
  PartitionId partition;
  QueueId queue;
  std::string name;
  QueueRules rules;
  Offset next{0};  ///< of the first job. An offset outside of the partition means its start or its end
  SentIn sent = {};
};
/// Applies all rules except `per_key`. It is a no-op if the queue is not attached.
struct AlterQueueCommand {
  PartitionId partition;
  QueueId queue;
  QueueRules rules;
  SentIn sent = {};
};
/// Idempotent. It drops the jobs and the spool, and so does the deletion of the partition.
struct DetachQueueCommand {
  PartitionId partition;
  QueueId queue;
  SentIn sent = {};
};
/// The decisions of the leader for all queues of its group.
struct ChangeQueuesCommand {
  std::string changes;
};

using Command = std::variant<CreatePartitionCommand, DeletePartitionCommand, AdvanceStartCommand, AlterPartitionCommand,
                             ExpireProducersCommand, WriteTableCommand, ReserveOffsetsCommand, AttachQueueCommand,
                             AlterQueueCommand, DetachQueueCommand, ChangeQueuesCommand>;

inline constexpr std::size_t kEntryHeaderSize = 16;
inline constexpr std::size_t kCommandHeaderSize = 8;
inline constexpr std::size_t kRunHeaderSize = 48;     ///< of an append_run, before the headers
inline constexpr std::size_t kAppendHeaderSize = 24;  ///< topic id, partition, zero: before the batch
/// The bytes that an append of a batch adds to an entry.
inline constexpr std::size_t append_command_size(std::size_t batch_bytes) {
  return kCommandHeaderSize + kAppendHeaderSize + batch_bytes;
}

/// Writes an entry into memory of fixed size (the journal's flush
/// buffer). The caller appends until it is full, and then calls finish().
class EntryWriter {
 public:
  explicit EntryWriter(MutableByteSpan into);
  std::size_t room() const;
  std::uint32_t count() const { return count_; }
  /// Copies the batch in, and returns the copy for stamping. room() must suffice.
  MutableByteSpan append(const PartitionId& partition, ByteSpan batch);
  /// Adds a batch that lies at this place, with its header alone. It joins the last command if it continues that run.
  void append_run(const PartitionId& partition, Offset segment, std::uint64_t position, std::int64_t opened_ms,
                  ByteSpan batch);
  /// Fills in the header; returns the entry's size.
  std::size_t finish(std::int64_t time_ms);

 private:
  MutableByteSpan into_;
  std::size_t used_ = kEntryHeaderSize;
  std::uint32_t count_ = 0;
  std::size_t run_at_ = 0;     ///< of the last command, if that is a run
  std::uint64_t run_end_ = 0;  ///< the position behind it
};

/// The most bytes that EntryWriter::append_run() adds.
inline constexpr std::size_t kRunCommandSize = kCommandHeaderSize + kRunHeaderSize + kBatchHeaderSize;
/// Whether the entry has an append_run. It reads only the headers of the commands.
bool has_runs(ByteSpan entry);

/// Encodes an entry with one command that is not an append.
std::vector<std::byte> encode_entry(const Command& command, std::int64_t time_ms);

/// Reads the commands of an entry one by one. Errors: malformed, unsupported (version).
class EntryReader {
 public:
  static Result<EntryReader> open(ByteSpan payload);
  std::int64_t time_ms() const { return time_ms_; }
  bool done() const { return left_ == 0; }
  /// Whether the next command says that it is of this kind.
  bool next_is(CommandKind kind) const;
  /// The next command; done() must be false.
  Result<std::variant<AppendCommand, AppendRunCommand, Command>> next();

 private:
  ByteSpan payload_;
  std::size_t position_ = kEntryHeaderSize;
  std::uint32_t left_ = 0;
  std::int64_t time_ms_ = 0;
};

}  // namespace sluice::broker
