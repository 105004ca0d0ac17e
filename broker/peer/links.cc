#include "broker/peer/links.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// Connections that have not sent their HELLO. Further ones are closed at once.
constexpr long kMostStrangers = 64;
/// The links of a shard share so many whole windows. With three equal nodes, a shard has two links.
constexpr std::uint64_t kWindowsOfShard = 4;
constexpr std::size_t kMostRelays = 256;
constexpr Nanos kCloneIsReportedFor = std::chrono::minutes(1);

}  // namespace

Links::Links(LinkOptions options, LinkSeams seams, DialPeer dial)
    : options_(std::move(options)), seams_(std::move(seams)), dial_(std::move(dial)) {
  beat();
}

Links::~Links() {
  clock_.cancel(timer_);
  for (auto& [to, member] : members_) give_up(member);
}

void Links::close() {
  closed_ = true;
  relays_.clear();
  for (Link& link : links_) link.close({Errc::io_error, "this node stops"});
}

void Links::set_peer(const PeerAddress& peer) {
  CHECK(peer.id != options_.self && peer.shards > 0);
  if (peer.removed) removed_.insert(peer.id);
  const bool is_removed = removed_.contains(peer.id);
  is_removed ? void(peers_.erase(peer.id)) : void(peers_[peer.id] = peer);
  if (!is_removed && options_.shard == kFirstShard) keep({peer.id, kFirstShard});
  for (auto at = members_.lower_bound({peer.id, kFirstShard}); at != members_.end() && at->first.node == peer.id;) {
    auto& [to, member] = *at;
    member.direct.pause = member.detour.pause = Nanos(0);
    // Otherwise the removed node would see an outage until it dials again.
    if (is_removed && member.direct.open()) {
      if (member.guess.link == member.direct.link) member.guess.link = nullptr;
      std::exchange(member.direct.link, nullptr)->dismiss();
    }
    if (is_removed)
      hang_up(member, "it was removed");
    else if (is_needed(to, member))
      dial(to, member);
    at = is_removed ? members_.erase(at) : std::next(at);
  }
}

