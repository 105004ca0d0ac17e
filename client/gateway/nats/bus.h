// Carries live messages and interests between the gateways of a set. A record has the items of one turn:
//
//   record:    version u8 | gateway u64 | position u64 | earlier messages u64 | (kind u8 | item)*
//   message:   see envelope.h
//   interest:  key | members                                   0 members: it has ended
//   beat:      count | (gateway | position | wants list)*      how far the sender has read each of the others
//
// A position counts the bytes of a gateway's records. So readers drop repeats and notice gaps. After a gap they want a
// list of all interests. The beats also tell a gateway that a SUB is in force, and that it writes too fast.
// Thread safety: the loop's thread. Owner: Port.
#pragma once

#include <deque>

#include "client/gateway/base/recent.h"
#include "client/gateway/nats/bus_topic.h"
#include "client/gateway/nats/envelope.h"
#include "client/gateway/nats/interests.h"

namespace sluice::gateway::nats {

class Bus {
 public:
  static constexpr std::size_t kMostGateways = 8;
  /// Gets a message of another gateway, and the queue groups for which this one was chosen.
  using Arrived = std::function<void(const Envelope&, std::span<const QueueGroup>)>;

  Bus(Hub& hub, Interests& interests, Arrived arrived);

  /// Whether the others have had the time to introduce themselves, or the gateway has to work alone.
  bool is_ready() const { return hub_.clock.steady() >= ready_at_ || topic_.is_refused(); }
  std::size_t peers() const { return peers_.size(); }
  /// Whether that gateway's last beat has come in time.
  bool answers(std::uint64_t gateway) const;

  /// False while a gateway that keeps reading is far behind. Publishers then wait.
  bool has_room() {
    is_ahead_ = is_ahead_ && is_ahead();
    return !is_ahead_;
  }
  void send(const Envelope& envelope, std::span<const Choice> choices);
  /// Tells the number of members. It keeps `hold` until the others know it.
  void announce(const Interest& interest, const Hold& hold = {});
  void leave();
  bool is_settled() const { return topic_.is_settled(); }

 private:
  enum class Item : std::uint8_t { message, interest, list_begins, list_ends, beat, farewell };
  struct Peer {
    std::uint64_t position = 0, messages = 0;    ///< behind its last record
    std::uint64_t told_position = 0;             ///< in the last own beat
    std::optional<std::uint64_t> has_read = {};  ///< of the own records
    bool wants_list = true;
    SteadyTime heard{0};
    std::optional<SteadyTime> behind_since = {};  ///< it has not advanced since then, although the lead is too large
    unsigned missed_beats = 0;                    ///< own beats that have come back since its last record
  };

  ByteWriter& add(Item item);
  void write_record();
  void flush();
  void beat_soon();
  void on_second();
  void list_on();
  bool is_ahead();
  void release_holds();

  void take(std::string_view record);
  void take_own(std::uint64_t position);
  void take_item(Item item, std::uint64_t gateway, Peer& peer, ByteReader& from);
  void take_beat(Peer& peer, ByteReader& from);
  void forget(std::uint64_t gateway);

  Hub& hub_;
  Interests& interests_;
  const Arrived arrived_;
  const std::uint64_t id_ = hub_.context.run | 1;
  std::map<std::uint64_t, Peer> peers_;
  Recent<Peer> former_peers_{256};  ///< one may only have been cut off, and repeat its last records
  ByteWriter record_;
  std::uint64_t position_ = 0, messages_ = 0;  ///< `position_` is that of `record_`
  std::uint64_t list_position_ = 0;            ///< of the record that began the last list
  std::string listed_up_to_;                   ///< a key, while a list is under way
  std::optional<std::uint64_t> awaited_beat_;  ///< the position of the last regular one
  std::deque<std::pair<std::uint64_t, Hold>> holds_;
  std::vector<QueueGroup> chosen_;
  bool owes_beat_ = false, is_ahead_ = false, has_left_ = false;
  SteadyTime ready_at_ = SteadyTime::max();
  Deadline next_flush_{hub_.clock, [this] { flush(); }}, next_second_{hub_.clock, [this] { on_second(); }},
      next_listing_{hub_.clock, [this] { list_on(); }};
  BusTopic topic_;
};

}  // namespace sluice::gateway::nats
