// Writes the needed entries of one group again at the journal's end, so that their old files can be recycled.
// Files are recycled in order, so a group that can't commit would otherwise fill the journal for all groups.
//
// Invariant: the index keeps the old places until all copies are durable, so a crash or a change of the group's entries
// can end a carry at any point.
// Thread safety: one shard's thread. Owner: Journal.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "storage/journal/journal_reader.h"
#include "storage/journal/journal_writer.h"

namespace sluice::storage {

class JournalCarrier {
 public:
  JournalCarrier(JournalFiles& files, JournalIndex& index, JournalWriter& writer, JournalReader& reader)
      : files_(files), index_(index), writer_(writer), reader_(reader) {}

  // See Journal.
  bool begin(RaftGroupId group);
  bool step();
  std::optional<RaftGroupId> group() const;

 private:
  using Read = std::optional<Result<SharedBytes>>;
  Result<void> append(const SharedBytes& record, bool is_last);

  JournalFiles& files_;
  JournalIndex& index_;
  JournalWriter& writer_;
  JournalReader& reader_;
  RaftGroupId group_;
  std::uint64_t last_record_ = 0;
  std::shared_ptr<Read> read_;  ///< the next record, with its header
  SharedBytes previous_;        ///< keeps its flush in memory, because the next record often lies there too
  /// JournalWriter::entry_bytes() at which a group may be carried again.
  std::map<RaftGroupId, std::uint64_t> again_from_;
};

}  // namespace sluice::storage
