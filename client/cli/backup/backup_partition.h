// The file of one partition in a backup: Kafka's record batches (protocol/base/record_batch.h), one directly
// behind the other, compressed with zstd. The records keep their offsets and times from the broker.
// Thread safety: none; one thread writes or reads each file.
#pragma once

#include <sluice/record.h>

#include <filesystem>
#include <functional>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/backup/batch_packer.h"
#include "protocol/base/record_batch.h"

namespace sluice::cli {

/// Writes the records of one partition. Invariant: the file ends with a record.
class PartitionWriter {
 public:
  /// `start` is the partition's first offset.
  PartitionWriter(std::filesystem::path directory, std::string topic, std::size_t partition, std::int64_t start)
      : PartitionWriter(std::move(directory), std::move(topic), partition, BackupPartition{start, start}) {}
  /// Continues the file of an earlier writer.
  PartitionWriter(std::filesystem::path directory, std::string topic, std::size_t partition,
                  const BackupPartition& written);
  ~PartitionWriter();
  PartitionWriter(const PartitionWriter&) = delete;
  PartitionWriter& operator=(const PartitionWriter&) = delete;

  /// Adds a record behind all others.
  Outcome add(const Record& record);
  /// Drops all records so far. `start` is the new start.
  Outcome begin_anew(std::int64_t start);
  /// Makes the file durable.
  Outcome sync();
  /// Makes the file durable, and reads it back to check it.
  Outcome finish();
  const BackupPartition& written() const { return written_; }

 private:
  std::filesystem::path path() const;
  BatchPacker new_packer();
  Outcome write_batch(ByteSpan batch);
  void close_file();

  const std::filesystem::path directory_;
  const std::string topic_;
  const std::size_t partition_;
  BackupPartition written_;
  BatchPacker packer_;
  int fd_ = -1;
};

/// Reads a partition of a backup and checks all of it: its size, all CRCs, and that no record is missing.
/// `visit` gets each record, and stops the reading by returning false. `scratch` is memory for reuse.
struct ReadMemory {
  std::vector<std::byte> batch, records;
};
Outcome read_partition(const std::filesystem::path& directory, std::string_view topic, std::size_t partition,
                       const BackupPartition& expected, ReadMemory& scratch,
                       const std::function<bool(const RecordView&)>& visit);

}  // namespace sluice::cli
