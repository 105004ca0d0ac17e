#include "broker/service/subscriptions/queue_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/stored_values.h"
#include "broker/service/subscriptions/queue_group.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostWaitingGroups = 1000;    ///< groups without members
constexpr Nanos kGather = std::chrono::seconds(2);  ///< the wait for members that come back to a group
constexpr Nanos kLastNotesComeWithin = std::chrono::milliseconds(300);

/// The identity of a group is its name, its principal and what it reads. The same name with other topics is another group.
std::string identity_of(const SubscribeRequest& request) {
  std::vector<std::string> parts;
  for (const std::string& name : request.names) parts.push_back("n " + name);
  for (const TopicPattern& pattern : request.patterns) parts.push_back("p " + pattern.text());
  for (const SubscribeRequest::Single& single : request.partitions) {
    parts.push_back(single.topic.name.empty() ? "i " + PartitionId{single.topic.id, single.partition}.text()
                                              : fmt::format("s {} {}", single.topic.name, single.partition.value));
  }
  if (!request.caller->login.is_anonymous()) parts.push_back("u " + request.caller->login.principal());
  if (request.uncommitted) parts.emplace_back("uncommitted");
  std::ranges::sort(parts);
  std::string identity = fmt::format("{}:{}", request.queue_group.size(), request.queue_group);
  for (const std::string& part : parts) identity += '\n' + part;
  return identity;
}

/// Takes out the notes of partitions that nobody has read. The request reads these from their start.
void begin_unread(const ServiceContext& context, std::vector<QueueNote>& notes, SubscribeRequest& request) {
  const auto is_unread = [](const QueueNote& note) { return note.leader_epoch() == QueueNotes::kUnreadEpoch; };
  const Access& rights = context.auth.access_of(request.caller->login);
  std::set<PartitionId> named;
  for (const SubscribeRequest::Single& single : request.partitions)
    if (const auto route = context.route(single.topic, single.partition)) named.insert(route->id);
  for (const QueueNote& note : notes) {
    if (!is_unread(note)) continue;
    const TopicRef topic{{}, load_topic_id(note.topic_id()).value_or(TopicId())};
    const auto route = context.route(topic, PartitionIndex(note.partition()));
    if (route && !named.contains(route->id) && rights.allows({Resource::topic, Operation::read}, route->topic->name))
      request.partitions.push_back({topic, route->id.index, {StartAt::start, 0}});
  }
  std::erase_if(notes, is_unread);
}

}  // namespace

// ---- On the home shard ----

void QueueGroups::join(const MemberKey& member, const std::string& group, SubscribeRequest request) {
  if (const auto waits = waiting_.extract(group); !waits.empty()) context_.clock.cancel(waits.mapped());
  if (const auto found = groups_.find(group); found != groups_.end() && !found->second->superseded()) {
    group_of_[member] = found->second;
    return found->second->add(member, request.member, std::move(request.known));
  }
  if (subscriptions_.crowded()) forget_waiting();
  const std::string lineage = request.lineage;
  auto made = std::make_shared<Group>(*this, group, lineage);
  groups_[group] = group_of_[member] = made;
  const bool comes_back = !request.known.empty();
  made->add(member, request.member, std::exchange(request.known, {}));
  request.batch_by_batch = true;
  request.sharers = made->size();
  request.credit_records = request.credit_bytes = kMostCredit;
  // The node has forgotten the group, for example after a restart. Partitions that this member does not
  // know joined in the meantime. Other members may know more, and come back at about the same time.
  if (comes_back) request.from = {StartAt::start, 0};
  with_notes(made, lineage,
             [this, lineage, comes_back, request = std::move(request)](const auto& begun, const auto& early) mutable {
               if (!comes_back && early.empty()) return subscribe_group(begun, std::move(request), {});
               auto subscribe = [this, request = std::move(request)](const auto& waited,
                                                                     std::vector<QueueNote> notes) mutable {
                 subscribe_group(waited, std::move(request), std::move(notes));
               };
               context_.clock.call_after(
                   early.empty() ? kGather : kLastNotesComeWithin,
                   [this, lineage, weak = std::weak_ptr(begun), subscribe = std::move(subscribe)]() mutable {
                     if (const auto waited = weak.lock()) with_notes(waited, lineage, std::move(subscribe));
                   });
             });
}

