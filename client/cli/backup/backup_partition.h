// The file of one partition in a backup: Kafka's record batches (protocol/base/record_batch.h), one directly
// behind the other, compressed with zstd. The records keep their offsets and times from the broker.
// Thread safety: none; one thread writes or reads each file.
#pragma once

#include <sluice/record.h>

#include <filesystem>
#include <functional>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "protocol/base/record_batch.h"

namespace sluice::cli {

/// Writes the records of one partition. Invariant: offsets have no gaps.
class PartitionWriter {
 public:
  /// `start` is the offset of the first record.
  PartitionWriter(std::filesystem::path directory, std::string topic, std::size_t partition, std::int64_t start);
  ~PartitionWriter();
  PartitionWriter(const PartitionWriter&) = delete;
  PartitionWriter& operator=(const PartitionWriter&) = delete;

  /// The offset of the next record.
  std::int64_t next() const { return written_.end; }
  /// Adds the record with that offset.
  Outcome add(const Record& record);
  /// Drops all records so far. `start` is the new start.
  Outcome begin_anew(std::int64_t start);
  /// Makes the file durable, and reads it back to check it.
  Outcome finish();
  const BackupPartition& written() const { return written_; }

 private:
  std::filesystem::path path() const;
  Outcome write_batch();
  void close_file();

  const std::filesystem::path directory_;
  const std::string topic_;
  const std::size_t partition_;
  BackupPartition written_;
  BatchBuilder batch_;
  std::vector<RecordHeader> headers_;  ///< of the record that is being added
  int fd_ = -1;
};

/// Reads a partition of a backup and checks all of it: its size, all CRCs, and that no offset is missing.
/// `visit` gets each record, and stops the reading by returning false. `scratch` is memory for reuse.
struct ReadMemory {
  std::vector<std::byte> batch, records;
};
Outcome read_partition(const std::filesystem::path& directory, std::string_view topic, std::size_t partition,
                       const BackupPartition& expected, ReadMemory& scratch,
                       const std::function<bool(const RecordView&)>& visit);

}  // namespace sluice::cli
