// A stream's own way to the broker. It needs one to check an id that the ring can't judge, and while it is behind the ring.
//
// Invariants: only a limited number exist. While streams wait for one, each must give way after five seconds.
// Thread safety: the loop's thread. Owner: an EventStream.
#pragma once

#include <optional>

#include "client/gateway/streams/feed.h"

namespace sluice::gateway {

/// Calls begin_catch_up() of the streams in the order of their asking.
class CatchUpQueue {
 public:
  explicit CatchUpQueue(const Context& context);
  void add(Follower& follower);

 private:
  friend class CatchUp;
  void give_turns();

  const Context& context_;
  Roster<Follower> waiting_;
  std::size_t running_ = 0;
  Deadline next_turn_;
};

class CatchUp {
 public:
  /// Each event may destroy the CatchUp.
  class Events {
   public:
    virtual void on_bounds(const TopicBounds& bounds) = 0;
    /// ring() has moved on.
    virtual void on_records() = 0;
    /// Records are missing.
    virtual void on_hole() = 0;
    /// Others wait, or the broker has failed. The stream must destroy this one, and may ask for another.
    virtual void on_give_way() = 0;

   protected:
    ~Events() = default;
  };

  /// Begins with a survey for this time.
  CatchUp(CatchUpQueue& queue, const std::string& topic, WallTime time, Events& events);
  ~CatchUp();

  /// Begins to read all partitions, or only one.
  void read(const Offsets& from, std::optional<std::size_t> only);
  bool reads_one_partition() const { return reads_one_partition_; }
  /// Null before read().
  const Ring* ring() const { return ring_ ? &*ring_ : nullptr; }
  /// Drops the ring's records, and asks for the next ones.
  void read_on();

 private:
  void on_error(const Error& why);

  CatchUpQueue& queue_;
  const std::string& topic_;
  Events& events_;
  bool has_failed_ = false, reads_one_partition_ = false;
  TopicSurvey survey_;
  std::optional<Ring> ring_;
  std::optional<TopicReader> reader_;
  Deadline end_of_turn_;
};

}  // namespace sluice::gateway
