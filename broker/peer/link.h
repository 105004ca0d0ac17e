// One connection to another node: the messages of all groups that the two shards share, and the questions of copies.
//
// A link queues ranges of entries, and attaches their payloads when the socket can take them. It sends no more of them
// than the other side has said it can hold, except for a single larger entry. So the other side can always read.
// Invariants: a closed link has failed all its questions, and calls nobody. Everything that waits here has a limit.
// Thread safety: the shard's thread. Owner: Links.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "broker/peer/channel.h"
#include "broker/peer/entry_queue.h"
#include "protocol/peer/peer.pb.h"

namespace sluice::broker {

struct LinkOptions {
  std::string cluster_id;
  NodeId self;
  std::uint64_t life = 0;                  ///< a random number that identifies this process
  std::uint64_t window_bytes = 16U << 20;  ///< of entries that a link holds before they are in the journal
  Millis beat{50};
  Millis silence{1'000};         ///< a connection is closed after so long without bytes, or without a HELLO
  Millis answer_within{30'000};  ///< for a question
};

class Link final : private Channel::Events {
 public:
  /// Decides on the node that a valid HELLO names. An error closes the link.
  using Admit = UniqueFunction<Result<void>(Link&)>;
  /// `node` is the node that was dialled, or 0 for a connection that was accepted.
  Link(std::unique_ptr<Stream> stream, NodeId node, const LinkOptions& options, Clock& clock, PeerHost& host,
       Admit admit);
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  NodeId node() const { return node_; }
  std::uint64_t life() const { return life_; }
  bool open() const { return greeted_ && !closed_; }
  bool closed() const { return closed_; }

  /// Queues a message, or loses it. Never calls the host.
  void send(RaftGroupId group, RaftMessage message);
  /// `done` is called once, and never inside this call. Errors: timed_out, io_error, and those of the answer.
  void ask(const CopyQuestion& question, CopyAnswered done);
  /// Call this once a beat. It sends a BEAT, and ends questions and the link if their time is over.
  void beat();
  void close(const Error& why);

 private:
  struct Asked {
    SteadyTime deadline;
    CopyAnswered done;
  };
  /// The bytes of received entries. The payloads hold this, and may outlive the link.
  struct Received {
    Link* link = nullptr;
    std::uint64_t bytes = 0, released = 0, told = 0;
  };

  // Channel::Events
  void writable(native::FrameWriter& urgent) override;
  Result<void> received(const native::Frame& frame) override;
  void failed(const Error& why) override { close(why); }

  void write_hello(native::FrameWriter& urgent);
  Result<void> take_hello(const native::Frame& frame);
  Result<void> take_beat(const native::Frame& frame);
  Result<void> take_messages(const native::Frame& frame);
  Result<void> take_question(const native::Frame& frame);
  Result<void> take_answer(const native::Frame& frame);
  void deliver(GroupMessage item);
  void take_release(std::uint64_t bytes);
  SharedBytes held(const SharedBytes& payload);
  bool release_is_due() const;
  void attach_next();
  void attached(const GroupMessage& asked, Result<RaftMessage> append);

  const LinkOptions& options_;
  Clock& clock_;
  PeerHost& host_;
  Admit admit_;
  NodeId node_;
  std::uint64_t life_ = 0;
  const SteadyTime made_;
  bool hello_due_ = false, greeted_ = false, beat_due_ = false, closed_ = false;

  std::vector<GroupMessage> urgent_;
  EntryQueue entries_;
  bool attaching_ = false;
  bool lacks_memory_ = false;  ///< to read entries back; the next beat tries again
  std::uint64_t window_bytes_ = 0, sent_bytes_ = 0, released_bytes_ = 0;  ///< of entries, for the other side
  const std::shared_ptr<Received> received_ = std::make_shared<Received>();

  std::map<std::uint32_t, Asked> asked_;
  std::vector<std::pair<std::uint32_t, CopyQuestion>> unsent_questions_;
  std::uint32_t last_question_ = 0;
  std::shared_ptr<int> answering_ = std::make_shared<int>(0);  ///< each answer holds it until it is sent
  Channel channel_;
};

}  // namespace sluice::broker
