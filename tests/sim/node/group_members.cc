#include "tests/sim/node/group_members.h"

#include <fmt/format.h>

#include <algorithm>

#include "tests/broker/caller.h"

namespace sluice::broker::sim {
namespace {
constexpr std::size_t kMembers = 3;
constexpr Nanos kMemberStep = std::chrono::milliseconds(3);
constexpr std::int64_t kEndlessShare = std::int64_t{1} << 38;
}  // namespace

class GroupMembers::Member final : public SubscriptionSink {
 public:
  explicit Member(GroupMembers& all) : all_(all) {}

  std::unique_ptr<Subscription> subscription;
  bool asking = false;
  bool stays = false;
  std::int64_t records = 0, bytes = 0;  ///< credit
  std::size_t room_left = 0;
  bool blocked = false;
  std::uint64_t id = 0;
  std::vector<RecordRange> unclaimed, claimed;  ///< `claimed` has the last claim
  std::vector<GroupPosition> known;             ///< the positions when it lost its connection
  std::map<std::uint32_t, PartitionId> partitions;
  std::map<std::uint32_t, Offset> next;

  void begin(SubscribeResult result) {
    for (const SubscribedPartition& partition : result.partitions) joined(partition);
    subscription = std::move(result.subscription);
    subscription->start(*this);
  }
  void claim(std::size_t most) {
    if (unclaimed.empty() || most == 0) return;
    claimed.clear();
    for (; !unclaimed.empty() && most > 0; --most) {
      const RecordRange one = unclaimed.back();
      unclaimed.pop_back();
      const auto partition = partitions.find(one.handle);
      if (partition == partitions.end()) continue;  // the partition is gone
      claimed.push_back(one);
      all_.note(partition->second, one.range.from.value, one.range.to.value);
    }
    subscription->claim(claimed);
  }
  /// Returns the part of the last claim that the application did not get.
  std::vector<RecordRange> give_back() {
    std::vector<RecordRange> back;
    for (const RecordRange& one : claimed) {
      const auto partition = partitions.find(one.handle);
      if (partition == partitions.end() || all_.random_.one_in(2)) continue;
      all_.take_back(partition->second, one.range.from.value);
      back.push_back(one);
    }
    return back;
  }
  void leave_by_itself() {
    subscription->leave(give_back(), false);
    leave();
  }
  void lose_connection() {
    const std::vector<RecordRange> back = give_back();
    known.clear();
    for (const auto& [handle, partition] : partitions) {
      GroupPosition& position = known.emplace_back(GroupPosition{partition, next[handle], {}});
      for (const auto* ranges : {&back, &std::as_const(unclaimed)})
        for (const RecordRange& one : *ranges)
          if (one.handle == handle) position.unclaimed.push_back(one.range);
    }
    leave();
  }
  void leave() {
    subscription.reset();
    unclaimed.clear();
    claimed.clear();
    partitions.clear();
    next.clear();
    records = bytes = 0;
  }
  void make_room(std::size_t size) {
    room_left = size;
    if (std::exchange(blocked, false)) subscription->room_grew();
  }
  void give(std::int64_t more_records, std::int64_t more_bytes) {
    records += more_records;
    bytes += more_bytes;
    subscription->add_credit(more_records, more_bytes);
  }

  // SubscriptionSink
  std::size_t room() override {
    blocked = blocked || room_left == 0;
    return room_left;
  }
  void deliver(Delivery delivery) override {
    const auto partition = partitions.find(delivery.handle);
    if (partition == partitions.end()) return all_.violate("a delivery of a handle that is not there");
    for (const SharedBytes& batch : delivery.batches) {
      if (records <= 0 || bytes <= 0) return all_.violate("a batch beyond the credit");
      const auto header = parse_batch_header(batch);
      if (!header) return all_.violate("a batch that has no header");
      records -= header->record_count;
      bytes -= static_cast<std::int64_t>(batch.size());
      if (!all_.claims_ && header->base_offset < next[delivery.handle])
        return all_.violate("a partition's batches out of order");
      next[delivery.handle] = std::max(next[delivery.handle], header->next_offset());
      if (all_.claims_)
        unclaimed.push_back({delivery.handle, {header->base_offset, header->next_offset()}});
      else
        all_.note(partition->second, header->base_offset.value, header->next_offset().value);
      ++all_.given_;
    }
    room_left -= std::min(room_left, delivery.bytes);
  }
  void joined(SubscribedPartition partition) override {
    const PartitionId name{partition.topic_id, partition.partition};
    partitions[partition.handle] = name;
    if (stays && partition.offset.value >= 0) all_.progress_[name].first = partition.offset.value;
  }
  void gone(std::uint32_t handle, const Error&) override {
    if (stays) all_.progress_[partitions[handle]].lost = true;
    partitions.erase(handle);
  }
  void reset(std::uint32_t handle, Offset from, Offset to, const std::optional<Error>&) override {
    if (!stays) return;
    const PartitionId name = partitions[handle];
    if (from.value < 0) {
      all_.progress_[name].first = to.value;
    } else if (to > from) {
      all_.progress_[name].skipped[from.value] = to.value;
    } else {
      all_.progress_[name].lost = true;  // the log was damaged
    }
  }
  void sought(std::vector<SeekResult>) override { all_.violate("nobody sought"); }

