// The way from the clients to the nodes of a simulation. It finds leaders, and repeats a request until an answer is final.
// It also loses answers, delays requests, and delivers copies of them long after their calls have ended.
// Owner: Stage. One thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/api/caller.h"
#include "tests/sim/node/node_life.h"

namespace sluice::broker::sim {

/// Returns the nodes that clients can reach.
using ServingNodes = std::function<std::vector<NodeLife*>()>;

struct Address {
  std::string_view topic;  ///< empty: any node answers
  PartitionIndex partition;
  TopicRef topic_ref() const { return {std::string(topic), {}}; }
};
/// The replica of a partition on one node. Both pointers are null if the node lacks it.
LocalPartition replica_on(NodeLife& node, const Address& address);
/// False if the node knows that only other nodes should have the partition.
bool belongs_on(NodeLife& node, const Address& address);

enum class Manner : std::uint8_t {
  rough,    ///< a request may arrive late, and twice
  orderly,  ///< only answers get lost
  current,  ///< the same, and no request goes to an older leader than an earlier request. Leader epochs give readers that
};
/// A client's connections to one coordinator. It opens a new one whenever it gives up on a request.
struct Line {
  CallerPtr open;      ///< nullptr: the next request opens one
  CallerPtr arriving;  ///< of the request that is being delivered
};
struct Call {
  std::string what;
  Address to = {};
  Manner manner = Manner::orderly;
  std::shared_ptr<Line> line = std::make_shared<Line>();
};

template <class Value>
using Reply = std::function<void(Result<Value>)>;
template <class Value>
using Send = std::function<void(ShardServices&, const Reply<Value>&)>;

/// The answer itself, or its member `error`.
template <class Answer>
Result<Answer> unless_failed(Answer answer) {
  if (answer.error) return fail(*answer.error);
  return answer;
}

class Wire {
 public:
  Wire(SimScheduler& scheduler, Random& random, ServingNodes nodes)
      : scheduler_(scheduler), random_(random), nodes_(std::move(nodes)) {}

  /// Calls `send` for each request that arrives. `then` gets the final answer, once, in an event of its own.
  template <class Value>
  void call(Call call, Send<Value> send, Reply<Value> then) {
    const auto deliver = [send = std::move(send), then = std::make_shared<Reply<Value>>(std::move(then))](
                             ShardServices& api, const Answered& answered) {
      send(api, [then, answered](Result<Value> result) {
        const std::optional<Error> error = result ? std::nullopt : std::optional(result.error());
        answered(error, [then, result = std::move(result)] { (*then)(result); });
      });
    };
    attempt(std::make_shared<Pending>(Pending{std::move(call), deliver}));
  }
  /// Delivers a request late. Nobody waits for its answer.
  void send_late(const Address& to, std::function<void(ShardServices&)> send);
  /// Runs `step` after a random time.
  void within(Nanos most, std::function<void()> step);

  /// nullptr: no leader is known.
  NodeLife* leader_of(const Address& address, Manner manner);
  ShardServices& any_shard(NodeLife& node) {
    return node.api(static_cast<std::uint32_t>(random_.below(node.shard_count())));
  }
  std::vector<NodeLife*> nodes() const { return nodes_(); }
  SteadyTime now() const { return scheduler_.now(); }

  /// While this is set, the errors of a faulty disk are not final.
  void expect_disk_errors(bool expected) { disk_errors_ = expected; }
  bool may_be_retried(Errc code) const;
  /// Names a call that has not ended; empty: there is none, and no late request either.
  std::string waits_for() const;

 private:
  using Answered = std::function<void(const std::optional<Error>&, std::function<void()> then)>;
  struct Pending {
    Call call;
    std::function<void(ShardServices&, const Answered&)> deliver;
    std::uint64_t attempts = 0;  ///< that have ended
  };
  void attempt(const std::shared_ptr<Pending>& pending, const std::string& last_error = {});
  CallerPtr connection_of(Line& line) const;

  SimScheduler& scheduler_;
  Random& random_;
  const ServingNodes nodes_;
  std::map<RaftGroupId, Term> terms_;  ///< the highest that requests were sent to
  std::multiset<std::string> under_way_;
  bool disk_errors_ = false;
};

}  // namespace sluice::broker::sim
