// The journal's set of files: which are needed, which is being written, and which comes next.
//
//   `live` files, from the oldest to the current one, hold the
//   flushes that replay reads. Only the current one is written.
//   `next` is prepared when the current file is half full, so that the change of files stalls nobody.
//   `spare` files are needed by nobody. One is renamed to become the next file. Followers may still read them.
//   `start` files are small and already have disk space. Each serves one start on a full disk.
//
// A file is recycled when no group needs an entry of it and the durable header of a later file repeats
// its votes. If that header also says so (`oldest`), the file is a spare. If there is no spare, the
// oldest live file is renamed instead. After a crash, that file may be missing. The explanation is
// another file with a higher number that has no header of its own yet. At most one file is missing
// this way. The order of a preparation: rename or create, sync the directory, write the header, sync.
//
// Completions share the files, which therefore outlive this object while operations on them are in flight.
// Thread safety: one shard's thread. Owner: Journal.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/random.h"
#include "protocol/base/unique_function.h"
#include "storage/io/disk.h"
#include "storage/journal/journal.h"
#include "storage/journal/journal_format.h"
#include "storage/journal/journal_index.h"

namespace sluice::storage {

struct JournalFile {
  std::uint64_t number = 0;
  std::uint64_t salt = 0;
  std::uint64_t header_bytes = 0;
  std::uint64_t end = 0;              ///< where the next flush goes
  std::uint64_t written_bytes = 0;    ///< the file was written up to here before, by this process or an earlier one
  std::uint64_t allocated_bytes = 0;  ///< the file has disk space up to here, or up to `written_bytes`
  std::uint64_t first_sequence = 0;   ///< sequence of its first flush; 0: it has none yet
  std::uint64_t last_vote = 0;        ///< record sequence of the last vote that this process appended to it
  std::uint64_t flushes_pending = 0;  ///< sealed and not yet reported durable
  bool ready = false;                 ///< its header is durable
  /// A part that was zeroed ahead: see JournalWriter::preallocate().
  struct Range {
    std::uint64_t from = 0, to = 0;
    bool holds(std::uint64_t first, std::uint64_t behind) const { return from <= first && behind <= to; }
    bool meets(std::uint64_t first, std::uint64_t behind) const { return first < to && from < behind; }
  };
  Range preallocated;  ///< durable zeros, except for the flushes written there since
  Range zeroing;       ///< zeros that are being written
  bool cannot_preallocate = false;
  std::shared_ptr<File> file;
};
using JournalFilePtr = std::shared_ptr<JournalFile>;

/// A file whose content nobody needs.
struct SpareFile {
  std::string name;
  std::uint64_t bytes = 0;
  JournalFilePtr readable = {};  ///< set if released entries may be read from it
};

/// The files that replay found; see journal_replay.h.
struct RecoveredJournal {
  std::deque<JournalFilePtr> live;    ///< up to the file in which the log ends
  std::vector<SpareFile> superseded;  ///< they may hold the only copy of votes until start()
  std::vector<SpareFile> spare;
  std::uint64_t highest_number = 0;  ///< the highest number of all files found
  std::uint64_t last_sequence = 0;   ///< sequence of the last valid flush
  std::uint64_t journal_id = 0;      ///< 0: no file had one
};

class JournalFiles {
 public:
  JournalFiles(Disk& disk, Random& random, const JournalOptions& options, JournalIndex& index);
  Disk& disk() { return disk_; }

  /// `ready` is called when the header of a prepared file is durable. `failed` is
  /// called once, when a preparation fails for another reason than a lack of space.
  struct Events {
    UniqueFunction<void()> ready;
    UniqueFunction<void(const Error&)> failed;
  };
  /// Completions are ignored after the end of `life`.
  void bind(std::weak_ptr<void> life, Events events);

  void adopt(RecoveredJournal recovered);
  /// Makes the first file that this process writes; blocking. `sequence` is that of the last record so far.
  Result<void> start(std::uint64_t sequence);

  const JournalFilePtr& current() const { return live_.back(); }
  bool started() const { return started_; }
  /// Begins to prepare the next file unless one is prepared or in preparation. The table in
  /// its header holds the votes of records up to `sequence`. Errors: busy (the capacity is
  /// in use), no_space. These are errors of the call itself; see blocked() for later ones.
  Result<void> prepare_next(std::uint64_t sequence);
  /// Makes the next file the current one. It may still be in preparation, and takes no writes until it is ready.
  /// Errors: no_space; busy (the capacity is in use, or the current file is itself still being prepared).
  Result<void> advance(std::uint64_t sequence);
  /// Whether the current file waits for disk space. Records that are appended meanwhile could not be written soon.
  bool blocked() const;
  /// The system's message when there was no space for a file that is needed at once; otherwise empty.
  const std::string& space_error() const { return space_error_; }
  /// Repeats what failed for lack of space. `sequence`: as for prepare_next().
  void retry(std::uint64_t sequence);