 private:
  GroupMembers& all_;
};

GroupMembers::GroupMembers(SimScheduler& scheduler, History& history, std::uint64_t seed)
    : scheduler_(scheduler), history_(history), random_(seed) {
  for (std::size_t nth = 0; nth < kMembers; ++nth) members_.push_back(std::make_unique<Member>(*this));
  members_.front()->stays = true;
}
GroupMembers::~GroupMembers() = default;

template <class F>
void GroupMembers::after(Nanos delay, F run) {
  scheduler_.schedule_after(delay, 0, [this, life = life_number_, run = std::move(run)]() mutable {
    if (life == life_number_ && up() && history_.violation().empty()) run();
  });
}

void GroupMembers::node_up(NodeLife& life) {
  life_ = &life;
  ++life_number_;
  may_leave_ = random_.one_in(2);
  claims_ = random_.one_in(2);
  for (const auto& member : members_) {
    member->id = claims_ ? random_.next() | 1 : 0;
    member->known.clear();
  }
  somebody_left_ = false;
  progress_.clear();
  after(kMemberStep, [this] { step(*members_.front()); });
}

void GroupMembers::node_down() {
  life_ = nullptr;
  ++life_number_;
  for (const auto& member : members_) {
    member->asking = false;
    member->leave();
  }
}

void GroupMembers::note(const PartitionId& id, std::int64_t from, std::int64_t to) {
  auto& given = progress_[id].given;
  const auto after = given.lower_bound(from);
  const bool over_next = after != given.end() && after->first < to;
  const bool over_last = after != given.begin() && std::prev(after)->second > from;
  if (over_next || over_last) return violate(fmt::format("{} to {} of {} were given twice", from, to, id.text()));
  given[from] = to;
}

void GroupMembers::step(Member& member) {
  after(kMemberStep + Nanos(random_.below(kMemberStep.count())), [this, &member] { step(member); });
  if (!member.subscription) {
    if (!member.asking) subscribe(member);
    return;
  }
  if (claims_) member.claim(winding_down_ ? member.unclaimed.size() : random_.below(4));
  if (winding_down_) {
    if (member.records < kEndlessShare / 2 || member.bytes < kEndlessShare / 2)
      member.give(kEndlessShare, kEndlessShare);
    return member.make_room(100U << 20);
  }
  if (random_.one_in(2))
    member.give(static_cast<std::int64_t>(random_.below(30)), static_cast<std::int64_t>(random_.below(20'000)));
  member.make_room(random_.one_in(3) ? 0 : 1 + random_.below(60'000));
  if (member.stays || !may_leave_ || !random_.one_in(40)) return;
  ++left_;
  somebody_left_ = !claims_;
  if (!claims_) return member.leave();
  random_.one_in(2) ? member.leave_by_itself() : member.lose_connection();
}

void GroupMembers::subscribe(Member& member) {
  SubscribeRequest request;
  request.patterns.push_back(*TopicPattern::parse("*"));
  request.queue_group = "workers";
  request.from.at = StartAt::start;
  request.member = member.id;
  request.known = std::exchange(member.known, {});
  member.records = request.credit_records = static_cast<std::int64_t>(random_.below(20));
  member.bytes = request.credit_bytes = static_cast<std::int64_t>(random_.below(20'000));
  member.asking = true;
  const auto shard = static_cast<std::uint32_t>(random_.below(life_->shard_count()));
  life_->api(shard).subscribe(
      kSomebody, std::move(request), [this, life = life_number_, &member](Result<SubscribeResult> result) {
        if (life != life_number_) return;
        member.asking = false;
        if (!result) return violate("SUBSCRIBE failed: " + result.error().message);
        member.begin(std::move(*result));
        if (!member.stays) return;
        for (std::size_t nth = 1; nth < members_.size(); ++nth)
          after(Nanos(random_.below(4 * kMemberStep.count())), [this, nth] { step(*members_[nth]); });
      });
}

bool GroupMembers::settled(std::string& why) const {
  if (somebody_left_) return true;
  for (TopicModel* const topic : history_.live_topics()) {
    for (std::int32_t index = 0; index < topic->partitions; ++index) {
      const PartitionModel& model = history_.partition(*topic, index);
      const auto found = progress_.find(model.id);
      if (model.damaged || (found != progress_.end() && found->second.lost)) continue;
      std::int64_t at = found == progress_.end() ? -1 : found->second.first;
      if (found != progress_.end())
        for (bool moved = true; std::exchange(moved, false);)
          for (const auto* steps : {&found->second.given, &found->second.skipped})
            for (const auto& [from, to] : *steps)
              if (from <= at && to > at) {
                at = to;
                moved = true;
              }
      if (at >= model.kept_end) continue;
      why = fmt::format("the queue group has {} of {} up to {}, and {} was kept", model.id.text(), topic->name, at,
                        model.kept_end);
      return false;
    }
  }
  return true;
}

}  // namespace sluice::broker::sim
