// One client's stream of server-sent events. It has a position, and never a queue. advance() sends what the client can
// take, and then waits for one of these:
//
//   the client       its buffer is full
//   the feed         it has no ring yet, or the position is at the ring's head
//   a CatchUp        the position is unknown, unchecked, or behind the ring
//   a second look    a leader has said that the position is beyond the end, and may be deposed without knowing it
//
// Invariants: the client gets each record of its key once, in the order of its partition, or else the event `gap`.
// --replay limits only the id with which it begins.
// Thread safety: the loop's thread. Owner: the visit.
#pragma once

#include <memory>
#include <optional>

#include "client/gateway/streams/catch_up.h"
#include "client/gateway/visits/visit.h"

namespace sluice::gateway {

class EventStream final : public web::Task, Follower, CatchUp::Events {
 public:
  EventStream(Visit& visit, Feed& feed, CatchUpQueue& queue);
  /// Resumes behind an id. Without one, it begins so long before the present.
  void start(std::string_view id, Millis since);

 private:
  /// A large event of which the client has only the beginning. The position is still before it.
  struct Begun {
    std::size_t partition, sent_bytes;
  };

  void wake() override;
  void advance() override;
  void begin_catch_up() override;
  void on_bounds(const TopicBounds& bounds) override;
  void on_records() override { advance(); }
  void on_hole() override;
  void on_give_way() override;

  /// Judges the position as far as the feed can.
  void check_position();
  bool meets_old_record(const Ring& ring) const;
  bool needs_catch_up() const { return since_ || !is_checked_ || feed_.ring()->is_behind_tail(position_.offsets); }
  /// Sends a piece. Returns whether the ring may have more.
  bool send_events(const Ring& ring);
  void send(std::string_view text, bool last = false);
  /// Sends an event of the gateway itself, or only the id if `name` is empty.
  void send_notice(std::string_view name, std::string_view data, bool last = false);
  void send_gap();
  void beat();
  void end(Ending why);
  void stop();
  WallTime oldest_time() const;

  Visit& visit_;
  Feed& feed_;
  CatchUpQueue& queue_;
  const std::string key_;
  const std::shared_ptr<Roster<Follower>> waiting_;
  StreamPosition position_;        ///< empty: it is not known yet
  std::optional<WallTime> since_;  ///< the time whose position the broker must name
  Offsets replay_start_;           ///< only if the client's id lies before it
  std::uint64_t epoch_ = 0;        ///< of the feed, at the last check
  bool is_checked_ = false, is_told_ = false, is_at_head_ = false, is_stopped_ = false;
  std::string_view gap_;  ///< the reason of a gap that the client has not heard of
  std::optional<Begun> begun_;
  std::unique_ptr<CatchUp> catch_up_;
  std::optional<PartitionLeaders> doubted_;  ///< they have said that the position is beyond the end
  Deadline next_beat_, second_look_;
};

}  // namespace sluice::gateway
