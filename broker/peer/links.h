// The links of one shard to the shards of other nodes. The first shards of all nodes are linked. Any other link is made when
// need(), a message or a copy asks for it, and is closed when it has been idle.
//
// The node with the higher id dials, and dials again when a link ends. The other node dials only after a while, because its
// own address may have changed, or its rows may be newer.
// If that fails while a third node reaches both, the higher one dials a detour through it. A direct link replaces that.
// All addresses may have changed. So a node also tries the listed ones, if it misses a majority or a node that is up.
//
// Invariants: a shard has at most one open link. A newer connection of the same process replaces it. One of another
// process is refused while it is open, because the data directory has been copied then. A message without a link is
// lost. Thread safety: the shard's thread.
#pragma once

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "broker/peer/link.h"
#include "broker/peer/relay.h"

namespace sluice::broker {

/// Connects to a shard of the node at this address, as a Dial does.
using DialPeer = UniqueFunction<UniqueFunction<void()>(const std::string& host, int port, ShardId shard,
                                                       UniqueFunction<void(Result<std::unique_ptr<Stream>>)> done)>;

class Links final : public Peers {
 public:
  Links(LinkOptions options, LinkSeams seams, DialPeer dial);
  ~Links();
  Links(const Links&) = delete;
  Links& operator=(const Links&) = delete;

  /// Ends all links for good.
  void close();
  /// Takes a connection that the other side has made.
  void accept(std::unique_ptr<Stream> stream);

  /// For ShardSeams::send.
  void send(RaftGroupId group, RaftMessage message);
  /// For ShardSeams::ask.
  void ask(NodeId node, const CopyQuestion& question, CopyAnswered done);

  // Peers
  void set_peer(const PeerAddress& peer) override;
  void need(NodeId node, RaftGroupId group) override { needed_link(node, group); }
  bool reachable(NodeId node, RaftGroupId group) const override;
  void ask(NodeId node, RaftGroupId group, SharedBytes question,
           UniqueFunction<void(Result<SharedBytes>)> done) override;
  std::set<NodeId> unlinked() const override;
  std::set<NodeId> cloned() const override;
  void announce() override;
  void tell_commits() override;
  void tolerate_pauses(Millis longest) override {
    silence_ = std::max(options_.silence, longest + Link::kSlowBeat * options_.beat);
  }

  /// The shards to which a link is open.
  std::vector<PeerShard> linked() const;

 private:
  struct Way {
    Link* link = nullptr;  ///< the admitted one, or the dialled one; it may be closed
    bool dialling = false;
    UniqueFunction<void()> give_up;
    SteadyTime dialled{0};  ///< the last attempt
    Nanos pause{0};         ///< between that attempt and the next

    bool open() const { return link != nullptr && link->open(); }
  };
  struct Member {
    Way direct, detour;
    Way guess;  ///< to a listed address; an admitted link also becomes the direct one
    std::size_t guesses = 0;
    SteadyTime linked{0};                           ///< the last beat with a direct link
    int beats_apart = 0;                            ///< without a direct link, while another node has one
    bool is_new = true;                             ///< it has had no link yet
    std::int64_t needed_until = 0, kept_until = 0;  ///< in beats

    Link* open_link() const { return direct.open() ? direct.link : detour.open() ? detour.link : nullptr; }
  };

  /// A second process that has called as a connected node.
  struct Rival {
    std::pair<std::uint64_t, std::uint64_t> lives;  ///< of the connected process, and its own
    std::int64_t first_beat = 0;
    SteadyTime reported_until{0};
  };
  Error refuse_rival(const Link& connected, const Link& rival);
  bool is_first(PeerShard to) const { return options_.shard == kFirstShard && to.shard == kFirstShard; }
  bool is_needed(PeerShard to, const Member& member) const { return is_first(to) || beats_ < member.needed_until; }
  Member& keep(PeerShard to);
  static void give_up(Member& member);
  static void hang_up(Member& member, const char* why);
  /// Notes the need, and returns the link if it is open.
  Link* needed_link(NodeId node, RaftGroupId group);
  Link* link_for_question(NodeId node, RaftGroupId group) const;
  bool borrows_first_link(NodeId node) const;
  template <class Done>
  void refuse_question(NodeId node, const Link* link, Done done);
  Link& add(std::unique_ptr<Stream> stream, PeerShard to);
  Result<void> admit(Link& link);
  void dial(PeerShard to, Member& member);
  std::optional<PeerShard> third_to(NodeId node) const;
  void dial_detour(PeerShard to, Member& member);
  void dial_listed(PeerShard to, Member& member);
  /// Returns whether an attempt has begun.
  bool connect(PeerShard to, PeerShard first_hop, Way Member::* which, const HostPort* guess = nullptr);
  void pass_on(const peer::pb::Hello& hello, std::unique_ptr<Stream> stream);
  void beat();
  /// Finds `reach_` and `window_bytes_`. Returns whether this shard misses a majority of the nodes that it needs.
  bool count_links();

  const LinkOptions options_;
  const LinkSeams seams_;
  Clock& clock_ = seams_.clock;
  DialPeer dial_;
  Millis silence_ = options_.silence;  ///< that ends an open link
  std::map<NodeId, PeerAddress> peers_;
  std::set<NodeId> removed_;             ///< they are not in `peers_`
  std::map<PeerShard, Member> members_;  ///< the shards that are needed or linked
  Link::Reach reach_ = std::make_shared<std::vector<NodeId>>();
  std::uint64_t window_bytes_ = options_.window_bytes;  ///< of each link
  const std::int64_t need_beats_ = options_.silence / options_.beat, idle_beats_ = options_.idle / options_.beat;
  std::map<NodeId, Rival> rivals_;
  std::int64_t beats_ = 0;                      ///< they count only the time in which this process runs
  std::list<Link> links_;                       ///< closed ones stay until the next beat
  std::vector<std::shared_ptr<Relay>> relays_;  ///< the same; an attempt to connect holds its relay weakly
  Clock::TimerId timer_ = 0;
  bool closed_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
