#include "broker/native/subscriptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "broker/native/handlers.h"
#include "broker/native/session.h"
#include "protocol/base/check.h"
#include "protocol/native/subscribe.pb.h"

namespace sluice::broker {
namespace {

using native::FrameKind;
using native::Position;

constexpr std::uint32_t kUsualDeliverBytes = 1U << 20;
constexpr std::uint32_t kMostDeliverBytes = 16U << 20;
/// The most that a DELIVER holds besides its batches.
constexpr std::size_t kDeliverOverhead = 256;
constexpr std::size_t kMostGroupBytes = 255;

std::int64_t credit_of(std::uint64_t told) {
  return static_cast<std::int64_t>(std::min(told, std::uint64_t{kMostCredit}));
}

Result<StartPosition> start_of(const native::pb::Position& told, bool may_be_offset) {
  if (told.at() == native::pb::Position::AT_UNSPECIFIED) return StartPosition{};
  const Result<Position> position = native::to_position(told);
  if (!position) return fail(position.error());
  switch (position->at) {
    case Position::At::start: return StartPosition{StartAt::start, 0};
    case Position::At::end: return StartPosition{StartAt::end, 0};
    case Position::At::time: return StartPosition{StartAt::time, position->value};
    case Position::At::offset:
      if (may_be_offset)
        return StartPosition{StartAt::offset, position->value,
                             LeaderEpoch(told.has_read_in_epoch() ? told.read_in_epoch() : -1)};
      return fail(Errc::invalid_argument, "SUBSCRIBE: an offset is of one partition: name it in `partitions`");
    case Position::At::max_time: break;
  }
  return fail(Errc::invalid_argument, "AT_MAX_TIME is looked up by OFFSETS, and read from as AT_OFFSET");
}

Result<OffsetRange> range_of(const char* frame, std::int64_t from, std::int64_t to) {
  if (from >= 0 && from < to) return OffsetRange{Offset(from), Offset(to)};
  return fail(Errc::invalid_argument, fmt::format("{}: there are no records from offset {} to {}", frame, from, to));
}

using ClaimParts = proto::Repeated<native::pb::Claim::Part>;
Result<std::vector<RecordRange>> read_records(const char* frame, const ClaimParts& parts) {
  std::vector<RecordRange> records;
  records.reserve(static_cast<std::size_t>(parts.size()));
  for (const native::pb::Claim::Part& part : parts) {
    const auto range = range_of(frame, part.from(), part.to());
    if (!range) return fail(range.error());
    records.push_back({part.handle(), *range});
  }
  return records;
}

Result<std::vector<GroupPosition>> read_known(const native::pb::Subscribe& asked) {
  std::vector<GroupPosition> known;
  for (const native::pb::GroupPosition& told : asked.known()) {
    const auto topic = topic_ref({}, told.topic_id());
    if (!topic) return fail(topic.error());
    const auto partition = native::to_partition(told.partition());
    if (!partition) return fail(partition.error());
    if (told.offset() < 0)
      return fail(Errc::invalid_argument, fmt::format("SUBSCRIBE: a group can't be at offset {}", told.offset()));
    GroupPosition& position = known.emplace_back(GroupPosition{{topic->id, *partition}, Offset(told.offset()), {}});
    if (told.has_read_in_epoch()) position.read_in = LeaderEpoch(told.read_in_epoch());
    for (const native::pb::OffsetRange& one : told.unclaimed()) {
      const auto range = range_of("SUBSCRIBE", one.from(), one.to());
      if (!range) return fail(range.error());
      position.unclaimed.push_back(*range);
    }
  }
  return known;
}

Result<SubscribeRequest> read_request(const native::pb::Subscribe& asked, std::size_t most_patterns) {
  SubscribeRequest request;
  if (asked.names().empty() && asked.patterns().empty() && asked.partitions().empty())
    return fail(Errc::invalid_argument, "SUBSCRIBE: it names no topic, no pattern and no partition");
  if (asked.queue_group().size() > kMostGroupBytes)
    return fail(Errc::invalid_argument, fmt::format("SUBSCRIBE: queue_group has at most {} bytes", kMostGroupBytes));
  request.queue_group = asked.queue_group();
  request.watches_groups = asked.watches_groups();
  request.watches_starts = asked.watches_starts() && request.queue_group.empty();
  request.uncommitted = asked.uncommitted();
  for (const std::uint32_t group : asked.raft_groups()) request.raft_groups.emplace_back(group);
  if (static_cast<std::size_t>(asked.patterns_size()) > most_patterns) {
    return fail(Errc::limit_reached, fmt::format("SUBSCRIBE: it has {} patterns, and {} are allowed, a fixed limit",
                                                 asked.patterns_size(), most_patterns));
  }
  std::unordered_set<std::string_view> named;
  for (const std::string& name : asked.names()) {
    if (!named.insert(name).second) continue;
    if (auto topic = native::to_topic(name, {}); !topic) return fail(topic.error());
    request.names.push_back(name);
  }
  for (const std::string& text : asked.patterns()) {
    auto pattern = TopicPattern::parse(text);
    if (!pattern) return fail(pattern.error());
    request.patterns.push_back(std::move(*pattern));
  }
  for (const native::pb::PartitionStart& part : asked.partitions()) {
    auto topic = topic_ref(part.topic(), part.topic_id());
    if (!topic) return fail(topic.error());
    const auto partition = native::to_partition(part.partition());
    if (!partition) return fail(partition.error());
    const auto from = start_of(part.from(), true);
    if (!from) return fail(from.error());
    request.partitions.push_back({std::move(*topic), *partition, *from});
  }
  if (!request.queue_group.empty() && asked.member() != 0) {
    auto known = read_known(asked);
    if (!known) return fail(known.error());
    request.member = asked.member();
    request.known = std::move(*known);
  }
  const auto from = start_of(asked.from(), false);
  if (!from) return fail(from.error());
  request.from = *from;
  request.credit_records = credit_of(asked.credit_records());
  request.credit_bytes = credit_of(asked.credit_bytes());
  request.max_deliver_bytes =
      asked.max_deliver_bytes() == 0 ? kUsualDeliverBytes : std::min(asked.max_deliver_bytes(), kMostDeliverBytes);
  return request;
}

void fill_partition(const SubscribedPartition& partition, native::pb::Subscribed::Partition& to) {
  to.set_handle(partition.handle);
  to.set_topic(partition.topic);
  to.set_topic_id(std::string(native::topic_id_bytes(partition.topic_id)));
  to.set_partition(partition.partition.value);
  to.set_offset(partition.offset.value);
  to.set_leader_epoch(partition.leader_epoch.value);
  to.set_high_watermark(partition.high_watermark.value);
  to.set_storage(partition.memory ? native::pb::STORAGE_MEMORY : native::pb::STORAGE_LOG);
}

/// The first topic of a refused SUBSCRIBE that the caller may not read. A client that returns continues without it.
std::string unreadable_topic(const NativeCall& call) {
  constexpr Right kRead{Resource::topic, Operation::read};
  native::pb::Subscribe asked;
  if (!native::parse_header(call.frame(), asked)) return {};
  for (const std::string& name : asked.names())
    if (!call.allows(kRead, name)) return name;
  for (const auto& single : asked.partitions())
    if (!single.topic().empty() && !call.allows(kRead, single.topic())) return single.topic();
  return {};
}

}  // namespace

/// One subscription. It is the sink of its Subscription, which is nullptr until the node has answered SUBSCRIBE.
class NativeSubscriptions::Entry final : public SubscriptionSink {
 public:
  Entry(NativeSession& session, std::uint32_t id) : session_(session), id_(id) {}

