// A node that has no id yet. It asks the nodes of a list again and again, until one of them admits it.
//
// With `cluster.join` all nodes may be newcomers. They answer each other, and one of them founds the cluster. That
// happens only if every node of the list answers as a newcomer with the same list. Otherwise a founder that has lost its
// disk would found a second cluster. The founder is the only node with data, or else the first one of the list.
// Thread safety: its clock's thread.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/peer/links.h"
#include "broker/service/questions.pb.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {

struct NewcomerOptions {
  NodeInfo self;  ///< with its peer address, shards and instance
  std::vector<HostPort> list;
  std::string cluster_id = {};  ///< of an invitation; empty: it may found a cluster
  bool has_data = false;
};

class Newcomer {
 public:
  /// Gets the answer that admits the node. nullopt: this node founds the cluster.
  using Done = UniqueFunction<void(Result<std::optional<pb::Joined>>)>;

  /// `done` is called at most once, and must not destroy the object. Errors: config, limit_reached, malformed.
  Newcomer(Clock& clock, DialPeer dial, NewcomerOptions options, Done done);
  ~Newcomer();
  Newcomer(const Newcomer&) = delete;
  Newcomer& operator=(const Newcomer&) = delete;

  /// Takes the connection of another node.
  void accept(std::unique_ptr<Stream> stream);
  /// Says for people why there is no outcome yet.
  std::string waits_for() const;
  /// The number of listed nodes that have answered as newcomers. A node that is listed twice counts once.
  std::uint32_t founders() const;

 private:
  class Exchange;
  struct Asked {
    UniqueFunction<void()> give_up = {};
    std::unique_ptr<Exchange> exchange = {};
    std::optional<SteadyTime> since = {};  ///< a question is under way
    std::uint64_t attempt = 0;
    std::optional<pb::Joined::Newcomer> newcomer = {};  ///< its last answer
    std::string trouble = "it has not answered yet";
  };
  std::string list_text() const;
  void ask_all();
  void ask(std::size_t nth);
  void take(Asked& asked, const Result<SharedBytes>& bytes);
  void decide();
  void end(Result<std::optional<pb::Joined>> outcome);

  Clock& clock_;
  DialPeer dial_;
  const NewcomerOptions options_;
  Done done_;
  std::vector<Asked> asked_;
  std::list<std::pair<SteadyTime, std::unique_ptr<Exchange>>> answering_;
  Clock::TimerId timer_ = 0;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