Links::Member& Links::keep(PeerShard to) {
  const auto [at, added] = members_.try_emplace(to);
  if (added) at->second.linked = clock_.steady();
  at->second.kept_until = beats_ + idle_beats_;
  return at->second;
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
  if (removed_.contains(link.to().node)) return fail(Errc::not_found, "the node was removed from the cluster");
  // A node that has just joined may be faster than its row. It has proved that it has the cluster's key.
  if (const NodeId node = link.to().node;
      !peers_.contains(node) && node != options_.self && std::ranges::count_if(peers_, [](const auto& peer) {
                                                           return peer.second.host.empty();
                                                         }) < std::ptrdiff_t{kMostNodes}) {
    set_peer({node, link.shards()});
  }
  if (const auto peer = peers_.find(link.to().node); peer == peers_.end() || peer->second.shards != link.shards())
    return fail(Errc::config,
                fmt::format("this cluster has no member {} with {} shards", link.to().node.value, link.shards()));
  Member& member = keep(link.to());
  for (Link* const older : {member.direct.link, member.detour.link}) {
    if (older == nullptr || older == &link) continue;
    if (older->open() && older->life() != link.life()) return fail(refuse_rival(*older, link));
    // The two sides may see a detour and a direct link in different orders. Both must keep the same one.
    if (older->through() != NodeId() || link.through() == NodeId())
      older->close({Errc::io_error, "a newer connection replaces it"});
    else if (older->open())
      return fail(Errc::io_error, "there is a direct link");
  }
  Way& way = link.through() == NodeId() ? member.direct : member.detour;
  member.is_new = false;
  // Two nodes that dial at the same moment may close each other's links. Then only the higher one dials again.
  if (&way == &member.direct) member.linked = clock_.steady();
  link.set_own_window(window_bytes_);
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

Link* Links::needed_link(NodeId node, RaftGroupId group) {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return nullptr;
  const PeerShard to{node, ShardId(group.value % peer->second.shards)};
  Member& member = keep(to);
  const bool was_needed = is_needed(to, member);
  member.needed_until = beats_ + need_beats_;
  if (!was_needed) dial(to, member);
  return member.open_link();
}

/// A link that is not needed takes no questions, because the other side may be about to close it.
Link* Links::link_for_question(NodeId node, RaftGroupId group) const {
  Link* any = nullptr;
  for (auto at = members_.lower_bound({node, kFirstShard}); at != members_.end() && at->first.node == node; ++at) {
    Link* const link = at->second.open_link();
    if (link == nullptr || (link->is_to_whole_node() && !is_needed(at->first, at->second))) continue;
    if (group.value % link->shards() == at->first.shard.value) return link;
    // The first link decides whether a node is down.
    if (link->is_to_whole_node() && group != kControllerGroup) any = link;
  }
  return any;
}

bool Links::borrows_first_link(NodeId node) const {
  return options_.shard != kFirstShard && !closed_ && seams_.service != nullptr && peers_.contains(node) &&
         seams_.service->has_first_link(node);
}

bool Links::reachable(NodeId node, RaftGroupId group) const {
  return link_for_question(node, group) != nullptr || borrows_first_link(node);
}

std::vector<PeerShard> Links::linked() const {
  std::vector<PeerShard> shards;
  for (const auto& [to, member] : members_)
    if (member.open_link() != nullptr) shards.push_back(to);
  return shards;
}

std::set<NodeId> Links::unlinked() const {
  std::set<NodeId> nodes;
  for (const auto& [to, member] : members_) {
    if (member.direct.open() || !is_needed(to, member)) continue;
    const bool is_being_made = member.is_new && !is_first(to) && clock_.steady() - member.linked <= options_.silence;
    if (!is_being_made) nodes.insert(to.node);
  }
  return nodes;
}

void Links::send(RaftGroupId group, RaftMessage message) {
  if (Link* const link = needed_link(message.to, group)) link->send(group, std::move(message));
}

template <class Done>
void Links::refuse_question(NodeId node, const Link* link, Done done) {
  Error why = link == nullptr ? Error{Errc::io_error, fmt::format("there is no connection to node {}", node.value)}
                              : Error{Errc::busy, fmt::format("many questions wait for node {}; retry", node.value)};
  clock_.call_after(Nanos(0), [alive = std::weak_ptr(alive_), why = std::move(why), done = std::move(done)]() mutable {
    if (!alive.expired()) done(fail(std::move(why)));
  });
}

void Links::ask(NodeId node, const CopyQuestion& question, CopyAnswered done) {
  Link* const link = needed_link(node, question.group);
  if (link == nullptr || link->questions().full()) return refuse_question(node, link, std::move(done));
  link->questions().ask(question, clock_.steady() + options_.answer_within, std::move(done));
}

void Links::ask(NodeId node, RaftGroupId group, SharedBytes question, UniqueFunction<void(Result<SharedBytes>)> done) {
  Link* const link = link_for_question(node, group);
  if (link == nullptr && borrows_first_link(node))
    return seams_.service->ask_over_first_link(node, group, question, std::move(done));
  if (link == nullptr || link->questions().full()) return refuse_question(node, link, std::move(done));
  const bool is_for_other_shard = group.value % link->shards() != link->to().shard.value;
  link->questions().ask(question, is_for_other_shard ? std::optional(group) : std::nullopt,
                        clock_.steady() + options_.answer_within, std::move(done));
}

void Links::announce() {
  for (Link& link : links_) link.announce();
}

void Links::tell_commits() {
  for (Link& link : links_)
    if (is_first(link.to())) link.send_beat();
}

bool Links::count_links() {
  std::vector<NodeId> reach;
  reach.reserve(reach_->size());
  std::size_t needed = 0;
  std::uint64_t feeding = 0;
  NodeId last;
  for (const auto& [to, member] : members_) {
    if (member.direct.open() && (reach.empty() || reach.back() != to.node)) reach.push_back(to.node);
    if (is_needed(to, member) && std::exchange(last, to.node) != to.node) ++needed;
    if (const Link* const link = member.open_link(); link != nullptr && link->feeds()) ++feeding;
  }
  if (reach != *reach_) reach_ = std::make_shared<std::vector<NodeId>>(std::move(reach));
  window_bytes_ = kWindowsOfShard * options_.window_bytes / std::max(feeding, kWindowsOfShard);
  return 2 * reach_->size() < needed;
}

/// Beats fall on multiples of their interval, as the ticks of leaders do.
void Links::beat() {
  const SteadyTime due = (clock_.steady() / options_.beat + 1) * options_.beat;
  timer_ = clock_.call_at(due, [this, due] {
    if (clock_.steady() - due > options_.beat) seams_.host.was_paused();
    beat();
  });
  ++beats_;
  const bool misses_majority = count_links();
  for (Link& link : links_) {
    link.set_own_reach(reach_);
    link.set_own_window(window_bytes_);
    link.beat(silence_);
  }
  const SteadyTime now = clock_.steady();
  for (auto at = members_.begin(); at != members_.end();) {
    auto& [to, member] = *at;
    if (!is_needed(to, member) && (member.open_link() == nullptr || beats_ >= member.kept_until)) {
      hang_up(member, "no group needs it");
      at = members_.erase(at);
      continue;
    }
    for (Way* const way : {&member.direct, &member.detour, &member.guess})
      if (way->link != nullptr && way->link->closed()) way->link = nullptr;
    if (member.direct.open()) {
      member.linked = now;
      member.beats_apart = 0;
    } else if (is_needed(to, member)) {
      dial_detour(to, member);
      dial(to, member);
      if (!options_.listed.empty() && (misses_majority || third_to(to.node))) dial_listed(to, member);
    }
    ++at;
  }
  std::erase_if(relays_, [this](const auto& relay) { return relay->is_over(2 * silence_); });
  std::erase_if(links_, [](const Link& link) { return link.closed(); });
}

}  // namespace sluice::broker