  void set_small(bool small);
  /// Whether the journal has to be small, and the disk has no room for two more files.
  bool is_tight() const { return tight_; }
  /// On such a disk a file ends after a sixteenth, and counts as a whole one. So checkpoints release it before the journal
  /// has used up the rest of the disk. Call it between two flushes.
  void end_early(std::uint64_t sequence);
  void set_overdraft(bool overdraft) { overdraft_ = overdraft; }
  /// Goes on to the next file if the journal has to be small and that returns much
  /// disk space. Call it only while nothing is being written. Returns whether it did.
  bool shrink(std::uint64_t sequence);
  /// Makes one of the files for starts, if one is missing.
  void make_start_file();
  /// Renews JournalOptions::ahead_bytes in the current and the next file, unless the disk needs that space for other files.
  void allocate_ahead();
  void allocate(JournalFile& file, std::uint64_t ahead_bytes);

  /// From here on, files stay open when they become spares, and the oldest of them is reused first.
  void keep_spares_readable() { readable_spares_ = true; }
  /// A live file or a readable spare, or nullptr.
  JournalFilePtr find(std::uint64_t number) const;
  /// find() has no file below this number.
  std::uint64_t oldest_readable() const;
  std::uint64_t journal_id() const { return journal_id_; }
  std::uint64_t used_bytes() const;
  std::uint64_t capacity_bytes() const;
  /// The groups whose release would free the oldest file.
  std::vector<RaftGroupId> oldest_pinned_by() const;

 private:
  struct Preparation {
    JournalFilePtr file;
    std::string source;  ///< the file's previous name; empty: a new file
    bool renamed = false;
    bool running = false;
    bool again = false;  ///< it has failed for lack of space before
    std::string why;     ///< the system's message for that failure
    std::uint64_t table_through = 0;
    std::uint64_t oldest = 0;
    AlignedBuffer header;
  };
  using PreparationPtr = std::shared_ptr<Preparation>;

  std::string path_of(const std::string& name) const { return options_.directory + "/" + name; }
  std::uint64_t size_of(const SpareFile& spare) const { return std::max(options_.file_bytes, spare.bytes); }
  std::uint64_t allocated_bytes() const;
  bool needed(const JournalFile& file, std::uint64_t table_through) const;
  bool may_recycle_oldest() const;
  std::uint64_t keep_from(std::uint64_t table_through) const;
  Result<std::string> source_of_next();
  std::string source_of_first();
  SpareFile take_spare();
  std::uint64_t unneeded_bytes() const;
  bool next_has_as_much_space() const;
  void drop_spares();
  bool cut_for_start(const SpareFile& spare);
  void begin(std::string source, std::uint64_t sequence);
  void run(const PreparationPtr& work);
  Result<void> open(Preparation& work);
  void write_header(const PreparationPtr& work);
  void finish(const PreparationPtr& work);
  void failed(const PreparationPtr& work, const Error& error);
  void no_space(Preparation& work, const Error& error);
  void retire(std::uint64_t below);
  Result<void> make_directory();

  Disk& disk_;
  Random& random_;
  const JournalOptions& options_;
  JournalIndex& index_;
  std::weak_ptr<void> life_;
  Events events_;

  std::deque<JournalFilePtr> live_;
  JournalFilePtr next_;
  PreparationPtr preparing_;
  std::vector<SpareFile> spare_;
  std::vector<SpareFile> superseded_;
  std::vector<std::string> for_starts_;
  std::uint64_t start_number_ = 0;  ///< of the next file for a start; the numbers up to it are free for such files
  bool making_start_file_ = false;
  bool small_ = false, tight_ = false, overdraft_ = false;
  bool readable_spares_ = false;
  std::string space_error_;
  std::uint64_t highest_number_ = 0;
  std::uint64_t journal_id_ = 0;
  std::uint64_t first_accepted_ = 0;  ///< the `accepted` of the first file that this process writes
  std::uint64_t newest_ready_ = 0;    ///< the newest file with a durable header
  std::uint64_t durable_table_ = 0;   ///< that file's table holds the votes of records up to this sequence
  std::optional<Error> start_error_;
  bool started_ = false;
};

}  // namespace sluice::storage
