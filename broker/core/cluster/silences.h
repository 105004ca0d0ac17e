// How long this node has not heard each node that is down. A new controller continues its countdowns from these times.
//
// Invariant: no time is longer than the truth. A node that is cut off or stands still can't know who was alive meanwhile, so it
// begins to watch anew. Pure. Owner: Members.
#pragma once

#include <map>
#include <optional>

#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

class Silences {
 public:
  struct Silence {
    Nanos watched{0};                   ///< this node has looked for the other one all this time, and in vain
    std::optional<Nanos> unheard = {};  ///< nullopt: they have had no link since this node's start
  };

  /// Begins a round, in which the caller names the nodes that are not down.
  void begin_look(SteadyTime now, bool is_cut_off);
  /// A node counts as up for a moment after the start, also without a link.
  void see_up(NodeId node, bool has_had_link);
  /// At the time of the last round; nullopt: the node was up or unknown.
  std::optional<Silence> of(NodeId node) const;

 private:
  struct Up {
    SteadyTime at{0};
    bool has_had_link = false;
  };
  std::map<NodeId, Up> last_up_;
  SteadyTime looked_at_{0}, watches_since_{0};
};

}  // namespace sluice::broker
