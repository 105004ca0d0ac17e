// Links, as it makes connections: direct ones, detours, and guesses at listed addresses.
#include <algorithm>
#include <utility>

#include "broker/peer/links.h"

namespace sluice::broker {
namespace {

constexpr int kMostBeatsBetweenDials = 10;
/// A node that has just started makes its direct links within this time.
constexpr int kBeatsBeforeDetour = 6;
/// The higher node has dialled a new link within this time, if it knows of the need.
constexpr int kBeatsBeforeLowerDials = 4;

}  // namespace

void Links::give_up(Member& member) {
  for (Way* const way : {&member.direct, &member.detour, &member.guess})
    if (std::exchange(way->dialling, false) && way->give_up) way->give_up();
}

void Links::hang_up(Member& member, const char* why) {
  for (const Way* const way : {&member.direct, &member.detour, &member.guess})
    if (way->link != nullptr) way->link->close({Errc::io_error, why});
  give_up(member);
}

void Links::dial(PeerShard to, Member& member) {
  const Millis wait = member.is_new && !is_first(to) ? kBeatsBeforeLowerDials * options_.beat : options_.silence;
  if (to.node < options_.self || clock_.steady() - member.linked >= wait) connect(to, to, &Member::direct);
}

/// Returns a shard of a node that has direct links to this one and to `node`. It need not have a group of this shard.
std::optional<PeerShard> Links::third_to(NodeId node) const {
  for (const auto& [shard, other] : members_)
    if (other.direct.open() && other.direct.link->reaches(node)) return shard;
  const NodeId third = borrows_first_link(node) ? seams_.service->third_to(node) : NodeId();
  return peers_.contains(third) ? std::optional(PeerShard{third, kFirstShard}) : std::nullopt;
}

void Links::dial_detour(PeerShard to, Member& member) {
  const auto third = to.node < options_.self ? third_to(to.node) : std::nullopt;
  member.beats_apart = third ? std::min(member.beats_apart + 1, kBeatsBeforeDetour) : 0;
  if (member.beats_apart == 1) member.direct.pause = Nanos(0);
  if (member.beats_apart == kBeatsBeforeDetour && third) connect(to, *third, &Member::detour);
}

void Links::dial_listed(PeerShard to, Member& member) {
  if (clock_.steady() - member.linked < options_.silence) return;
  if (connect(to, to, &Member::guess, &options_.listed[member.guesses % options_.listed.size()])) ++member.guesses;
}

/// An attempt that takes as long as a silent connection is given up. TCP would wait ever longer between its packets.
bool Links::connect(PeerShard to, PeerShard first_hop, Way Member::* which, const HostPort* guess) {
  const SteadyTime now = clock_.steady();
  const PeerAddress& peer = peers_.at(first_hop.node);
  Way& way = members_.at(to).*which;
  if (closed_ || peer.port == 0 || way.link != nullptr) return false;
  if (now - way.dialled < (way.dialling ? Nanos(options_.silence) : way.pause)) return false;
  const HostPort address = guess != nullptr ? *guess : HostPort{peer.host, peer.port};
  if (way.dialling && way.give_up) way.give_up();
  way.dialling = true;
  way.dialled = now;
  way.pause = std::clamp<Nanos>(2 * way.pause, options_.beat, kMostBeatsBetweenDials * options_.beat);
  auto made = [this, alive = std::weak_ptr(alive_), to, first_hop, which, now](Result<std::unique_ptr<Stream>> stream) {
    if (alive.expired() || !members_.contains(to)) return;
    Member& member = members_.at(to);
    Way& tried = member.*which;
    if (tried.dialled != now) return;
    tried.dialling = false;
    if (!stream || tried.link != nullptr || closed_ || member.direct.open()) return;
    tried.link = &add(std::move(*stream), to);
    if (first_hop != to) tried.link->set_through(first_hop.node);
    if (which == &Member::guess) tried.link->set_guessed();
  };
  way.give_up = dial_(address.host, address.port, first_hop.shard, std::move(made));
  return true;
}

}  // namespace sluice::broker
