// Reads a journal back after a stop or a crash.
//
// 1. Chain. The newest file is the one with the highest number whose header is valid and has
// that number. Its predecessors are found by number and salt, down to its `oldest`. A file
// missing from the chain is corruption. The exception is the oldest file while a file with a
// higher number has no header of its own: the oldest was being recycled into that one.
//
// 2. Skipped files. A header's table tells where each group's entries ended when it was
// made. If every group's checkpoint reaches that index, none of the files before the header
// is read. Replay starts at the first flush of a file, whose header tells the sequence.
//
// 3. Flushes are replayed in the order of their sequences, from one file to the next, as long as they are
// valid. If a later start made the successor of a file, only the flushes that the successor accepted count.
//
// 4. At an invalid flush, the rest is searched: this file in steps of 4 KiB, and the following files. The
// search is for a flush header of the chain whose synced_through reaches the invalid flush, or for a file
// header that accepted it. If there is one, the missing flush was durable: corrupt. Otherwise the log ends
// there, and the rest is ignored. A following file without a flush of its own in its first 4 MiB was never
// written to, and is not read further. The next file is always prepared, and is nearly always in that state.
//
// 5. The proofs of checkpoints are checked, and the replayed data is made durable. After a kill it may be only in
// caches. If a failed sync ended the process, Linux may count pages as written that never were, and another sync
// proves nothing. So the flushes that no synced_through covers, a few at most, are written again with the same bytes.
//
// An entry replaces all that follow it, so carried entries count only when the last of them is there.
//
// Votes come from the records and from the tables of all headers of the chain. A table may be older
// than records before it, so it counts only where it has a newer term, or a vote where there was none.
// Owner: Journal.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/journal/journal_files.h"
#include "storage/journal/journal_window.h"

namespace sluice::storage {

class JournalReplay {
 public:
  JournalReplay(Disk& disk, const JournalOptions& options, JournalIndex& index, FlushBuffers& buffers,
                JournalVisitor& visitor, std::span<const JournalProof> proofs);
  /// Blocking. Errors: corrupt, unsupported, io_error.
  Result<RecoveredJournal> run();

 private:
  struct Found {
    std::string name;
    std::uint64_t number = 0;
    std::uint64_t size = 0;
    std::shared_ptr<File> file;
    std::optional<JournalFileHeader> header;  ///< a valid header that has this file's number
    std::string why_not;                      ///< otherwise the reason
  };
  /// The end of the last valid flush. A file without a valid flush is not continued,
  /// so that `accepted` of the next file always means a flush of its predecessor.
  struct End {
    std::size_t file = 0;  ///< within chain_
    std::uint64_t offset = 0;
  };

  /// The invalid flush, and the reason why it is invalid.
  struct Missing {
    std::size_t file = 0;  ///< within chain_
    std::uint64_t offset = 0;
    std::uint64_t due = 0;  ///< the sequence that it should have; 0: not known yet
    std::string why;
  };

  Result<void> find_files();
  Result<void> read_header(Found& found);
  Result<void> build_chain();
  Result<void> check_never_used(Found& found);
  void take_table(const JournalFileHeader& header);
  Result<void> skip_covered();
  bool covers(const JournalFileHeader& header) const;
  Result<bool> begin_at(std::size_t at);
  Result<void> replay_file(std::size_t at, bool& ended);
  Result<std::uint64_t> replay_flush(Found& found, FileWindow& window, std::uint64_t offset, std::string& why);
  Result<bool> begins_with_next_flush(Found& found);
  Result<void> take_flush(Found& found, std::uint64_t offset, const JournalFlushHeader& header,
                          const SharedBytes& flush);
  void take_entry(const JournalEntry& entry, const SharedBytes& payload, const JournalPosition& position);
  Result<void> take_carried(const JournalEntry& entry, const JournalPosition& position, bool is_last);
  Result<void> look_on(std::size_t at, FileWindow& window, std::uint64_t offset, const std::string& why);
  Result<void> look_through(std::size_t at, FileWindow& window, std::uint64_t from, Missing& missing);
  Result<void> check_proofs() const;
  Result<void> make_durable();
  Result<void> write_again(Found& found, std::uint64_t offset, std::uint64_t bytes);
  RecoveredJournal result();
  std::string path(const Found& found) const { return options_.directory + "/" + found.name; }
  tl::unexpected<Error> corrupt(const Found& found, std::uint64_t offset, const std::string& what) const;

  Disk& disk_;
  const JournalOptions& options_;
  JournalIndex& index_;
  const WindowOptions ahead_;  ///< how flushes are read
  JournalVisitor& visitor_;
  std::span<const JournalProof> proofs_;

  std::map<std::uint64_t, Found> files_;
  std::vector<Found*> chain_;  ///< oldest first
  std::size_t first_ = 0;      ///< index in chain_ of the first file that is read
  End end_;
  std::uint64_t last_sequence_ = 0;  ///< of the last valid flush; 0: not known
  bool sequence_known_ = false;
  struct Doubtful {
    std::uint64_t sequence = 0;
    Found* found = nullptr;
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
  };
  std::deque<Doubtful> doubtful_;  ///< replayed flushes that no synced_through covers
  std::vector<bool> proven_;
  std::vector<std::pair<JournalEntry, JournalPosition>> carried_;  ///< the entries of a carry that has not ended yet
};

}  // namespace sluice::storage
