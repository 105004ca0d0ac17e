// The fetch sessions (KIP-227) of one shard. A session remembers which partitions a client fetches,
// so that requests and replies hold only what changed. Pure: no I/O, and callers pass the time.
//
// A full fetch (epoch 0) opens a session. Incremental fetches (epoch 1, 2, ...) then use it; each names the partitions
// that are new, changed or forgotten. The reply to an incremental fetch lists only some partitions: those with records,
// an error, a diverging epoch, or another high watermark or log start than the client was told last. A partition whose
// records were sent moves behind the others. So no partition of a session starves when the budget of a reply is spent.
//
// A reply is often smaller than the client allows, so a client without a session sees no reason to rotate its partitions.
// Its connection remembers the first partition that got nothing, and its next fetch begins to read there.
//
// A session belongs to the shard that its client was connected to when it opened the session. Any connection of
// that shard may use it. Another shard does not know it (error 70), and the client then opens a new one. Clients
// do so after every reconnect anyway: Java and franz-go clients never take a session along to another connection.
//
// Bounds: the number of sessions, and the number of partitions in all of them. A
// fetch that does not fit gets a full reply with session 0, which tells the client
// that it has no session (any more). To make room, one of these sessions is evicted:
//   1. an orphan: the connection that used it last has ended,
//   2. a stale one: the least recently used session, if it was unused for `evict_after`,
//   3. a session smaller than the new one, and older than `evict_after`: large sessions save the most.
// These are Kafka's rules (FetchSessionCache), with two differences: (1) is new, and
// Kafka's rules for followers are missing, because followers are not Kafka clients here.
// Thread safety: the shard's thread. Owner: KafkaServer; requests under way share it.
#pragma once

#include <tsl/robin_map.h>

#include <cstdint>
#include <limits>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "broker/api/broker_api.h"
#include "protocol/base/clock.h"
#include "protocol/base/random.h"
#include "protocol/kafka/error_codes.h"
#include "protocol/kafka/fetch.h"

namespace sluice::broker {

/// Cuts a name that is longer than any topic's, so that it is still
/// unlike all of them. Names are compared and copied for every partition.
inline std::string_view cut_topic_name(std::string_view name) { return name.substr(0, kMaxTopicNameSize + 1); }

struct FetchSessionLimits {
  std::size_t max_sessions = 1000;
  std::size_t max_partitions = 50'000;  ///< of all sessions; each takes about 250 bytes
  Nanos evict_after = std::chrono::minutes(2);
};

/// The partitions that one Fetch asks for, named by the request itself or by its session.
struct FetchPlan {
  struct Part {
    std::shared_ptr<const TopicRef> topic;
    kafka::FetchPartition partition;
  };
  enum class Session : std::uint8_t { none, open, use };

  kafka::ErrorCode error = kafka::ErrorCode::none;  ///< of the whole request: 70, 71 or 106; then there are no parts
  Session session = Session::none;
  std::int32_t session_id = 0;     ///< with Session::use
  std::int32_t session_epoch = 0;  ///< with Session::use: the session's epoch while this request is its newest
  bool by_id = false;              ///< topics are named by id
  std::uint64_t connection = 0;
  std::vector<Part> parts;     ///< each partition once
  std::size_t first_read = 0;  ///< reading begins at this part, and goes round
  std::int32_t max_bytes = 0;  ///< the client's limit for the reply to a full fetch
};

class FetchSessions {
 public:
  FetchSessions(Random& random, FetchSessionLimits limits) : random_(random), limits_(limits) {}

  /// Returns a number for a new connection; never 0.
  std::uint64_t connect();
  /// The same with a number that the caller chose. A number that is known already changes nothing.
  void connect(std::uint64_t number) { connections_.try_emplace(number); }
  /// Makes orphans of the sessions that this connection was the last to use. Its requests under way open no sessions.
  void disconnect(std::uint64_t connection, SteadyTime now);
  /// Forgets sessions that have been orphans for `evict_after`.
  void expire(SteadyTime now);

  /// Takes a request: updates its session, and returns which partitions to read, in which order.
  FetchPlan plan(const kafka::FetchRequest& request, std::int16_t version, std::uint64_t connection, SteadyTime now);

  /// Chooses where the connection's next full fetch begins to read. `results` have the order of the plan's parts.
  void note_left_out(const FetchPlan& plan, std::span<const FetchPartResult> results, Isolation isolation);

