// A group's checkpoint: its content, and the file it is kept in.
//
//   DATA/group-G/checkpoint-INDEX      INDEX: last included index, 20 digits
//
//   0  magic    8 bytes  "SLCKPT\0\1"; the last byte is the version
//   8  frames, each:
//      0 length u32  of the payload, at most 64 KiB
//      4 crc    u32  CRC-32C of everything from byte 8 of the frame to its end
//      8 kind   u8   1 header, 2 partition, 3 table chunk, 4 deleting, 5 end, 6 latest records, 7 queue chunk
//      9 last   u8   1: the section ends with this frame; 0: it goes on in the next one
//     10 zero   u16
//     12 payload
//
// Numbers are little endian. A section (frames of one kind up to last = 1) is one Protobuf message of checkpoint.proto.
// The first section is the header, the last is the end, which counts the others; bytes behind it are an error. Always
// written whole: temporary file, sync, rename, sync of the directory (Checkpointer does that).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/raft/raft_group.h"
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "storage/io/disk.h"
#include "storage/journal/journal.h"
#include "storage/log/partition_log.h"

namespace sluice {
class ProtoMessage;
}

namespace sluice::broker {

struct CheckpointedPartition {
  PartitionId id;
  std::string state;      ///< PartitionState::encode()
  storage::LogState log;  ///< durable in segments
};

struct CheckpointedTable {
  std::string name;
  std::vector<std::string> chunks;  ///< TableState::encode()
};

/// A chunk of the latest records of a partition.
struct CheckpointedRecords {
  PartitionId id;
  std::string chunk;  ///< for LatestRecords::restore()
};

struct CheckpointHeader {
  RaftGroupId group;
  std::string cluster_id;
  SnapshotMeta snapshot;
  std::int64_t group_time_ms = 0;
  Term controller_term{0};  ///< the highest that a command of the controller named
  std::optional<storage::JournalPosition> journal_position;
  storage::JournalMark entries_from = {};  ///< the group's entries before it are of the log that a copy has replaced
};

/// 'Durable up to snapshot.last_index': all that a group needs to go on from there.
struct Checkpoint : CheckpointHeader {
  std::vector<CheckpointedPartition> partitions;
  std::vector<CheckpointedTable> tables;
  std::vector<CheckpointedRecords> latest;
  std::vector<PartitionId> deleting;     ///< their files may be unlinked
  std::uint64_t file_bytes = 0;          ///< size of the file that it was read from
  std::vector<std::string> queues = {};  ///< chunks for restore_queue_chunk()
};

inline constexpr std::size_t kCheckpointFrameBytes = 64U << 10;

enum class CheckpointSection : std::uint8_t {
  header = 1,
  partition = 2,
  table_chunk = 3,
  deleting = 4,
  end = 5,
  latest_records = 6,
  queue_chunk = 7,
};

std::string checkpoint_file_name(LogIndex index);
/// The index in a checkpoint's file name; nullopt when it is not one.
std::optional<LogIndex> parse_checkpoint_file_name(std::string_view name);

/// Builds the file section by section: the header, then partitions, tables' chunks and ids of deleted partitions as
/// they are added, and end(). Sections are split into frames of at most kCheckpointFrameBytes.
class CheckpointWriter {
 public:
  explicit CheckpointWriter(const CheckpointHeader& header);
  /// A partition: its state in pieces, which are `state_bytes` together, then the rest; nothing else between.
  void begin_partition(const PartitionId& id, std::size_t state_bytes);
  void add_state(std::string_view piece);
  void end_partition(const storage::LogState& log);
  /// The chunks of a table stand one behind the other.
  void add_table_chunk(const std::string& table, std::string rows);
  void add_latest_records(const PartitionId& id, std::string chunk);
  void add_queue_chunk(std::string chunk);
  void add_deleting(const PartitionId& id);
  void end();
  /// What was built and not taken yet, in bytes. A frame counts once it is full, or the section's last.
  std::size_t buffered() const { return out_.size(); }
  std::vector<std::byte> take() { return std::exchange(out_, {}).take(); }

 private:
  void add_section(CheckpointSection kind, const ProtoMessage& message);
  void add(CheckpointSection kind, std::string_view bytes);
  void end_frame(CheckpointSection kind, bool last);

  ByteWriter out_;
  std::string frame_;              ///< payload of the one that is being filled
  std::size_t state_to_come_ = 0;  ///< bytes of the state of the partition that is being added
  std::uint64_t partitions_ = 0, table_chunks_ = 0, deleting_ = 0, latest_chunks_ = 0, queue_chunks_ = 0;
};

struct CheckpointFrame {
  CheckpointSection kind = CheckpointSection::header;
  std::size_t size_bytes = 0;
};
/// Checks the frame at the front of `bytes`. The first one includes the magic. nullopt: it is damaged or cut short.
std::optional<CheckpointFrame> check_checkpoint_frame(ByteSpan bytes, bool is_first);

/// The file's bytes, all at once.
std::vector<std::byte> encode_checkpoint(const Checkpoint& checkpoint);
/// Errors: corrupt or malformed, saying where.
Result<Checkpoint> decode_checkpoint(ByteSpan file);
/// The same of a file, which is read a piece at a time. Blocking. Errors: also those of the disk.
Result<Checkpoint> read_checkpoint(storage::Disk& disk, const std::string& path);
/// The same, but it holds one section at a time, and passes only the partitions on.
using PartitionVisitor = std::function<Result<void>(const CheckpointedPartition&)>;
Result<CheckpointHeader> visit_checkpoint(storage::Disk& disk, const std::string& path, const PartitionVisitor& visit);

}  // namespace sluice::broker
