// The questions on one connection, in both directions: those of copies, and those of services.
//
// Invariants: each question is answered once, at the latest by its deadline or by close(). The questions under way have
// a limit in each direction. Thread safety: the shard's thread. Owner: Link.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/peer/channel.h"
#include "broker/service/cluster/peers.h"
#include "broker/shard/peer_host.h"
#include "protocol/peer/peer.pb.h"

namespace sluice::broker {

class Questions {
 public:
  static constexpr std::size_t kMostAsked = 4096;

  /// `service` may be null. `answered` is called when a service has answered a question of the other side.
  Questions(Channel& channel, PeerHost& host, PeerService* service, UniqueFunction<void()> answered)
      : channel_(channel), host_(host), service_(service), answered_(std::move(answered)) {}
  Questions(const Questions&) = delete;
  Questions& operator=(const Questions&) = delete;

  /// Whether no further question may be asked.
  bool full() const { return asked_.size() >= kMostAsked; }
  bool waits() const { return !asked_.empty(); }
  void ask(const CopyQuestion& question, SteadyTime deadline, CopyAnswered done);
  /// With `pass_to`, the other side passes the question to that group's shard.
  void ask(const SharedBytes& question, std::optional<RaftGroupId> pass_to, SteadyTime deadline,
           UniqueFunction<void(Result<SharedBytes>)> done);
  void write_urgent(native::FrameWriter& urgent);
  /// Fails the questions whose deadline is not after `time`.
  void fail_until(SteadyTime time, const Error& why);

  /// An error ends the connection.
  Result<void> take_question(const native::Frame& frame);
  Result<void> take_answer(const native::Frame& frame);

 private:
  struct Asked {
    SteadyTime deadline;
    CopyAnswered done;  ///< the answer of a service is its only piece
  };
  CopyAnswered answerer(std::uint32_t id, std::shared_ptr<int> place);

  Channel& channel_;
  PeerHost& host_;
  PeerService* const service_;
  UniqueFunction<void()> answered_;
  std::map<std::uint32_t, Asked> asked_;
  std::vector<std::pair<std::uint32_t, CopyQuestion>> unsent_;
  std::uint32_t last_id_ = 0;
  /// Each answer holds one of these until it is sent. Callbacks hold `alive_` weakly.
  const std::shared_ptr<int> copies_ = std::make_shared<int>(0), services_ = std::make_shared<int>(0);
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
