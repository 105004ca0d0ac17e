// One connection to another node: the messages of all groups that the two shards share, and their questions.
//
// A link queues ranges of entries, and attaches their payloads when the socket can take them. It sends no more of them
// than the other side has said it can hold, except for a single larger entry. So the other side can always read.
// Invariants: a closed link has failed all its questions, and calls nobody. Everything that waits here has a limit.
// Thread safety: the shard's thread. Owner: Links.
#pragma once

#include <memory>
#include <vector>

#include "broker/peer/channel.h"
#include "broker/peer/entry_queue.h"
#include "broker/peer/questions.h"
#include "protocol/base/line_budget.h"
#include "protocol/peer/peer.pb.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {

struct PeerShard {
  NodeId node;
  ShardId shard;
  friend auto operator<=>(const PeerShard&, const PeerShard&) = default;
};

/// The objects of a shard that its links call. They outlive the links.
struct LinkSeams {
  Clock& clock;
  PeerHost& host;
  PeerService* service = nullptr;
  /// A node with a wrong key dials again and again.
  std::shared_ptr<LineBudget> lines = std::make_shared<LineBudget>(10, std::chrono::seconds(30));
};

struct LinkOptions {
  std::string cluster_id;
  NodeId self;
  ShardId shard{0};
  std::uint32_t shards = 1;  ///< of this node
  std::uint64_t life = 0;    ///< a random number that identifies this process
  /// A link holds at most so many bytes of entries before they are in the journal. All links share four times as much.
  std::uint64_t window_bytes = 16U << 20;
  Millis beat{50};
  Millis silence{1'000};              ///< a connection is closed after so long without bytes
  Millis answer_within{30'000};       ///< for a question
  Millis idle{60'000};                ///< a link is closed when it was not needed for so long
  std::vector<HostPort> listed = {};  ///< further addresses at which members may be
};

class Link final : private Channel::Events {
 public:
  /// A link without heartbeats sends one BEAT in so many beats.
  static constexpr int kSlowBeat = 5;

  /// Decides on the node that a valid HELLO names. An error closes the link. With not_found, the node is
  /// told that it was removed. With in_use, it is told that it is a clone.
  using Admit = UniqueFunction<Result<void>(Link&)>;
  /// `to` is the shard that was dialled. Its node is 0 for a connection that was accepted.
  Link(std::unique_ptr<Stream> stream, PeerShard to, const LinkOptions& options, const LinkSeams& seams, Admit admit);
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  PeerShard to() const { return to_; }
  std::uint32_t shards() const { return shards_; }
  std::uint64_t life() const { return life_; }
  bool open() const { return greeted_ && !closed_; }
  bool closed() const { return closed_; }
  /// Whether the other side passes questions on to its other shards, and reports for all of them.
  bool is_to_whole_node() const { return whole_node_; }
  /// Whether the other side leads a group of this shard, and so may send entries.
  bool feeds() const { return open() && gets_heartbeats_; }
  /// Sets this link's share of the shard's memory for entries. The next beat tells it.
  void set_own_window(std::uint64_t bytes);

  /// Says that another node may have the dialled address. Call it at once.
  void set_guessed() { guessed_ = true; }

  // ---- Detours (relay.h) ----
  /// The node that passes on this link's bytes; 0: it is direct. Set it at once for a link that was dialled.
  NodeId through() const { return through_; }
  void set_through(NodeId node) { through_ = node; }
  /// Takes over a connection whose HELLO is for another node. It must not destroy the stream inside the call.
  using PassOn = UniqueFunction<void(const peer::pb::Hello&, std::unique_ptr<Stream>)>;
  void set_pass_on(PassOn pass_on) { pass_on_ = std::move(pass_on); }
  /// Sets the nodes to which this shard has direct links. The next beat names them, if the pointer is a new one.
  using Reach = std::shared_ptr<const std::vector<NodeId>>;
  void set_own_reach(const Reach& nodes);
  /// Whether the other side has a direct link to this node.
  bool reaches(NodeId node) const;

  /// Queues a message, or loses it. Never calls the host.
  void send(RaftGroupId group, RaftMessage message);
  /// Only for an open link.
  Questions& questions() { return questions_; }
  /// Sends a NODE soon, if this link carries reports.
  void announce();
  void send_beat();
  /// Call this once a beat. It sends a BEAT if one is due, and ends questions and the link if their time is over.
  void beat(Millis silence);
  /// Tells the other side of an open link that it was removed from the cluster. The link takes nothing more, and ends.
  void dismiss();
  void close(const Error& why);

 private:
  /// The bytes of received entries. The payloads hold this, and may outlive the link.
  struct Received {
    Link* link = nullptr;
    std::uint64_t bytes = 0, released = 0, told = 0;
  };

  // Channel::Events
  void writable(native::FrameWriter& urgent) override;
  Result<void> received(const native::Frame& frame) override;
  void failed(const Error& why) override { close(why); }

  bool is_first() const { return options_.shard == kFirstShard && to_.shard == kFirstShard; }
  bool carries_reports() const { return is_first() || !whole_node_; }
  std::vector<GroupMessage> heartbeats();
  void write_beat(native::FrameWriter& urgent);
  void write_hello(native::FrameWriter& urgent);
  Result<void> take_hello(const native::Frame& frame);
  Result<void> take_join(const native::Frame& frame);
  Result<void> take_beat(const native::Frame& frame);
  Result<void> take_messages(const native::Frame& frame);
  Result<void> take_node(const native::Frame& frame);
  void deliver(GroupMessage item);
  void take_release(std::uint64_t bytes);
  SharedBytes held(const SharedBytes& payload);
  bool release_is_due() const;
  void attach_next();
  void attached(const GroupMessage& asked, Result<RaftMessage> append);

  const LinkOptions& options_;
  Clock& clock_;
  PeerHost& host_;
  PeerService* const service_;
  const std::shared_ptr<LineBudget> lines_;
  Admit admit_;
  PeerShard to_;
  NodeId through_;
  PassOn pass_on_;
  Reach own_reach_;
  std::vector<NodeId> reach_;  ///< they ascend
  std::uint32_t shards_ = 1;
  std::uint64_t life_ = 0;
  const SteadyTime made_;
  bool hello_due_ = false, greeted_ = false, beat_due_ = false, node_due_ = false, closed_ = false;
  bool whole_node_ = false, reach_due_ = false, sends_heartbeats_ = false, gets_heartbeats_ = false;
  int quiet_beats_ = 0;  ///< since the last BEAT
  SteadyTime shares_time_at_{0};

  bool guessed_ = false;
  bool dismisses_ = false, refuses_clone_ = false,
       has_newcomer_ = false;  ///< in these cases one frame is sent, and none is taken
  std::optional<SharedBytes> for_newcomer_;
  std::vector<GroupMessage> urgent_;
  EntryQueue entries_;
  bool attaching_ = false;
  bool lacks_memory_ = false;  ///< to read entries back; the next beat tries again
  std::uint64_t window_bytes_ = 0, sent_bytes_ = 0, released_bytes_ = 0;  ///< of entries, for the other side
  std::uint64_t own_window_bytes_ = options_.window_bytes;
  const std::shared_ptr<Received> received_ = std::make_shared<Received>();

  Channel channel_;
  /// An answer may wait for a commit index at the other side, so a beat follows it at once.
  Questions questions_{channel_, host_, service_, [this] { send_beat(); }};
};

}  // namespace sluice::broker