void QueueGroups::with_notes(const std::shared_ptr<Group>& group, const std::string& lineage,
                             UniqueFunction<void(const std::shared_ptr<Group>&, std::vector<QueueNote>)> then) {
  if (context_.view.node_rows().size() < 2) return then(group, {});
  context_.post(context_.shard_of(kControllerGroup), [lineage, weak = std::weak_ptr(group), home = context_.id,
                                                      then = std::move(then)](ServiceContext& there) mutable {
    there.service<QueueNotes>().collect(
        lineage, [&there, home, weak, then = std::move(then)](std::vector<QueueNote> notes) mutable {
          there.post(home, [weak, notes = std::move(notes), then = std::move(then)](ServiceContext&) mutable {
            if (const auto waited = weak.lock()) then(waited, std::move(notes));
          });
        });
  });
}

void QueueGroups::subscribe_group(const std::shared_ptr<Group>& group, SubscribeRequest request,
                                  std::vector<QueueNote> notes) {
  begin_unread(context_, notes, request);
  subscriptions_.subscribe(std::move(request), [this, weak = std::weak_ptr(group),
                                                notes = std::move(notes)](Result<SubscribeResult> result) {
    const auto begun = weak.lock();
    if (!begun) return;  // all members have left
    begun->begin(std::move(result), notes);
    if (begun->failed()) end(begun->name());
  });
}

void QueueGroups::give(const MemberKey& member, const Gift& gift) {
  const auto found = group_of_.find(member);
  if (found == group_of_.end()) return;
  const std::shared_ptr<Group> group = found->second;
  group->give(member, gift);
}

void QueueGroups::claim(const MemberKey& member, const std::vector<RecordRange>& records) {
  const auto found = group_of_.find(member);
  if (found == group_of_.end()) return;
  const std::shared_ptr<Group> group = found->second;
  group->claim(member, records);
}

void QueueGroups::leave(const MemberKey& member, bool by_itself, const std::vector<RecordRange>& unclaimed) {
  const auto found = group_of_.find(member);
  if (found == group_of_.end()) return;
  const std::shared_ptr<Group> group = std::move(found->second);
  group_of_.erase(found);
  group->remove(member, by_itself, unclaimed);
  if (!group->empty()) return;
  const auto known = groups_.find(group->name());
  if (known == groups_.end() || known->second != group) return;
  if (group->expects_members() && waiting_.size() < kMostWaitingGroups && !subscriptions_.crowded())
    return wait_for_members(group);
  if (!group->expects_members()) group->end_notes();
  end(group->name());
}

void QueueGroups::wait_for_members(const std::shared_ptr<Group>& group) {
  waiting_[group->name()] = context_.clock.call_after(kRemembered, [this, name = group->name()] {
    waiting_.erase(name);
    end(name);
  });
}

void QueueGroups::forget_waiting() {
  for (const auto& [name, timer] : std::exchange(waiting_, {})) {
    context_.clock.cancel(timer);
    end(name);
  }
}

void QueueGroups::end(const std::string& group) {
  const auto ended = groups_.extract(group);  // the group is destroyed after it has left the map
}

// ---- On a member's shard ----

/// The subscription that the listener of a member holds.
class QueueGroups::Membership final : public Subscription {
 public:
  Membership(QueueGroups& all, ShardId home, MemberKey key, Gift first)
      : all_(all), home_(home), key_(key), gift_(first) {}
  ~Membership() override {
    all_.memberships_.erase(key_.number);
    all_.at_home(home_, [key = key_, by_itself = leaves_, unclaimed = std::move(unclaimed_)](QueueGroups& home) {
      home.leave(key, by_itself, unclaimed);
    });
  }

  void start(SubscriptionSink& sink) override {
    sink_ = &sink;
    gift_.begins = true;
    send();
  }
  void add_credit(std::int64_t records, std::int64_t bytes) override {
    gift_.records = std::min(gift_.records + records, kMostCredit);
    gift_.bytes = std::min(gift_.bytes + bytes, kMostCredit);
    if (!sink_) return;
    if (untaken_ > 0 && sink_->room() > 0) gift_.taken += std::exchange(untaken_, 0);
    send();
  }
  void seek(std::vector<SeekPart> parts) override {
    std::vector<SeekResult> results;
    for (const SeekPart& part : parts) {
      results.push_back({part.handle, part.generation, Offset(-1),
                         Error{Errc::unsupported, "a queue group's position is not a member's to move"}});
    }
    sink_->sought(std::move(results));
  }
  void pause(std::span<const std::uint32_t>) override {}
  void resume(std::span<const std::uint32_t>) override {}
  void room_grew() override {
    if (untaken_ == 0 || sink_->room() == 0) return;
    gift_.taken += std::exchange(untaken_, 0);
    send();
  }

