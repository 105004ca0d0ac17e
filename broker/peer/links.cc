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

Links::Links(LinkOptions options, Clock& clock, PeerHost& host, Dial dial)
    : options_(std::move(options)), clock_(clock), host_(host), dial_(std::move(dial)) {
  beat();
}

Links::~Links() {
  clock_.cancel(timer_);
  for (auto& [node, member] : members_)
    if (member.dialling && member.give_up) member.give_up();
}

void Links::set_member(NodeId node, std::string address, int port) {
  CHECK(node != options_.self);
  Member& member = members_[node];
  member.address = std::move(address);
  member.port = port;
  member.pause = Nanos(0);
  dial(node, member);
}

void Links::accept(std::unique_ptr<Stream> stream) {
  const auto is_stranger = [](const Link& link) { return link.node() == NodeId() && !link.closed(); };
  if (std::ranges::count_if(links_, is_stranger) < kMostStrangers) add(std::move(stream), NodeId());
}

Link& Links::add(std::unique_ptr<Stream> stream, NodeId node) {
  return links_.emplace_back(std::move(stream), node, options_, clock_, host_,
                             [this](Link& link) { return admit(link); });
}

Result<void> Links::admit(Link& link) {
  const auto found = members_.find(link.node());
  if (found == members_.end())
    return fail(Errc::config, fmt::format("node {} is no member of this cluster", link.node().value));
  Member& member = found->second;
  if (Link* const older = member.link; older != nullptr && older != &link) {
    if (older->open() && older->life() != link.life())
      return fail(Errc::conflict, fmt::format("another process is connected as node {}. If both run, one has a copy of "
                                              "the other's data directory: stop it",
                                              link.node().value));
    older->close({Errc::io_error, "a newer connection replaces it"});
  }
  member.link = &link;
  member.pause = Nanos(0);
  return {};
}

Link* Links::link_to(NodeId node) const {
  const auto member = members_.find(node);
  Link* const link = member == members_.end() ? nullptr : member->second.link;
  return link != nullptr && link->open() ? link : nullptr;
}

void Links::send(RaftGroupId group, RaftMessage message) {
  if (Link* const link = link_to(message.to)) link->send(group, std::move(message));
}

void Links::ask(NodeId node, const CopyQuestion& question, CopyAnswered done) {
  if (Link* const link = link_to(node)) return link->ask(question, std::move(done));
  clock_.call_after(Nanos(0), [alive = std::weak_ptr(alive_), node, done = std::move(done)]() mutable {
    if (!alive.expired()) done(fail(Errc::io_error, fmt::format("there is no connection to node {}", node.value)));
  });
}

/// An attempt that takes as long as a silent connection is given up. TCP would wait ever longer between its packets.
void Links::dial(NodeId node, Member& member) {
  const SteadyTime now = clock_.steady();
  if (node > options_.self || member.link != nullptr) return;
  if (now - member.dialled < (member.dialling ? Nanos(options_.silence) : member.pause)) return;
  if (member.dialling && member.give_up) member.give_up();
  member.dialling = true;
  member.dialled = now;
  member.pause = std::clamp<Nanos>(2 * member.pause, options_.beat, kMostBeatsBetweenDials * options_.beat);
  member.give_up =
      dial_(member.address, member.port,
            [this, alive = std::weak_ptr(alive_), node, &member, now](Result<std::unique_ptr<Stream>> stream) {
              if (alive.expired() || member.dialled != now) return;
              member.dialling = false;
              if (stream && member.link == nullptr) member.link = &add(std::move(*stream), node);
            });
}

/// Beats fall on multiples of their interval, as the ticks of leaders do.
void Links::beat() {
  const SteadyTime due = (clock_.steady() / options_.beat + 1) * options_.beat;
  timer_ = clock_.call_at(due, [this, due] {
    if (clock_.steady() - due > options_.beat) host_.was_paused();
    beat();
  });
  for (Link& link : links_) link.beat();
  for (auto& [node, member] : members_) {
    if (member.link != nullptr && member.link->closed()) member.link = nullptr;
    dial(node, member);
  }
  std::erase_if(links_, [](const Link& link) { return link.closed(); });
}

}  // namespace sluice::broker
