// Takes due jobs from the heads of their runs, and makes them open. The leader wakes them like all waiting jobs.
//
// Thousands of runs may have their due times mixed, and each costs a read. So jobs are opened a little ahead of their time.
// One read then serves several of them, and a slow one makes none late. With `per_key` they are opened in strict order.
// Blocked jobs are opened when their key has room for the first of them. Their rounds take turns with the others.
// Owner: Spool. Thread safety: the shard's thread.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <vector>

#include "broker/service/spool/spool_reads.h"

namespace sluice::broker {

class SpoolOpener {
 public:
  explicit SpoolOpener(SpoolSite& site) : site_(site), ticket_(site.share.openings) {}
  ~SpoolOpener();

  /// Begins a round if one is due.
  void poke();
  /// Once a second.
  void tick();
  /// The wall time of the next round; nullopt: it waits for something else.
  std::optional<std::int64_t> next_round_ms() const;
  /// Due jobs wait, because a limit of open jobs is full.
  bool lacks_room() const { return lacks_room_; }
  /// The unread jobs have had their turn, so the next room is for due ones.
  bool claims_room() const { return lacks_room_ && site_.state().next != read_to_; }
  const std::optional<Error>& error() const { return error_; }
  bool has_cache() const { return cached_[0].size() + cached_[1].size() + cached_[2].size() > 0; }

  /// See Spool::read().
  void read(std::vector<Offset> places, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done);

 private:
  static constexpr std::size_t kRunsOfRound = 128;
  static constexpr std::size_t kMostHeadBytes = 256U << 10;
  static constexpr std::size_t kOpenedJobChangeBytes = 64;

  struct Round {
    std::vector<SpoolRun> runs;  ///< by their heads. The last ones may be unread
    std::int64_t until_ms = 0;
  };
  bool has_due_keys() const { return !site_.board().spooled_lines().due_keys.empty(); }
  bool is_wanted() const;
  std::size_t wanted_jobs() const;
  std::size_t room() const;
  std::int64_t lead_ms() const;
  void begin_round();
  std::vector<std::size_t> choose(const Round& round, const std::vector<SpoolPage>& pages) const;
  void open(const Round& round, const std::vector<SpoolPage>& pages);
  void read_heads(std::vector<PageRange> heads, UniqueFunction<void(const std::vector<SpoolPage>&)> open_jobs);
  void end_round();
  void cache(const SpooledJob& job);
  SharedBytes take_cached(Offset place);
  void age_cache();

  // ---- spool_opener_lines.cc ----
  void begin_round_of_lines();
  void open_lines(const std::vector<SpoolRun>& runs, const std::vector<SpoolPage>& pages);

  SpoolSite& site_;
  SpoolTurns::Ticket ticket_;
  bool busy_ = false, rests_ = false, lacks_room_ = false;
  bool lines_have_turn_ = false;
  std::uint64_t last_key_ = 0;  ///< that got jobs
  Offset read_to_{-1};          ///< the queue's `next` at the last round
  std::optional<Error> error_;
  std::array<std::map<Offset, SharedBytes>, 3> cached_;  ///< by place; one map for each of the last seconds
};

}  // namespace sluice::broker