  void begin(std::unique_ptr<Subscription> subscription, std::size_t partitions) {
    told_ += partitions;
    subscription_ = std::move(subscription);
    if (early_records_ > 0 || early_bytes_ > 0) subscription_->add_credit(early_records_, early_bytes_);
    subscription_->start(*this);
  }
  Subscription* subscription() { return subscription_.get(); }
  bool claims = false;  ///< a member of a queue group that sends CLAIMs
  void end() {
    subscription_.reset();
    for (const std::size_t bytes : std::exchange(seeks_, {})) session_.question_over(native::FrameKind::seek, bytes);
  }
  /// Credit may come before the subscription begins.
  void add_credit(std::int64_t records, std::int64_t bytes) {
    if (subscription_) return subscription_->add_credit(records, bytes);
    early_records_ = std::min(early_records_ + records, kMostCredit);
    early_bytes_ = std::min(early_bytes_ + bytes, kMostCredit);
  }
  /// A SEEK is under way until SOUGHT, like a question.
  void seek(std::vector<SeekPart> parts, std::size_t frame_bytes) {
    session_.question_began(native::FrameKind::seek, frame_bytes);
    seeks_.push_back(frame_bytes);
    subscription_->seek(std::move(parts));
  }
  /// The number of partitions that the client ever had a handle of.
  std::size_t told() const { return told_; }
  bool take_blocked() { return std::exchange(blocked_, false); }

