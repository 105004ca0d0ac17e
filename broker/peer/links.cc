#include "broker/peer/links.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// Connections that have not sent their HELLO. Further ones are closed at once.
constexpr long kMostStrangers = 64;
constexpr int kMostBeatsBetweenDials = 10;
/// A node that has just started makes its direct links within this time.
constexpr int kBeatsBeforeDetour = 6;
constexpr std::size_t kMostRelays = 256;
constexpr Nanos kCloneIsReportedFor = std::chrono::minutes(1);

}  // namespace

Links::Links(LinkOptions options, LinkSeams seams, DialPeer dial)
    : options_(std::move(options)), seams_(std::move(seams)), dial_(std::move(dial)) {
  beat();
}

Links::~Links() {
  clock_.cancel(timer_);
  for (auto& [to, member] : members_)
    for (Way* const way : {&member.direct, &member.detour, &member.guess})
      if (way->dialling && way->give_up) way->give_up();
}

void Links::close() {
  closed_ = true;
  relays_.clear();
  for (Link& link : links_) link.close({Errc::io_error, "this node stops"});
}

void Links::set_peer(const PeerAddress& peer) {
  CHECK(peer.id != options_.self && peer.shards > 0);
  peers_[peer.id] = peer;
  for (const RaftGroupId group : options_.groups) {
    const PeerShard to{peer.id, ShardId(group.value % peer.shards)};
    const auto [member, added] = members_.try_emplace(to);
    if (added) member->second.linked = clock_.steady();
    for (Way* const way : {&member->second.direct, &member->second.detour}) {
      way->pause = Nanos(0);
      if (peer.removed && way->link != nullptr) way->link->close({Errc::io_error, "it was removed"});
    }
    dial(to, member->second);
  }
}

void Links::accept(std::unique_ptr<Stream> stream) {
  const auto is_stranger = [](const Link& link) { return link.to().node == NodeId() && !link.closed(); };
  if (closed_ || std::ranges::count_if(links_, is_stranger) >= kMostStrangers) return;
  Link& link = add(std::move(stream), {});
  if (relays_.size() < kMostRelays)
    link.set_pass_on(
        [this](const peer::pb::Hello& hello, std::unique_ptr<Stream> caller) { pass_on(hello, std::move(caller)); });
}

/// The node that is called checks the HELLO. A relay to an unknown node ends by its silence.
void Links::pass_on(const peer::pb::Hello& hello, std::unique_ptr<Stream> stream) {
  const auto relay = relays_.emplace_back(std::make_shared<Relay>(std::move(stream), clock_));
  const auto called = peers_.find(NodeId(hello.to_node()));
  if (called == peers_.end() || called->second.port == 0 || hello.to_shard() >= called->second.shards) return;
  native::FrameWriter frame;
  frame.add(peer::kHello, 0, hello);
  relay->await(dial_(called->second.host, called->second.port, ShardId(hello.to_shard()),
                     [weak = std::weak_ptr(relay), first = frame.take()](Result<std::unique_ptr<Stream>> made) {
                       if (const auto waiting = weak.lock()) waiting->begin(std::move(made), first);
                     }));
}

Link& Links::add(std::unique_ptr<Stream> stream, PeerShard to) {
  return links_.emplace_back(std::move(stream), to, options_, seams_, [this](Link& link) { return admit(link); });
}

