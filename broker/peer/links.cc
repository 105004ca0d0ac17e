#include "broker/peer/links.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace sluice::broker {
namespace {

/// Connections that have not sent their HELLO. Further ones are closed at once.
constexpr long kMostStrangers = 64;
constexpr int kMostBeatsBetweenDials = 10;

}  // namespace

Links::Links(LinkOptions options, LinkSeams seams, DialPeer dial)
    : options_(std::move(options)), seams_(std::move(seams)), dial_(std::move(dial)) {
  beat();
}

Links::~Links() {
  clock_.cancel(timer_);
  for (auto& [to, member] : members_)
    if (member.dialling && member.give_up) member.give_up();
}

void Links::close() {
  closed_ = true;
  for (Link& link : links_) link.close({Errc::io_error, "this node stops"});
}

void Links::set_peer(const PeerAddress& peer) {
  CHECK(peer.id != options_.self && peer.shards > 0);
  peers_[peer.id] = peer;
  for (const RaftGroupId group : options_.groups) {
    const PeerShard to{peer.id, ShardId(group.value % peer.shards)};
    const auto [member, added] = members_.try_emplace(to);
    if (added) member->second.linked = clock_.steady();
    member->second.pause = Nanos(0);
    if (peer.removed && member->second.link != nullptr) member->second.link->close({Errc::io_error, "it was removed"});
    dial(to, member->second);
  }
}

void Links::accept(std::unique_ptr<Stream> stream) {
  const auto is_stranger = [](const Link& link) { return link.to().node == NodeId() && !link.closed(); };
  if (!closed_ && std::ranges::count_if(links_, is_stranger) < kMostStrangers) add(std::move(stream), {});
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
  if (Link* const older = member.link; older != nullptr && older != &link) {
    if (older->open() && older->life() != link.life())
      return fail(Errc::conflict, fmt::format("another process is connected as node {}. If both run, one has a copy of "
                                              "the other's data directory: stop it",
                                              link.to().node.value));
    older->close({Errc::io_error, "a newer connection replaces it"});
  }
  member.link = &link;
  member.pause = Nanos(0);
  return {};
}

Link* Links::link_to(NodeId node, RaftGroupId group) const {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return nullptr;
  const auto member = members_.find({node, ShardId(group.value % peer->second.shards)});
  Link* const link = member == members_.end() ? nullptr : member->second.link;
  return link != nullptr && link->open() ? link : nullptr;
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

/// An attempt that takes as long as a silent connection is given up. TCP would wait ever longer between its packets.
void Links::dial(PeerShard to, Member& member) {
  const SteadyTime now = clock_.steady();
  const PeerAddress& peer = peers_.at(to.node);
  if (closed_ || peer.port == 0 || peer.removed || member.link != nullptr) return;
  if (to.node > options_.self && now - member.linked < options_.silence) return;
  if (now - member.dialled < (member.dialling ? Nanos(options_.silence) : member.pause)) return;
  if (member.dialling && member.give_up) member.give_up();
  member.dialling = true;
  member.dialled = now;
  member.pause = std::clamp<Nanos>(2 * member.pause, options_.beat, kMostBeatsBetweenDials * options_.beat);
  member.give_up =
      dial_(peer.host, peer.port, to.shard,
            [this, alive = std::weak_ptr(alive_), to, &member, now](Result<std::unique_ptr<Stream>> stream) {
              if (alive.expired() || member.dialled != now) return;
              member.dialling = false;
              if (stream && member.link == nullptr && !closed_) member.link = &add(std::move(*stream), to);
            });
}

/// Beats fall on multiples of their interval, as the ticks of leaders do.
void Links::beat() {
  const SteadyTime due = (clock_.steady() / options_.beat + 1) * options_.beat;
  timer_ = clock_.call_at(due, [this, due] {
    if (clock_.steady() - due > options_.beat) seams_.host.was_paused();
    beat();
  });
  for (Link& link : links_) link.beat();
  for (auto& [to, member] : members_) {
    if (member.link != nullptr && member.link->open()) member.linked = clock_.steady();
    if (member.link != nullptr && member.link->closed()) member.link = nullptr;
    dial(to, member);
  }
  std::erase_if(links_, [](const Link& link) { return link.closed(); });
}

}  // namespace sluice::broker