  // SubscriptionSink
  std::size_t room() override {
    const std::size_t room = session_.record_room();
    if (room == 0) blocked_ = true;
    return room;
  }
  void deliver(Delivery delivery) override {
    native::pb::Deliver& message = session_.context().deliver;
    message.Clear();
    native::pb::Deliver::Part& part = *message.add_parts();
    part.set_handle(delivery.handle);
    part.set_bytes(static_cast<std::uint32_t>(delivery.bytes));
    part.set_base_offset(delivery.base_offset.value);
    part.set_generation(delivery.generation);
    part.set_high_watermark(delivery.high_watermark.value);
    part.set_leader_epoch(delivery.leader_epoch.value);
    part.set_purged_below(delivery.purged_below.value);
    session_.count_records(delivery.bytes);
    session_.send(FrameKind::deliver, id_, message, delivery.batches);
    session_.output_changed();
  }
  void joined(SubscribedPartition partition) override {
    ++told_;
    native::pb::SubscriptionEvent event;
    fill_partition(partition, *event.add_joined());
    tell(event);
  }
  void gone(std::uint32_t handle, const Error& why) override {
    native::pb::SubscriptionEvent event;
    auto& gone = *event.add_gone();
    gone.set_handle(handle);
    native::fill_error(*gone.mutable_why(), why);
    tell(event);
  }
  void found_groups(std::span<const RaftGroupId> groups) override {
    native::pb::SubscriptionEvent event;
    for (const RaftGroupId group : groups) event.add_raft_groups(group.value);
    tell(event);
  }
  void start_moved(std::uint32_t handle, Offset start, Offset high_watermark) override {
    native::pb::SubscriptionEvent event;
    auto& moved = *event.add_starts();
    moved.set_handle(handle);
    moved.set_offset(start.value);
    moved.set_high_watermark(high_watermark.value);
    tell(event);
  }
  void reset(std::uint32_t handle, Offset from, Offset to, const std::optional<Error>& why) override {
    native::pb::SubscriptionEvent event;
    auto& reset = *event.add_reset();
    reset.set_handle(handle);
    reset.set_from(from.value);
    reset.set_to(to.value);
    if (why) native::fill_error(*reset.mutable_why(), *why);
    tell(event);
  }
  void sought(std::vector<SeekResult> results) override {
    native::pb::Sought message;
    for (const SeekResult& result : results) {
      auto& part = *message.add_parts();
      part.set_handle(result.handle);
      part.set_generation(result.generation);
      if (result.error) {
        native::fill_error(*part.mutable_error(), *result.error);
      } else {
        part.set_offset(result.offset.value);
      }
    }
    session_.send(FrameKind::sought, id_, message);
    CHECK(!seeks_.empty(), "each SEEK is answered once");
    const std::size_t bytes = seeks_.front();
    seeks_.pop_front();
    session_.question_over(native::FrameKind::seek, bytes);
  }

 private:
  void tell(const native::pb::SubscriptionEvent& event) { session_.tell(FrameKind::subscription_event, id_, event); }

