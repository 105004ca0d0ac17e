#include "tests/sim/transactions/readers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "tests/broker/caller.h"
#include "tests/sim/transactions/records.h"

namespace sluice::broker::sim::txn {
namespace {

std::size_t any_size(Random& random) { return 1 + random.below(random.one_in(3) ? 400 : 60'000); }

void fetch_committed(ShardServices& api, const FetchPart& part, Millis wait, const Reply<FetchPartResult>& reply) {
  FetchRequest request;
  request.max_wait = wait;
  request.isolation = Isolation::read_committed;
  request.parts.push_back(part);
  api.fetch(kSomebody, std::move(request),
            [reply](std::vector<FetchPartResult> results) { reply(unless_failed(std::move(results.front()))); });
}

void list_offset(Scene& scene, PartitionNumber partition, OffsetQuery query, const std::function<void(Offset)>& then) {
  const Address& address = kAddresses[partition];
  scene.wire.call<ListOffsetsResult>(
      {"listing an offset", address, Manner::current},
      [=](ShardServices& api, const Reply<ListOffsetsResult>& reply) {
        api.list_offsets(kSomebody, {{address.topic_ref(), address.partition, query, 0, {}}}, Isolation::read_committed,
                         kTimeLimit,
                         [reply](const std::vector<ListOffsetsResult>& all) { reply(unless_failed(all.front())); });
      },
      scene.expect<ListOffsetsResult>([then](const ListOffsetsResult& listed) { then(listed.offset); }));
}

/// Sends some of the markers again, as a deposed coordinator does when it wakes up. They must end no later transaction.
void repeat_markers(Scene& scene, const Address& address, const std::vector<SharedBytes>& batches) {
  for (const SharedBytes& batch : batches) {
    auto marker = parse_marker(batch);
    NodeLife* const leader = marker && scene.random.one_in(4) ? scene.wire.leader_of(address, Manner::rough) : nullptr;
    if (leader == nullptr) continue;
    marker->first_offset = Offset(-1);  // only the partition knows it
    const LocalPartition at = replica_on(*leader, address);
    if (at.replica->ready()) at.replica->append_marker(at.partition->state.id(), *marker, [](const Result<void>&) {});
  }
}

/// One reading of a replica. It begins again after a purge, as a view does.
struct Audit : std::enable_shared_from_this<Audit> {
  Audit(Scene& in, NodeId of, PartitionNumber read, Step done)
      : scene(in), node(of), partition(read), then(std::move(done)) {}

  void read_on() {
    scene.wire.call<FetchPartResult>(
        {fmt::format("auditing {} of node {} at {}", kAddresses[partition].topic, node.value, position.value)},
        [self = shared_from_this()](ShardServices&, const Reply<FetchPartResult>& reply) { self->ask(reply); },
        scene.expect<FetchPartResult>(
            [self = shared_from_this()](const FetchPartResult& answer) { self->take(answer); }));
  }
  void ask(const Reply<FetchPartResult>& reply) {
    const Address& address = kAddresses[partition];
    for (NodeLife* const life : scene.wire.nodes()) {
      const Partition* const replica = replica_on(*life, address).partition;
      if (life->api(0).self() != node || replica == nullptr) continue;
      if (std::exchange(purged_below, replica->log->purged_below()) != replica->log->purged_below()) {
        position = replica->state.start_offset();
        values.clear();
      }
      fetch_committed(life->api(0), {address.topic_ref(), address.partition, position, 1U << 20, {}, {}, true},
                      Millis(0), reply);
    }
  }
  void take(const FetchPartResult& answer) {
    if (position == answer.high_watermark) {
      scene.history.saw_last_end(partition, position);
      if (partition != kWindow) scene.history.saw_values(partition, position, values);
      return then();
    }
    const auto poll = poll_of(partition, position, answer);
    if (!poll) return scene.unexpected(poll.error());
    apply_poll(*poll, values);
    position = poll->next;
    scene.history.polled(*poll, scene.wire.now());
    scene.wire.within(Millis(answer.batches.empty() ? 100 : 1), [self = shared_from_this()] { self->read_on(); });
  }

  Scene& scene;
  const NodeId node;
  const PartitionNumber partition;
  const Step then;
  Offset position{0}, purged_below{-1};
  Values values;
};

}  // namespace

void follow(Scene& scene, PartitionNumber partition, Offset from) {
  const Address& address = kAddresses[partition];
  const FetchPart part{address.topic_ref(), address.partition, from, any_size(scene.random), {}, {}};
  const auto go_on = [&scene, partition](Offset next) {
    if (scene.random.one_in(6))
      next = Offset(static_cast<std::int64_t>(scene.random.below(static_cast<std::uint64_t>(next.value) + 1)));
    scene.later([&scene, partition, next] { follow(scene, partition, next); });
  };
  scene.wire.call<FetchPartResult>(
      {fmt::format("fetching {} at {}", address.topic, from.value), address, Manner::current},
      [part](ShardServices& api, const auto& reply) { fetch_committed(api, part, Millis(100), reply); },
      [=, &scene, floor = scene.history.stable_offset(partition)](const Result<FetchPartResult>& answer) {
        if (!answer && answer.error().code == Errc::offset_out_of_range && partition == kWindow)
          return list_offset(scene, partition, OffsetQuery::earliest, go_on);
        const Result<Poll> poll = answer ? poll_of(partition, from, *answer) : fail(answer.error());
        if (!poll) return scene.unexpected(poll.error());
        if (!answer->aborted.empty()) ++scene.counts["fetches with aborts"];
        scene.history.saw_stable_offset(partition, floor, poll->stable);
        scene.history.polled(*poll, scene.wire.now());
        repeat_markers(scene, kAddresses[partition], answer->batches);
        go_on(poll->next);
      });
}

void read_stable_offset(Scene& scene, PartitionNumber partition, const Step& then) {
  list_offset(scene, partition, OffsetQuery::latest,
              [=, &scene, floor = scene.history.stable_offset(partition)](Offset stable) {
                scene.history.saw_stable_offset(partition, floor, stable);
                then();
              });
}

void read_position(Scene& scene, const std::string& id, bool stable, const Step& then) {
  using Part = OffsetsReply::Part;
  const OffsetsRequest::Part part{std::string(kAddresses[kLedger].topic), kAddresses[kLedger].partition};
  const OffsetsRequest request{.group = id, .parts = std::vector{part}, .require_stable = stable};
  scene.wire.call<Part>(
      {"reading the position of " + id, positions_of(id), Manner::current},
      [request](ShardServices& api, const Reply<Part>& reply) {
        api.groups().offsets(kSomebody, request, [reply](const OffsetsReply& answer) {
          reply(answer.error ? Result<Part>(fail(*answer.error)) : unless_failed(answer.parts.front()));
        });
      },
      scene.expect<Part>([&scene, then, floor = stable ? scene.history.position(id) : std::nullopt](const Part& read) {
        if (read.committed) ++scene.counts["positions read"];
        scene.history.saw_position(floor,
                                   read.committed ? std::optional(number_in(read.committed->metadata)) : std::nullopt);
        then();
      }));
}

void audit(Scene& scene, NodeId node, PartitionNumber partition, const Step& then) {
  std::make_shared<Audit>(scene, node, partition, then)->read_on();
}

// ---- View ----

void View::start() {
  scene_.wire.within(4 * scene_.pace, [this] {
    unsubscribe();
    scene_.later([this] { start(); }, scene_.random.one_in(4) ? 10 : 1);
  });
  scene_.random.one_in(8) ? reload() : subscribe();
}

void View::subscribe() {
  unsubscribe();
  Random& random = scene_.random;
  const Address& address = kAddresses[partition_];
  NodeLife* const leader = scene_.wire.leader_of(address, Manner::current);
  if (leader == nullptr) return;
  SubscribeRequest request;
  request.raft_groups = leader->api(0).cluster().led_by(leader->api(0).self());
  request.partitions.push_back({address.topic_ref(), address.partition, {StartAt::offset, position_.value}});
  request.credit_bytes = kMostCredit;
  request.credit_records = random.one_in(3) ? static_cast<std::int64_t>(1 + random.below(20)) : kMostCredit;
  request.max_deliver_bytes = any_size(random);
  slot_ = std::make_shared<Slot>();
  leader->before_end([slot = slot_] { slot->reset(); });
  scene_.wire.any_shard(*leader).subscribe(kSomebody, std::move(request),
                                           [this, slot = slot_](Result<SubscribeResult> made) {
                                             if (slot != slot_) return;
                                             if (!made) return gone(0, made.error());
                                             *slot = std::move(made->subscription);
                                             (*slot)->start(*this);
                                           });
}

void View::unsubscribe() {
  if (slot_) std::exchange(slot_, nullptr)->reset();
}

void View::reload() {
  purges_ = {};
  values_.clear();
  position_ = Offset(0);
  has_true_state_ = false;
  subscribe();
}

void View::deliver(Delivery delivery) {
  purges_.delivered(position_.value, delivery.purged_below.value);
  if (purges_.missed_deletes()) {
    ++scene_.counts["views that missed a purge"];
    return reload();
  }
  const auto poll = poll_of(partition_, position_, delivery);
  if (!poll) return scene_.unexpected(poll.error());
  apply_poll(*poll, values_);
  position_ = poll->next;
  scene_.history.polled(*poll, scene_.wire.now());
  if (position_ != poll->stable) return;
  has_true_state_ = true;
  ++scene_.counts["true states"];
  scene_.history.saw_values(partition_, position_, values_);
}

void View::gone(std::uint32_t, const Error& why) {
  if (!scene_.wire.may_be_retried(why.code)) scene_.unexpected(why);
}

void View::reset(std::uint32_t, Offset from, Offset to, const std::optional<Error>&) {
  if (to != position_)
    scene_.history.violate(fmt::format("poll skips: a view is moved from {} to {}", from.value, to.value));
}

}  // namespace sluice::broker::sim::txn