  /// The reply to a plan. It is made at once, part by part, in the order of the plan.
  class Reply;
  Reply reply(const FetchPlan& plan, SteadyTime now);

  /// Sets the largest number of partitions in a session here. Reading for larger ones takes long (long_requests.h).
  void limit_session(std::size_t partitions) { max_of_session_ = partitions; }
  /// Gives sessions even ids from now on. These are the sessions that are used on the thread of long requests.
  void make_large() { large_ = true; }
  static bool is_large(std::int32_t session_id) { return session_id > 0 && session_id % 2 == 0; }

  /// The epoch of a session's next request. It is never 0 or -1, which mean other things.
  static std::int32_t epoch_after(std::int32_t epoch);

  std::size_t session_count() const { return sessions_.size(); }
  std::size_t partition_count() const { return partition_count_; }

 private:
  /// Views into the TopicRef of the partition's own entry, with names cut by cut_topic_name().
  struct Key {
    std::string_view name;
    TopicId id;
    PartitionIndex partition;
    friend bool operator==(const Key&, const Key&) = default;
  };
  struct KeyHash {
    std::size_t operator()(const Key& key) const noexcept;
  };
  struct Entry {
    FetchPlan::Part part;
    // The values that the client was told last; -1: the next reply lists the partition in any case.
    Offset high_watermark{-1};
    Offset last_stable_offset{-1};
    Offset log_start_offset{-1};
  };
  using Entries = std::list<Entry>;
  using Recency = std::list<std::int32_t>;
  struct Session {
    std::int32_t epoch = 1;  ///< the next request must have it
    bool by_id = false;
    bool orphaned = false;
    bool in_by_size = false;
    std::uint64_t connection = 0;
    SteadyTime opened{0};
    SteadyTime last_used{0};
    std::size_t counted = 0;    ///< its share of partition_count_
    Recency::iterator recency;  ///< in recent_ or orphans_
    Entries entries;            ///< in the order of reading
    tsl::robin_map<Key, Entries::iterator, KeyHash> by_key;
  };
  using Sessions = std::unordered_map<std::int32_t, Session>;

  static Key key_of(const FetchPlan::Part& part);
  static std::vector<FetchPlan::Part> parts_of(const kafka::FetchRequest& request);
  /// Returns false if a name is longer than any topic's. The session is then not kept.
  static bool update(Session& session, const kafka::FetchRequest& request);
  /// Whether the session, which may have grown, still fits. Others may be evicted for it.
  bool fits(Sessions::iterator session, SteadyTime now);
  FetchPlan plan_use(const kafka::FetchRequest& request, std::int16_t version, std::uint64_t connection,
                     SteadyTime now);
  Sessions::iterator open(const FetchPlan& plan, SteadyTime now);
  std::int32_t new_id();
  void touch(Sessions::iterator session, std::uint64_t connection, SteadyTime now);
  void remove(Sessions::iterator session);
  /// Evicts sessions until so many more sessions and partitions
  /// have room. Returns false if no (more) session may be evicted.
  bool make_room(std::size_t sessions, std::size_t partitions, SteadyTime now);
  bool evict_one(std::size_t for_partitions, SteadyTime now);

  Random& random_;
  const FetchSessionLimits limits_;
  std::size_t max_of_session_ = std::numeric_limits<std::size_t>::max();
  bool large_ = false;
  std::uint64_t last_connection_ = 0;
  tsl::robin_map<std::uint64_t, std::optional<std::size_t>> connections_;  // the KeyHash of the part to read first
  Sessions sessions_;
  std::size_t partition_count_ = 0;
  Recency recent_;                                          // sessions with a connection, the least recently used first
  Recency orphans_;                                         // sessions without one, the oldest orphan first
  std::set<std::pair<std::size_t, std::int32_t>> by_size_;  // (partitions, id) of sessions older than `evict_after`
};

class FetchSessions::Reply {
 public:
  /// The error of the whole reply: none, or 71 if the session was used again meanwhile; then the reply lists no part.
  kafka::ErrorCode error() const { return error_; }
  std::int32_t session_id() const { return session_id_; }
  /// Takes the outcome of the next part, and returns whether the reply lists it.
  bool lists(const kafka::FetchPartitionResponse& outcome);

 private:
  friend class FetchSessions;
  kafka::ErrorCode error_ = kafka::ErrorCode::none;
  std::int32_t session_id_ = 0;
  Session* session_ = nullptr;
  bool full_ = true;
  Entries::iterator next_;
};

}  // namespace sluice::broker