  void claim(std::vector<RecordRange> records) override {
    all_.at_home(home_, [key = key_, records = std::move(records)](QueueGroups& home) { home.claim(key, records); });
  }
  void leave(std::vector<RecordRange> unclaimed, bool comes_back) override {
    leaves_ = !comes_back;
    unclaimed_ = std::move(unclaimed);
  }

  void take(std::vector<Delivery> deliveries) {
    const std::weak_ptr<int> here = alive_;
    for (Delivery& delivery : deliveries) {
      untaken_ += static_cast<std::int64_t>(delivery.bytes);
      all_.context_.stats.fetched_bytes += delivery.bytes;
      sink_->deliver(std::move(delivery));
      if (here.expired()) return;
    }
    if (untaken_ + gift_.taken >= kWindow / 2) room_grew();
  }
  void tell(UniqueFunction<void(SubscriptionSink&)> event) {
    if (sink_) event(*sink_);
  }

 private:
  void send() {
    all_.at_home(home_, [key = key_, gift = std::exchange(gift_, {})](QueueGroups& home) { home.give(key, gift); });
  }

  QueueGroups& all_;
  const ShardId home_;
  const MemberKey key_;
  SubscriptionSink* sink_ = nullptr;
  Gift gift_;                 ///< not sent to the home shard yet
  std::int64_t untaken_ = 0;  ///< bytes given to the connection, and not yet reported as taken
  bool leaves_ = false;       ///< the member unsubscribes by itself
  std::vector<RecordRange> unclaimed_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

QueueGroups::QueueGroups(ServiceContext& context, SubscriptionService& subscriptions)
    : context_(context), subscriptions_(subscriptions) {
  context.offer(*this);
}
QueueGroups::~QueueGroups() {
  for (const auto& [name, timer] : waiting_) context_.clock.cancel(timer);
}

void QueueGroups::subscribe(SubscribeRequest request, UniqueFunction<void(Result<SubscribeResult>)> done) {
  const std::string group = identity_of(request);
  request.lineage = sasl::digest(sasl::Hash::sha256, group);
  if (request.watches_groups) return subscriptions_.subscribe(std::move(request), std::move(done));
  if (auto room = subscriptions_.check_groups(request).and_then(
          [this] { return subscriptions_.may_hold(memberships_.size() + 1); });
      !room || context_.draining) {
    const Error error = room ? Error{Errc::shutting_down, "the node shuts down"} : room.error();
    return context_.defer([done = std::move(done), error]() mutable { done(fail(error)); });
  }
  // In a cluster, each leader has a group of its own. It continues until the node gains or loses one of its partitions.
  const ShardId home(static_cast<std::uint32_t>(std::hash<std::string>{}(group) % context_.shard_count));
  const MemberKey key{context_.id, next_number_++};
  auto membership = std::make_unique<Membership>(*this, home, key, Gift{request.credit_records, request.credit_bytes});
  memberships_[key.number] = membership.get();
  joining_[key.number] = {std::move(membership), std::move(done)};
  context_.post_to<QueueGroups>(home, [key, group, request = std::move(request)](QueueGroups& there) mutable {
    there.join(key, group, std::move(request));
  });
}

void QueueGroups::joined(std::uint64_t number, Result<std::vector<SubscribedPartition>> partitions) {
  const auto found = joining_.find(number);
  if (found == joining_.end()) return;
  Joining joining = std::move(found->second);
  joining_.erase(found);
  if (!partitions) {
    joining.membership.reset();
    return joining.done(fail(partitions.error()));
  }
  joining.done(SubscribeResult{std::move(joining.membership), std::move(*partitions)});
}

void QueueGroups::take(std::uint64_t number, std::vector<Delivery> deliveries) {
  const auto found = memberships_.find(number);
  if (found != memberships_.end()) found->second->take(std::move(deliveries));
}

void QueueGroups::tell(std::uint64_t number, UniqueFunction<void(SubscriptionSink&)> event) {
  const auto found = memberships_.find(number);
  if (found != memberships_.end()) found->second->tell(std::move(event));
}

void QueueGroups::at_home(ShardId home, UniqueFunction<void(QueueGroups&)> work) {
  context_.post_to<QueueGroups>(home, std::move(work));
}

void QueueGroups::at_member(const MemberKey& member, UniqueFunction<void(QueueGroups&)> work) {
  context_.post_to<QueueGroups>(member.shard, std::move(work));
}

}  // namespace sluice::broker
