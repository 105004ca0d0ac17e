// The index of the journal: the places of each group's entries, its released index, and its last term
// and vote. These data determine which files are needed, and the table in the next file's header.
//
// Invariants: a group's entries have dense indexes and lie in ascending files. A
// vote stays until forget(). Entries that a newer one replaced pin their file until
// the newer one is durable, so that after a crash one of the two is always there.
// Thread safety: one shard's thread. Owner: Journal.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "protocol/base/ids.h"
#include "storage/journal/journal.h"
#include "storage/journal/journal_format.h"

namespace sluice::storage {

class JournalIndex {
 public:
  static constexpr std::uint64_t kNoFile = ~std::uint64_t{0};

  /// Sets the entry's place. The entry replaces the one with this
  /// index and all behind it. `sequence` is that of its record.
  void put(RaftGroupId group, LogIndex index, const JournalPosition& position, std::uint64_t sequence);
  /// Whether `index` leaves no gap behind the group's entries.
  bool follows(RaftGroupId group, LogIndex index) const;
  /// Sets the size of the entry's flush, which is known when the flush is
  /// sealed. Does nothing unless the entry is still at `file` and `offset`.
  void set_flush_bytes(RaftGroupId group, LogIndex index, std::uint64_t file, std::uint64_t offset,
                       std::uint32_t bytes);
  std::optional<JournalPosition> find(RaftGroupId group, LogIndex index) const;

  void put_vote(const JournalVote& vote);
  /// Takes a vote from a header's table, or one given at start, if it is newer: terms never
  /// go back, and a vote that was given in a term stays. Returns whether it took the vote.
  bool merge_vote(const JournalVote& vote);
  JournalVote vote_of(RaftGroupId group) const;

  /// A durable checkpoint says that the group had entries up to `index` at least.
  void covered(RaftGroupId group, LogIndex index);
  /// find() still knows the last `readable` of the released entries, unless they lie before `oldest_file`.
  void release(RaftGroupId group, LogIndex index, std::size_t readable, std::uint64_t oldest_file);
  /// Forgets everything of the group except its vote.
  void restart(RaftGroupId group);
  void forget(RaftGroupId group);
  /// The records up to `sequence` are durable.
  void durable(std::uint64_t sequence);

  // ---- Carrying. A new entry or a release of the group ends it ----
  /// Returns false if the group needs no file before `file`.
  bool begin_carry(RaftGroupId group, std::uint64_t file);
  struct ToCarry {
    JournalPosition position;
    bool is_last = false;
  };
  std::optional<ToCarry> next_to_carry() const;
  /// That entry has a copy. The copies become the entries' places when the last of them is durable.
  void put_carried(const JournalPosition& position, std::uint64_t sequence);
  void end_carry() { carry_.reset(); }

  /// The oldest file with an entry that is needed; kNoFile if there is none.
  std::uint64_t oldest_file() const;
  std::vector<RaftGroupId> groups_in(std::uint64_t file) const;
  /// The rows for a new file's header, ordered by group.
  std::vector<JournalGroupState> table() const;

 private:
  struct Group {
    LogIndex released;  ///< entries up to this one are not needed
    LogIndex covered;   ///< a checkpoint covers entries up to this one, whether they are in `places` or not
    LogIndex first;     ///< index of places.front()
    std::deque<JournalPosition> places;
    std::vector<JournalPosition> readable;  ///< of the last entries up to `released`
    Term term;
    NodeId vote;
  };
  struct Replaced {
    std::uint64_t file = 0;
    std::uint64_t until_sequence = 0;
    RaftGroupId group;
  };
  struct Carry {
    RaftGroupId group;
    std::deque<JournalPosition> places;
    std::uint64_t sequence = 0;  ///< of the last of them
  };
  void end_carry_of(RaftGroupId group) {
    if (carry_ && carry_->group == group) end_carry();
  }

  std::optional<Carry> carry_;
  std::map<RaftGroupId, Group> groups_;
  std::vector<Replaced> replaced_;
};

}  // namespace sluice::storage
