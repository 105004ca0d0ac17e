#include "tests/sim/stage/wire.h"

#include <algorithm>

#include "protocol/base/log.h"

namespace sluice::broker::sim {
namespace {

constexpr Millis kPatience{500}, kLongestDelay{800};

std::optional<RaftGroupId> group_of(const ClusterView& view, const Address& address) {
  const TopicInfo* const topic = view.find(address.topic);
  if (topic == nullptr || address.partition.value >= std::ssize(topic->partitions)) return std::nullopt;
  return topic->partitions[static_cast<std::size_t>(address.partition.value)].group;
}

}  // namespace

LocalPartition replica_on(NodeLife& node, const Address& address) {
  const ClusterView& view = node.api(0).cluster();
  const auto group = group_of(view, address);
  Replica* const replica = group ? node.find_replica(*group) : nullptr;
  Partition* const partition = replica ? replica->find({view.find(address.topic)->id, address.partition}) : nullptr;
  return {partition ? replica : nullptr, partition, {}};
}

bool belongs_on(NodeLife& node, const Address& address) {
  const auto group = group_of(node.api(0).cluster(), address);
  return !group || node.should_have(*group);
}

void Wire::within(Nanos most, std::function<void()> step) {
  scheduler_.schedule_after(Nanos(1 + random_.below(static_cast<std::uint64_t>(most.count()))), 0, std::move(step));
}

NodeLife* Wire::leader_of(const Address& address, Manner manner) {
  const std::vector<NodeLife*> all = nodes_();
  if (all.empty()) return nullptr;
  const std::size_t first = random_.below(all.size());
  if (address.topic.empty()) return all[first];
  for (std::size_t nth = 0; nth < all.size(); ++nth) {
    NodeLife* const node = all[(first + nth) % all.size()];
    const Replica* const replica = replica_on(*node, address).replica;
    if (replica == nullptr || replica->log().leader() != node->api(0).self()) continue;
    Term& highest = terms_[replica->group()];
    highest = std::max(highest, replica->log().term());
    if (manner != Manner::current || replica->log().term() == highest) return node;
  }
  return nullptr;
}

bool Wire::may_be_retried(Errc code) const {
  switch (code) {
    case Errc::not_leader:
    case Errc::not_ready:
    case Errc::leadership_lost:
    case Errc::busy:
    case Errc::timed_out:
    case Errc::shutting_down:
    case Errc::no_space:
    case Errc::unknown_topic:  // of a node that is behind
    case Errc::unknown_topic_id:
    case Errc::offset_not_available:
    case Errc::concurrent_transactions:
    case Errc::not_verified:
    case Errc::unstable_position: return true;
    case Errc::io_error:
    case Errc::corrupt:
    case Errc::malformed: return disk_errors_;
    default: return false;
  }
}

void Wire::attempt(const std::shared_ptr<Pending>& pending, const std::string& last_error) {
  const Call& call = pending->call;
  const auto place = under_way_.insert(call.what + last_error);
  const Answered answered = [this, pending, place, number = pending->attempts](const std::optional<Error>& error,
                                                                               std::function<void()> then) {
    if (pending->attempts != number) return;
    ++pending->attempts;
    const bool lost = random_.one_in(40), again = lost || (error && may_be_retried(error->code));
    if (lost || (error && error->code == Errc::timed_out)) pending->call.line->open.reset();
    log_debug("---- {} us, {}: {}{}", now().count() / 1000, pending->call.what, error ? error->message : "done",
              lost ? " (the answer is lost)" : "");
    const Nanos pause =
        again ? Nanos(Millis(10 << std::min<std::uint64_t>(number, 4))) : std::chrono::microseconds(200);
    within(pause, [=, this, then = std::move(then)] {
      under_way_.erase(place);
      again ? attempt(pending, error ? ": " + error->message : "") : then();
    });
  };
  const auto give_up = [answered] { answered(Error{Errc::timed_out, "no leader answers"}, {}); };
  NodeLife* const leader = leader_of(call.to, call.manner);
  if (leader == nullptr) return give_up();
  if (call.manner == Manner::rough && random_.one_in(10)) {
    send_late(call.to, [pending, abandoned = connection_of(*call.line)](ShardServices& api) {
      pending->call.line->arriving = abandoned;
      pending->deliver(api, [](const auto&, const auto&) {});
    });
    call.line->open.reset();
    if (random_.one_in(3)) return give_up();
  }
  scheduler_.schedule_after(kPatience, 0, give_up);
  call.line->arriving = connection_of(*call.line);
  pending->deliver(any_shard(*leader), answered);
}

CallerPtr Wire::connection_of(Line& line) const {
  if (!line.open)
    line.open = std::make_shared<const Caller>(
        Caller{.connection = std::make_shared<int>(), .connected_at = now() + NodeLife::kSteadyStart});
  return line.open;
}

void Wire::send_late(const Address& to, std::function<void(ShardServices&)> send) {
  const auto place = under_way_.insert("a late request");
  within(Nanos(kLongestDelay) / (1 << random_.below(10)), [=, this, send = std::move(send)] {
    under_way_.erase(place);
    if (NodeLife* const leader = leader_of(to, Manner::rough)) send(any_shard(*leader));
  });
}

std::string Wire::waits_for() const { return under_way_.empty() ? "" : *under_way_.begin(); }

}  // namespace sluice::broker::sim
