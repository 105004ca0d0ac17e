// Fetch reads the records that exist, and waits for more without polling.
//
// A call makes rounds. In each round, all shards involved read within the budget. If the sum is below min_bytes,
// the call waits until one of its partitions moves or its time is over. The owning shard keeps a watch for that.
// A call does not wait if a partition has more than its part of the reply.
// With a min_bytes of 1, a woken call first asks only the shard that has moved, and leaves no watch.
// Budgets apply in the order of the request. The first batch of the first non-empty part is always given.
// A reply never has a filler (batch_filters.h).
//
// A shard can't know how much of the reply the others fill, so at first it gives only the records that are not spilled.
// The call then asks for the stored parts that still fit, several at a time. If more remain, it lets their shards read ahead.
//
// Bounds: one watch per waiting call and shard, which is removed when the call ends. When a call waits for
// more, it releases the batches that the round has read, and reads them again at its end. Owner: ShardServices.
#pragma once

#include <tsl/robin_map.h>

#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

class ReadAhead;

class FetchService {
 public:
  static constexpr ServiceName kName = ServiceName::fetch;

  explicit FetchService(ServiceContext& context);
  ~FetchService();

  void fetch(const CallerPtr& caller, FetchRequest request, UniqueFunction<void(std::vector<FetchPartResult>)> done);
  /// Answers every waiting call with the data that it has.
  void drain();

  /// On the owning shard: a partition's data or start has moved.
  void partition_changed(const PartitionId& partition);

 private:
  using CallId = std::uint64_t;
  struct Call {
    CallerPtr caller;
    FetchRequest request;
    std::vector<FetchPartResult> results;
    UniqueFunction<void(std::vector<FetchPartResult>)> done;
    SteadyTime deadline{0}, round_began{0};
    Clock::TimerId timer = 0;
    std::size_t shards_reading = 0;
    std::size_t round_bytes = 0;  ///< the most that the round may read
    std::size_t first_batch = 0;  ///< the largest batch with which the round may begin
    bool moved = false;           ///< a partition moved while a round was under way
    bool waits = false;           ///< every shard has answered the last round, and keeps a watch
    bool lags = false;  ///< a partition has more than its part of the reply, so a wait would only slow the reader
    std::optional<ShardId> only;          ///< the round asks only this shard, and keeps the empty results of the others
    std::vector<ShardId> watched_shards;  ///< ascending
    std::vector<ShardId> shard_of_part;
    std::set<std::size_t> stored;                    ///< the parts of this round whose segments are still to be read
    std::size_t placed_parts = 0, placed_bytes = 0;  ///< the beginning of the reply, which is final
  };
  struct Item {
    std::size_t nth = 0;
    RaftGroupId group;
    PartitionId id;
    FetchPart part;
    Isolation isolation{};
    bool reads_segments = false;
  };
  struct Answer {
    std::size_t nth = 0;
    FetchPartResult result;
    bool has_more = false;   ///< the partition has records behind the result
    bool is_stored = false;  ///< the item was not read, because its records are in a segment
  };
  /// On the owning shard: the call to wake when one of its partitions moves. It is woken once.
  struct Watch {
    ShardId origin;
    CallId call = 0;
    std::vector<PartitionId> partitions;
    bool over = false;
    bool committed = false;  ///< its call reads only committed records
  };
  /// The watches of one partition. Watches that are over are removed when they are half of all.
  struct Watches {
    std::vector<std::shared_ptr<Watch>> all;
    std::size_t over = 0;
    /// An open transaction begins at this offset. Until it ends, new records wake no reader of committed records.
    std::optional<Offset> held_at;
    RaftGroupId group;  ///< with held_at
  };
  struct WatchKey {
    ShardId origin;
    CallId call;
    friend bool operator==(const WatchKey&, const WatchKey&) = default;
  };
  struct WatchKeyHash {
    std::size_t operator()(const WatchKey& key) const noexcept {
      return spread_hash(key.call << 10 ^ key.origin.value);
    }
  };

  std::size_t largest_batch(const std::vector<FetchPart>& parts) const;
  void begin_round(CallId id, std::optional<ShardId> only = std::nullopt);
  void read_round(CallId id);
  /// Asks for the next stored parts. Returns false if the reply has no room for them.
  bool read_stored(CallId id, Call& call);
  void round_done(CallId id);
  void answer(CallId id);
  void take_answers(CallId id, std::vector<Answer> answers);
  /// Cuts the results before part `end` to the limits, in the order of the request. The first batch of the request is
  /// always kept. Returns false if the reply had no room for a batch.
  static bool place_parts(Call& call, std::size_t end);
  void ask_ahead(const Call& call);
  void count(const Call& call);
  void woken(CallId id, ShardId by);

  // On the owning shard.
  void read_local(ShardId origin, CallId call, std::vector<Item> items, std::size_t max_bytes, bool watch);
  void add_watch(ShardId origin, CallId call, const std::vector<Item>& items);
  void remove_watch(ShardId origin, CallId call);
  void hold_watches(const Item& item, Offset stable);
  bool is_still_held(const PartitionId& partition, const Watches& watches) const;
  ReadAhead& ahead();
  struct LocalRound;
  static void read_next(const std::shared_ptr<LocalRound>& round);

  ServiceContext& context_;
  std::unique_ptr<ReadAhead> ahead_;
  CallId next_call_ = 1;
  tsl::robin_map<CallId, std::shared_ptr<Call>> calls_;
  tsl::robin_map<WatchKey, std::shared_ptr<Watch>, WatchKeyHash> watches_;
  tsl::robin_map<PartitionId, Watches> watched_;
};

}  // namespace sluice::broker
