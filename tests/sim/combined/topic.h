// A topic of a drawn kind, with its writer and the ledger of all that was written. A header gives each record its place
// in the ledger. Invariants: no reader gets an aborted record, and the topic has each acknowledged record once, unless
// its settings or the operator have deleted it. Owner: World. Thread safety: one thread.
#pragma once

#include <sluice/transactions.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/combined/scene.h"

namespace sluice::client::sim::combined {

inline constexpr const char* kNumberHeader = "number";

struct Written {
  enum class Fate : std::uint8_t { unknown, acknowledged, aborted };
  std::string key;
  bool is_tombstone = false;
  std::int64_t due_ms = -1;
  Fate fate = Fate::unknown;
  Published place = {};           ///< a transaction does not learn it
  bool was_open_at_trim = false;  ///< its transaction may have lacked its marker then, so no queue could read it
};

struct Stored {
  std::int32_t partition = 0;
  std::int64_t offset = 0, timestamp_ms = 0;
  bool is_leftover = false;  ///< another replica may have removed it before compaction was switched off
};
/// The records that a new reader gets, by their places in the ledger.
using Contents = std::map<std::size_t, Stored>;

class Topic {
 public:
  Topic(Scene& scene, std::string topic_name);

  void step();
  bool is_writing() const { return calls_ > 0 || open_.has_value(); }
  /// Checks a record that a reader has got, and returns its place in the ledger.
  std::size_t number_of(const Record& record) const { return number_in(record.header(kNumberHeader).value()); }
  std::size_t number_in(std::string_view header) const;
  std::uint32_t partitions() const { return partitions_; }
  bool may_have_moved_start() const { return was_trimmed || has_limited_bytes || has_expired_; }

  // These run the world until they are done.
  void create();
  void delete_and_create();
  void trim();
  void add_partition();
  void change_settings();
  /// Reads the whole topic, and compares it with the ledger.
  Contents read();

  const std::string name;  ///< also that of the user of its readers
  const bool in_memory;
  std::vector<Written> ledger;
  std::size_t first_of_this_life = 0;  ///< earlier records may have gone to a topic that is deleted
  std::uint32_t deletions = 0;
  bool was_trimmed = false, was_revoked = false, has_limited_bytes = false;

 private:
  std::vector<Setting> draw_policy();
  void shorten_segments();
  void write(const std::function<void(const Message&)>& send);
  void publish();
  void step_transactions(bool writes);
  void end_transaction();
  /// Asks the leaders, because a description may come from a follower.
  std::vector<OffsetAnswer> offsets_at(Position position);
  void check(const Contents& contents);
  void mark_leftovers(Contents& contents) const;

  Scene& scene_;
  const bool transactional_, purges_tombstones_ = scene_.one_in(3);
  std::uint32_t partitions_ = 0;
  bool has_compacted_ = false, has_expired_ = false;  ///< its settings have allowed that at some time
  bool compacts_ = false, limits_bytes_ = false;
  std::size_t first_after_compaction_ = 0;  ///< the size of the ledger when a cluster last switched compaction off
  Client client_;
  Producer producer_;
  std::optional<TransactionWriter> writer_;
  std::optional<Transaction> open_;
  std::size_t first_open_ = 0, first_of_last_commit_ = 0, calls_ = 0;
  SteadyTime open_until_{0};
};

}  // namespace sluice::client::sim::combined