Result<void> Links::admit(Link& link) {
  // A node that has just joined may be faster than its row. It has proved that it has the cluster's key.
  if (const NodeId node = link.to().node;
      !peers_.contains(node) && node != options_.self && std::ranges::count_if(peers_, [](const auto& peer) {
                                                           return peer.second.host.empty();
                                                         }) < std::ptrdiff_t{kMostNodes}) {
    set_peer({node, link.shards()});
  }
  const auto found = members_.find(link.to());
  if (found == members_.end() || peers_.at(link.to().node).shards != link.shards())
    return fail(Errc::config,
                fmt::format("this cluster has no member {} with {} shards", link.to().node.value, link.shards()));
  if (peers_.at(link.to().node).removed) return fail(Errc::not_found, "the node was removed from the cluster");
  Member& member = found->second;
  for (Link* const older : {member.direct.link, member.detour.link}) {
    if (older == nullptr || older == &link) continue;
    if (older->open() && older->life() != link.life()) return fail(refuse_rival(*older, link));
    older->close({Errc::io_error, "a newer connection replaces it"});
  }
  Way& way = link.through() == NodeId() ? member.direct : member.detour;
  way.link = &link;
  way.pause = Nanos(0);
  if (link.through() != NodeId() && seams_.lines->take(clock_.steady()))
    log_warn("node {} is reached only through node {}", link.to().node.value, link.through().value);
  return {};
}

/// The link of a dead process stays open until it has been silent for long enough. Its successor is no clone.
Error Links::refuse_rival(const Link& connected, const Link& rival) {
  const SteadyTime now = clock_.steady();
  const std::pair lives(connected.life(), rival.life());
  Rival& known = rivals_[rival.to().node];
  if (std::exchange(known.lives, lives) != lives) known.first_beat = beats_;
  const bool both_run = beats_ - known.first_beat >= 3 * options_.silence / options_.beat;
  if (both_run) known.reported_until = now + kCloneIsReportedFor;
  return {
      both_run ? Errc::in_use : Errc::conflict,
      fmt::format(
          "another process is connected as node {}. If both run, one has a copy of the other's data directory: stop it",
          rival.to().node.value)};
}

std::set<NodeId> Links::cloned() const {
  std::set<NodeId> nodes;
  for (const auto& [node, rival] : rivals_)
    if (clock_.steady() < rival.reported_until) nodes.insert(node);
  return nodes;
}

Link* Links::link_to(NodeId node, RaftGroupId group) const {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return nullptr;
  const auto member = members_.find({node, ShardId(group.value % peer->second.shards)});
  if (member == members_.end()) return nullptr;
  for (const Way* const way : {&member->second.direct, &member->second.detour})
    if (way->open()) return way->link;
  return nullptr;
}

std::set<NodeId> Links::unlinked() const {
  std::set<NodeId> nodes;
  for (const auto& [to, member] : members_)
    if (!member.direct.open() && !peers_.at(to.node).removed) nodes.insert(to.node);
  return nodes;
}

void Links::send(RaftGroupId group, RaftMessage message) {
  if (Link* const link = link_to(message.to, group)) link->send(group, std::move(message));
}

template <class Question, class Done>
void Links::ask_or_fail(NodeId node, RaftGroupId group, const Question& question, Done done) {
  Link* const link = link_to(node, group);
  if (link != nullptr && !link->questions().full())
    return link->questions().ask(question, clock_.steady() + options_.answer_within, std::move(done));
  Error why = link == nullptr ? Error{Errc::io_error, fmt::format("there is no connection to node {}", node.value)}
                              : Error{Errc::busy, fmt::format("many questions wait for node {}; retry", node.value)};
  clock_.call_after(Nanos(0), [alive = std::weak_ptr(alive_), why = std::move(why), done = std::move(done)]() mutable {
    if (!alive.expired()) done(fail(std::move(why)));
  });
}

void Links::ask(NodeId node, const CopyQuestion& question, CopyAnswered done) {
  ask_or_fail(node, question.group, question, std::move(done));
}

void Links::ask(NodeId node, RaftGroupId group, SharedBytes question, UniqueFunction<void(Result<SharedBytes>)> done) {
  ask_or_fail(node, group, question, std::move(done));
}

void Links::announce() {
  for (Link& link : links_) link.announce();
}

void Links::tell_commits() {
  for (Link& link : links_) link.send_beat();
}

void Links::dial(PeerShard to, Member& member) {
  if (to.node < options_.self || clock_.steady() - member.linked >= options_.silence) connect(to, to, member.direct);
}

