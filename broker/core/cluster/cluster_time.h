// The wall time on which the nodes of a cluster agree. Records are stamped, checked and expired by it, so one wrong clock
// harms none of them. Each shard compares its clock with those in the beats of other nodes.
//
// The agreed time is that of a majority of these clocks. It is kept as the time of this machine's boot. So it holds when
// somebody sets the own clock, and when the majority is gone. The own clock counts as long as it is within a minute of it.
// Pure. Owner: Shard.
#pragma once

#include <map>
#include <optional>

#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

/// The times in a beat. 0: unknown.
struct ToldTime {
  WallTime own{0}, agreed{0};
};

class ClusterTime {
 public:
  WallTime now(const Clock& clock) const { return boot_ ? clock.wall() - ahead(clock) : clock.wall(); }
  /// How far the own clock is ahead of the agreed time; 0: less than a minute in either direction.
  Millis ahead(const Clock& clock) const;
  /// The clocks differ, and no majority has ever decided. now() is a guess then, which must not expire or refuse anything.
  bool is_disputed() const { return disputed_; }

  ToldTime tell(const Clock& clock) const;
  /// `newest_entry` is the latest time in this shard's groups.
  void hear(NodeId node, ToldTime told, const Clock& clock, WallTime newest_entry);
  /// Call this often. A node that is the only member is its own majority.
  void look(const Clock& clock, bool is_only_member);

 private:
  struct Heard {
    WallTime boot;  ///< of this machine, by the other node's clock
    SteadyTime at;
  };

  std::map<NodeId, Heard> heard_;
  std::optional<WallTime> boot_;
  std::optional<SteadyTime> earlier_since_;  ///< all beats since then have told an earlier boot
  bool disputed_ = false;
};

}  // namespace sluice::broker