  NativeSession& session_;
  const std::uint32_t id_;
  std::unique_ptr<Subscription> subscription_;
  std::size_t told_ = 0;
  bool blocked_ = false;
  std::int64_t early_records_ = 0, early_bytes_ = 0;
  std::deque<std::size_t> seeks_;  ///< the frame sizes of SEEKs without an answer
};

NativeSubscriptions::NativeSubscriptions(NativeSession& session) : session_(session) {}
NativeSubscriptions::~NativeSubscriptions() = default;

NativeSubscriptions::Entry* NativeSubscriptions::find(std::uint32_t id) {
  const auto found = entries_.find(id);
  return found == entries_.end() || !found->second->subscription() ? nullptr : found->second.get();
}

void NativeSubscriptions::subscribe(NativeCallPtr call) {
  const std::uint32_t id = call->frame().id;
  const auto asked = call->parse<native::pb::Subscribe>();
  if (!asked) return;
  if (entries_.contains(id)) {
    call->finish();
    return session_.give_up(id, native::ErrorCode::protocol_violation,
                            fmt::format("SUBSCRIBE: {} is the id of another subscription", id));
  }
  if (entries_.size() >= session_.context().settings.max_subscriptions) {
    return call->fail(
        Errc::limit_reached,
        fmt::format(
            "a connection has at most {} subscriptions, a fixed limit: name several topics in one, or connect again",
            session_.context().settings.max_subscriptions));
  }
  auto request = read_request(*asked, session_.context().settings.max_patterns);
  if (!request) return call->fail(request.error());
  if (!request->queue_group.empty() && session_.max_frame_bytes() < native::kDefaultMaxFrameBytes) {
    return call->fail(Errc::invalid_argument,
                      fmt::format("a member of a queue group takes frames of {} bytes", native::kDefaultMaxFrameBytes));
  }
  request->most_batch_bytes = session_.max_frame_bytes() - kDeliverOverhead;
  request->max_deliver_bytes = std::min(request->max_deliver_bytes, request->most_batch_bytes);
  const auto entry = std::make_shared<Entry>(session_, id);
  entry->claims = request->member != 0;
  entries_.emplace(id, entry);
  const bool waits =
      std::ranges::any_of(request->names, [&](const std::string& name) { return call->may_lack(name); }) ||
      std::ranges::any_of(request->partitions,
                          [&](const auto& part) { return call->may_lack(part.topic, part.partition); });
  auto open = [this, entry, request = std::move(*request)](NativeCallPtr due) mutable {
    if (!due->connection()) return;
    BrokerApi& broker = due->broker();
    const CallerPtr caller = due->caller();
    broker.subscribe(caller, std::move(request),
                     [this, due = std::move(due), entry](Result<SubscribeResult> result) mutable {
                       if (const auto alive = due->connection()) subscribed(std::move(due), entry, std::move(result));
                     });
  };
  if (waits) return NativeCall::catch_up(std::move(call), std::move(open));
  open(std::move(call));
}

void NativeSubscriptions::subscribed(NativeCallPtr call, const std::shared_ptr<Entry>& entry,
                                     Result<SubscribeResult> result) {
  const std::uint32_t id = call->frame().id;
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second != entry) return call->finish();  // UNSUBSCRIBE came first
  if (!result) {
    entries_.erase(found);
    return call->fail(result.error(), result.error().code == Errc::topic_unauthorized ? unreadable_topic(*call) : "");
  }
  native::pb::Subscribed message;
  for (const SubscribedPartition& partition : result->partitions) fill_partition(partition, *message.add_partitions());
  message.set_claims(entry->claims);
  if (native::kCountedPrefixBytes + message.ByteSizeLong() > session_.max_frame_bytes()) {
    entries_.erase(found);
    return call->fail(Errc::too_large, "SUBSCRIBED would be larger than what you take: subscribe to less at once");
  }
  constexpr std::size_t kSmall = 64U << 10;
  if (message.ByteSizeLong() > kSmall && !session_.takes_answer()) {
    entries_.erase(found);
    return call->fail(Errc::busy, "what you and others have not taken fills the node's memory");
  }
  call->reply(FrameKind::subscribed, message);
  if (entries_.contains(id)) entry->begin(std::move(result->subscription), result->partitions.size());
}