/// Returns a shard that has direct links to this one and to `node`, or nullptr.
const PeerShard* Links::third_to(NodeId node) const {
  for (const auto& [shard, other] : members_)
    if (other.direct.open() && other.direct.link->reaches(node)) return &shard;
  return nullptr;
}

void Links::dial_detour(PeerShard to, Member& member) {
  const bool needs_one = !member.direct.open() && to.node < options_.self && !peers_.at(to.node).removed;
  const PeerShard* const third = needs_one ? third_to(to.node) : nullptr;
  member.beats_apart = third == nullptr ? 0 : std::min(member.beats_apart + 1, kBeatsBeforeDetour);
  if (member.beats_apart == 1) member.direct.pause = Nanos(0);
  if (member.beats_apart == kBeatsBeforeDetour && third != nullptr) connect(to, *third, member.detour);
}

void Links::dial_listed(PeerShard to, Member& member) {
  if (options_.listed.empty() || clock_.steady() - member.linked < options_.silence) return;
  if (connect(to, to, member.guess, &options_.listed[member.guesses % options_.listed.size()])) ++member.guesses;
}

/// An attempt that takes as long as a silent connection is given up. TCP would wait ever longer between its packets.
bool Links::connect(PeerShard to, PeerShard first_hop, Way& way, const HostPort* guess) {
  const SteadyTime now = clock_.steady();
  const PeerAddress& peer = peers_.at(first_hop.node);
  if (closed_ || peer.port == 0 || peer.removed || way.link != nullptr) return false;
  if (now - way.dialled < (way.dialling ? Nanos(options_.silence) : way.pause)) return false;
  const HostPort address = guess != nullptr ? *guess : HostPort{peer.host, peer.port};
  if (way.dialling && way.give_up) way.give_up();
  way.dialling = true;
  way.dialled = now;
  way.pause = std::clamp<Nanos>(2 * way.pause, options_.beat, kMostBeatsBetweenDials * options_.beat);
  way.give_up =
      dial_(address.host, address.port, first_hop.shard,
            [this, alive = std::weak_ptr(alive_), to, first_hop, &way, now](Result<std::unique_ptr<Stream>> stream) {
              if (alive.expired() || way.dialled != now) return;
              way.dialling = false;
              if (!stream || way.link != nullptr || closed_ || members_.at(to).direct.open()) return;
              way.link = &add(std::move(*stream), to);
              if (first_hop != to) way.link->set_through(first_hop.node);
              if (&way == &members_.at(to).guess) way.link->set_guessed();
            });
  return true;
}

/// Beats fall on multiples of their interval, as the ticks of leaders do.
void Links::beat() {
  const SteadyTime due = (clock_.steady() / options_.beat + 1) * options_.beat;
  timer_ = clock_.call_at(due, [this, due] {
    if (clock_.steady() - due > options_.beat) seams_.host.was_paused();
    beat();
  });
  ++beats_;
  std::vector<NodeId> reach;
  for (const auto& [to, member] : members_)
    if (member.direct.open() && (reach.empty() || reach.back() != to.node)) reach.push_back(to.node);
  for (Link& link : links_) {
    link.set_own_reach(reach);
    link.beat();
  }
  const auto others = std::ranges::count_if(peers_, [](const auto& peer) { return !peer.second.removed; });
  for (auto& [to, member] : members_) {
    if (member.direct.open()) member.linked = clock_.steady();
    for (Way* const way : {&member.direct, &member.detour, &member.guess})
      if (way->link != nullptr && way->link->closed()) way->link = nullptr;
    dial_detour(to, member);
    dial(to, member);
    if (2 * std::ssize(reach) < others || third_to(to.node) != nullptr) dial_listed(to, member);
  }
  std::erase_if(relays_, [this](const auto& relay) { return relay->is_over(2 * options_.silence); });
  std::erase_if(links_, [](const Link& link) { return link.closed(); });
}

}  // namespace sluice::broker
