// The chunks that the index of a bucket in a backup refers to.
//
// The data is copied after the index. So it also has later uploads, and may have the tombstones of objects that the index
// still names. A restore leaves out both, and brings the bucket back as it was at the end of its index.
// Thread safety: none for changes. Owners: `sluice backup` and `restore`.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "protocol/base/record_batch.h"
#include "protocol/platform/object_row.h"

namespace sluice::cli {

/// The places of a bucket's topics in Backup::topics.
struct BackupBucket {
  std::string name;
  std::size_t index = 0, data = 0;
};
std::vector<BackupBucket> buckets_of(const Backup& backup);
/// Drops the topics that `is_chosen` refuses. A bucket is of use only with both topics, so either one chooses the other.
void choose_topics(Backup& backup, const std::function<bool(const std::string&)>& is_chosen);

/// The chunks in the files of a data topic, by upload.
class ChunkCensus {
 public:
  struct Chunk {
    std::int64_t offset = 0;
    std::int32_t partition = 0;
    std::uint32_t number = 0;
  };
  /// Takes a record with a value.
  void add(std::int32_t partition, std::int64_t offset, std::string_view key);
  bool has_all_chunks(const ObjectRow& row) const;

 private:
  std::map<std::string, std::vector<Chunk>, std::less<>> uploads_;
};

class BucketContents {
 public:
  Outcome load(const std::filesystem::path& directory, const BackupTopic& index);
  /// False: the index has no object or upload that this release can decode. The topics may be of another program.
  bool has_rows() const { return !rows_.empty(); }
  /// Whether a restore writes this record of the data topic.
  bool keeps(std::int32_t partition, const RecordView& record) const;
  /// Whether the key is that of a chunk whose upload is in no object and not open.
  bool lacks_owner(std::string_view key) const;
  /// The keys of the rows that lack a chunk, by upload.
  std::map<std::string, std::string> broken_rows(const ChunkCensus& census) const;

 private:
  struct Row {
    std::string key;
    ObjectRow value;
  };
  std::map<std::string, Row, std::less<>> rows_;  ///< of objects and open uploads, by upload
  bool has_foreign_rows_ = false;
};

}  // namespace sluice::cli