Result<void> NativeSubscriptions::unsubscribe(const native::Frame& frame) {
  native::pb::Unsubscribe message;
  if (auto parsed = native::parse_header(frame, message); !parsed) return parsed;
  auto unclaimed = read_records("UNSUBSCRIBE", message.unclaimed());
  if (!unclaimed) return fail(unclaimed.error());
  const auto found = entries_.find(frame.id);
  if (found != entries_.end()) {
    const std::shared_ptr<Entry> entry = std::move(found->second);  // it may be sending an event at this moment
    entries_.erase(found);
    if (Subscription* const subscription = entry->subscription())
      subscription->leave(std::move(*unclaimed), message.comes_back());
    entry->end();
  }
  session_.send(FrameKind::unsubscribed, frame.id, native::pb::Unsubscribed());
  return {};
}

/// The claim goes to the group before CLAIMED is sent. It arrives there before any end of this connection.
Result<void> NativeSubscriptions::claim(const native::Frame& frame) {
  native::pb::Claim message;
  if (auto parsed = native::parse_header(frame, message); !parsed) return parsed;
  auto records = read_records("CLAIM", message.parts());
  if (!records) return fail(records.error());
  Entry* const entry = find(frame.id);
  if (entry == nullptr) return {};
  if (!entry->claims) return fail(Errc::invalid_argument, "CLAIM: SUBSCRIBE had no `member` number");
  entry->subscription()->claim(std::move(*records));
  session_.send(FrameKind::claimed, frame.id, native::pb::Claimed());
  return {};
}

Result<void> NativeSubscriptions::credit(const native::Frame& frame) {
  native::pb::Credit& credit = session_.context().credit;
  if (auto parsed = native::parse_header(frame, credit); !parsed) return parsed;
  if (const auto found = entries_.find(frame.id); found != entries_.end())
    found->second->add_credit(credit_of(credit.records()), credit_of(credit.bytes()));
  return {};
}

Result<void> NativeSubscriptions::seek(const native::Frame& frame) {
  native::pb::Seek message;
  if (auto parsed = native::parse_header(frame, message); !parsed) return parsed;
  Entry* const entry = find(frame.id);
  if (entry == nullptr) return {};
  constexpr std::size_t kWrongOnes = 64;  // each of these gets its own error
  if (const auto count = static_cast<std::size_t>(message.parts_size()); count > entry->told() + kWrongOnes)
    return fail(Errc::invalid_argument,
                fmt::format("SEEK: it has {} parts, and there were {} partitions", count, entry->told()));
  std::vector<SeekPart> parts;
  std::unordered_set<std::uint32_t> named;
  for (const native::pb::Seek::Part& part : message.parts()) {
    if (!named.insert(part.handle()).second)
      return fail(Errc::invalid_argument, fmt::format("SEEK: handle {} is named twice", part.handle()));
    const auto to = start_of(part.to(), true);
    parts.push_back({part.handle(), to.value_or(StartPosition{}), part.generation(), {}});
    if (!to) parts.back().refused = to.error();
  }
  entry->seek(std::move(parts), frame.bytes.size());
  return {};
}

Result<void> NativeSubscriptions::pause(const native::Frame& frame) {
  native::pb::Pause message;
  if (auto parsed = native::parse_header(frame, message); !parsed) return parsed;
  const std::vector<std::uint32_t> handles(message.handles().begin(), message.handles().end());
  if (Entry* const entry = find(frame.id)) entry->subscription()->pause(handles);
  return {};
}

Result<void> NativeSubscriptions::resume(const native::Frame& frame) {
  native::pb::Resume message;
  if (auto parsed = native::parse_header(frame, message); !parsed) return parsed;
  const std::vector<std::uint32_t> handles(message.handles().begin(), message.handles().end());
  if (Entry* const entry = find(frame.id)) entry->subscription()->resume(handles);
  return {};
}

void NativeSubscriptions::room_grew() {
  std::vector<std::shared_ptr<Entry>> blocked;
  for (const auto& [id, entry] : entries_)
    if (entry->take_blocked()) blocked.push_back(entry);
  for (const auto& entry : blocked)
    if (Subscription* const subscription = entry->subscription()) subscription->room_grew();
}

void NativeSubscriptions::end() {
  auto entries = std::exchange(entries_, {});
  for (const auto& [id, entry] : entries) entry->end();
}

}  // namespace sluice::broker
