#include "broker/peer/link.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/peer/wire.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

/// Further messages are lost, as they would be with the connection.
constexpr std::size_t kMostUrgentMessages = 4096;
constexpr std::size_t kMostAttachedBytes = 1U << 20;
/// A node that returns shakes hands with all others at once. If they gave up early, it would get the same work for ever.
constexpr int kSilencesUntilHello = 5;
/// ClusterTime counts a clock for two seconds.
constexpr Millis kShareTimeEvery{900};
constexpr std::int64_t kLatestTimeMs = std::int64_t{1} << 46;  ///< sums of earlier times can't overflow

}  // namespace

Link::Link(std::unique_ptr<Stream> stream, PeerShard to, const LinkOptions& options, const LinkSeams& seams,
           Admit admit)
    : options_(options),
      clock_(seams.clock),
      host_(seams.host),
      service_(seams.service),
      lines_(seams.lines),
      admit_(std::move(admit)),
      to_(to),
      made_(clock_.steady()),
      hello_due_(to.node != NodeId()),
      channel_(std::move(stream), clock_, *this) {
  received_->link = this;
  if (hello_due_) channel_.want_to_write();
}

Link::~Link() { received_->link = nullptr; }

void Link::close(const Error& why) {
  if (std::exchange(closed_, true)) return;
  channel_.close();
  const bool is_fault = why.code != Errc::io_error && why.code != Errc::timed_out;
  if (is_fault && lines_->take(clock_.steady()))
    log_warn("the connection of peer {} is closed: {}", channel_.peer(), why.message);
  else if (greeted_ && !is_fault)
    log_info("the connection to node {} has ended: {}", to_.node.value, why.message);
  questions_.fail_until(SteadyTime::max(), {Errc::io_error, "the connection to the node has ended"});
}

void Link::dismiss() {
  greeted_ = false;
  dismisses_ = hello_due_ = true;
  channel_.want_to_write();
}

void Link::beat(Millis silence) {
  const SteadyTime now = clock_.steady();
  const int silences = greeted_ || through_ != NodeId() ? 1 : kSilencesUntilHello;
  const Millis patience = has_newcomer_ ? options_.answer_within : silences * silence;
  if (greeted_ ? channel_.is_silent_for(patience) : now - made_ > patience)
    return close({Errc::timed_out, fmt::format("it was silent for {} ms", silence.count())});
  if (!open()) return;
  if (questions_.waits()) questions_.fail_until(now, {Errc::timed_out, "the node has not answered"});
  const bool retries = std::exchange(lacks_memory_, false);
  if (retries || beat_due_ || sends_heartbeats_ || ++quiet_beats_ >= kSlowBeat || !heartbeats().empty()) send_beat();
}

void Link::set_own_window(std::uint64_t bytes) { beat_due_ |= std::exchange(own_window_bytes_, bytes) != bytes; }

void Link::set_own_reach(const Reach& nodes) {
  if (own_reach_ == nodes) return;
  own_reach_ = nodes;
  reach_due_ = beat_due_ = true;
}

bool Link::reaches(NodeId node) const { return open() && std::ranges::binary_search(reach_, node); }

void Link::send_beat() {
  beat_due_ = true;
  if (open()) channel_.want_to_write();
}

void Link::announce() {
  node_due_ = carries_reports();
  if (node_due_ && open()) channel_.want_to_write();
}

// ---- Sending ----

void Link::send(RaftGroupId group, RaftMessage message) {
  if (!open()) return;
  if (message.kind == RaftMessage::Kind::append)
    entries_.add(group, message);
  else if (urgent_.size() < kMostUrgentMessages)
    urgent_.push_back({group, std::move(message)});
  channel_.want_to_write();
}

void Link::writable(native::FrameWriter& urgent) {
  if (std::exchange(hello_due_, false)) write_hello(urgent);
  if (const auto answer = std::exchange(for_newcomer_, std::nullopt))
    urgent.add(peer::kJoin, 0, peer::pb::Join(), std::span(&*answer, 1));
  if (!greeted_) return;
  if (std::exchange(beat_due_, false)) write_beat(urgent);
  attach_next();
  if (!urgent_.empty() || release_is_due()) {
    peer::pb::Raft messages;
    std::vector<SharedBytes> none;
    for (const GroupMessage& each : std::exchange(urgent_, {})) encode_message(each, messages, none);
    messages.set_released_bytes(received_->told = received_->released);
    urgent.add(peer::kRaft, 0, messages);
  }
  if (std::exchange(node_due_, false) && service_ != nullptr)
    urgent.add(peer::kNode, 0, encode_report(service_->report()));
  questions_.write_urgent(urgent);
}

std::vector<GroupMessage> Link::heartbeats() {
  std::vector<GroupMessage> beats = host_.beats_for(to_.node);
  std::erase_if(beats, [this](const GroupMessage& each) { return each.group.value % shards_ != to_.shard.value; });
  return beats;
}

void Link::write_beat(native::FrameWriter& urgent) {
  peer::pb::Beat beat;
  for (const GroupMessage& each : heartbeats()) encode_beat(each, beat);
  sends_heartbeats_ = !beat.groups().empty();
  quiet_beats_ = 0;
  beat.set_released_bytes(received_->told = received_->released);
  beat.set_window_bytes(own_window_bytes_);
  const ToldTime time = service_ != nullptr ? service_->time() : ToldTime();
  beat.set_wall_ms(time.own.count());
  beat.set_agreed_ms(time.agreed.count());
  beat.set_same_reach(!std::exchange(reach_due_, false) && whole_node_);
  if (!beat.same_reach() && own_reach_)
    for (const NodeId node : *own_reach_) beat.add_reaches(node.value);
  urgent.add(peer::kBeat, 0, beat);
}

void Link::write_hello(native::FrameWriter& urgent) {
  peer::pb::Hello hello;
  hello.set_least_version(peer::kVersion);
  hello.set_most_version(peer::kVersion);
  hello.set_cluster_id(options_.cluster_id);
  hello.set_node(options_.self.value);
  hello.set_life(options_.life);
  hello.set_to_node(to_.node.value);
  hello.set_shard(options_.shard.value);
  hello.set_shards(options_.shards);
  hello.set_to_shard(to_.shard.value);
  hello.set_window_bytes(options_.window_bytes);
  hello.set_dismisses(dismisses_);
  hello.set_cloned(refuses_clone_);
  hello.set_guesses(guessed_);
  hello.set_through(through_.value);
  hello.set_whole_node(true);
  urgent.add(peer::kHello, 0, hello);
}

void Link::attach_next() {
  while (!attaching_ && !lacks_memory_ && channel_.wants_long() && sent_bytes_ - released_bytes_ < window_bytes_) {
    auto next = entries_.next();
    if (!next) return;
    next->message.from = options_.self;
    next->message.to = to_.node;
    attaching_ = true;
    const std::uint64_t room = window_bytes_ - (sent_bytes_ - released_bytes_);
    host_.attach(next->group, next->message, std::min<std::uint64_t>(room, kMostAttachedBytes),
                 [received = received_, asked = *next](Result<RaftMessage> append) {
                   if (received->link != nullptr) received->link->attached(asked, std::move(append));
                 });
  }
}

void Link::attached(const GroupMessage& asked, Result<RaftMessage> append) {
  attaching_ = false;
  channel_.want_to_write();
  lacks_memory_ = !append && append.error().code == Errc::busy;
  if (!append && !lacks_memory_) entries_.drop(asked.group, asked.message);
  if (!append || !entries_.sent(asked.group, *append)) return;
  peer::pb::Raft header;
  std::vector<SharedBytes> payload;
  encode_message({asked.group, std::move(*append)}, header, payload);
  for (const SharedBytes& part : payload) sent_bytes_ += part.size();
  channel_.send_long(native::encode_frame(peer::kRaft, 0, header, payload));
}

// ---- Receiving ----

Result<void> Link::received(const native::Frame& frame) {
  if (dismisses_ || refuses_clone_ || has_newcomer_) return {};
  if (!greeted_) return frame.kind == peer::kJoin ? take_join(frame) : take_hello(frame);
  if (frame.kind == peer::kBeat) return take_beat(frame);
  if (frame.kind == peer::kRaft) return take_messages(frame);
  if (frame.kind == peer::kAsk) return questions_.take_question(frame);
  if (frame.kind == peer::kAnswer) return questions_.take_answer(frame);
  if (peer::pb::Hello hello; frame.kind == peer::kHello && native::parse_header(frame, hello) && hello.dismisses())
    return take_hello(frame);
  if (frame.kind == peer::kNode) return take_node(frame);
  return {};
}

Result<void> Link::take_hello(const native::Frame& frame) {
  peer::pb::Hello hello;
  if (frame.kind != peer::kHello || !native::parse_header(frame, hello) || hello.node() <= 0 ||
      hello.window_bytes() == 0 || hello.shard() >= hello.shards() || hello.shards() > kMostShards)
    return fail(Errc::malformed, "its first frame is no HELLO of a node. This port is only for the nodes of a cluster");
  if (hello.least_version() > peer::kVersion || hello.most_version() < peer::kVersion)
    return fail(Errc::unsupported,
                fmt::format("it speaks versions {} to {}, and this node speaks {}. Upgrade the older node",
                            hello.least_version(), hello.most_version(), peer::kVersion));
  if (hello.cluster_id() != options_.cluster_id)
    return fail(Errc::config, "it belongs to another cluster. Check the addresses of the nodes");
  if (hello.through() == options_.self.value && pass_on_) {
    closed_ = true;
    pass_on_(hello, channel_.release());
    return {};
  }
  const PeerShard there{NodeId(hello.node()), ShardId(hello.shard())};
  if (hello.guesses() && hello.to_node() != options_.self.value)
    return fail(Errc::io_error, "it looks for another node");
  if (hello.to_node() != options_.self.value || hello.to_shard() != options_.shard.value ||
      (to_.node != NodeId() && there != to_))
    return fail(Errc::config, fmt::format("node {} is there and expects node {} here. Check the addresses of the nodes",
                                          hello.node(), hello.to_node()));
  if (hello.dismisses()) {
    if (service_ != nullptr) service_->dismissed(there.node);
    return fail(Errc::io_error, "this node was removed");
  }
  if (hello.cloned()) {
    if (service_ != nullptr) service_->refused_as_clone(there.node);
    return fail(Errc::io_error, "another process is connected as this node");
  }
  hello_due_ = to_.node == NodeId();
  if (hello_due_) through_ = NodeId(hello.through());
  to_ = there;
  shards_ = hello.shards();
  life_ = hello.life();
  whole_node_ = hello.whole_node();
  window_bytes_ = hello.window_bytes();
  if (auto admitted = admit_(*this); !admitted) {
    dismisses_ = hello_due_ && admitted.error().code == Errc::not_found;
    refuses_clone_ = hello_due_ && admitted.error().code == Errc::in_use;
    channel_.want_to_write();
    return dismisses_ || refuses_clone_ ? Result<void>() : admitted;
  }
  greeted_ = beat_due_ = true;
  node_due_ = carries_reports();
  channel_.greeted();
  channel_.want_to_write();
  return {};
}

Result<void> Link::take_join(const native::Frame& frame) {
  if (service_ == nullptr || to_.node != NodeId()) return fail(Errc::malformed, "its JOIN is out of place");
  has_newcomer_ = true;
  service_->answer_newcomer(frame.share(frame.payload), [received = received_](SharedBytes answer) {
    if (received->link == nullptr) return;
    received->link->for_newcomer_ = std::move(answer);
    received->link->channel_.want_to_write();
  });
  return {};
}

Result<void> Link::take_beat(const native::Frame& frame) {
  peer::pb::Beat beat;
  if (auto parsed = native::parse_header(frame, beat); !parsed) return parsed;
  take_release(beat.released_bytes());
  if (beat.window_bytes() > window_bytes_) channel_.want_to_write();
  if (beat.window_bytes() != 0) window_bytes_ = beat.window_bytes();
  if (!beat.same_reach()) {
    reach_.clear();
    for (const std::int32_t node : beat.reaches()) reach_.emplace_back(node);
    std::ranges::sort(reach_);
  }
  if (service_ != nullptr && std::max(beat.wall_ms(), beat.agreed_ms()) < kLatestTimeMs) {
    const ToldTime told{WallTime(beat.wall_ms()), WallTime(beat.agreed_ms())};
    service_->take_time(to_.node, told);
    if (is_first() && clock_.steady() >= shares_time_at_) {
      shares_time_at_ = clock_.steady() + kShareTimeEvery;
      service_->share_time(to_.node, told);
    }
  }
  gets_heartbeats_ = !beat.groups().empty();
  for (const auto& group : beat.groups()) deliver(decode_beat(group));
  return {};
}

Result<void> Link::take_messages(const native::Frame& frame) {
  peer::pb::Raft header;
  if (auto parsed = native::parse_header(frame, header); !parsed) return parsed;
  if (!frame.payload.empty() && received_->bytes - received_->released >= options_.window_bytes)
    return fail(Errc::malformed, "it has sent more entries than this node has said it can hold");
  auto messages = decode_messages(header, held(frame.share(frame.payload)));
  if (!messages) return fail(std::move(messages.error()));
  take_release(header.released_bytes());
  for (GroupMessage& each : *messages) deliver(std::move(each));
  return {};
}

void Link::deliver(GroupMessage item) {
  item.message.from = to_.node;
  item.message.to = options_.self;
  if (item.message.kind == RaftMessage::Kind::append_result && item.message.rejected != LogIndex())
    entries_.refused(item.group);
  host_.receive(item.group, std::move(item.message));
}

void Link::take_release(std::uint64_t bytes) {
  if (bytes <= released_bytes_) return;
  released_bytes_ = std::min(bytes, sent_bytes_);
  channel_.want_to_write();
}

/// Returns the same bytes. They count as held until their last slice is gone, which is when the journal has copied them.
SharedBytes Link::held(const SharedBytes& payload) {
  if (payload.empty()) return {};
  received_->bytes += payload.size();
  const std::shared_ptr<const void> owner(payload.data(), [payload, received = received_](const void*) {
    received->released += payload.size();
    if (received->link != nullptr && received->link->release_is_due()) received->link->channel_.want_to_write();
  });
  return {owner, payload.span(), payload.charge()};
}

/// Smaller amounts are told with the next frame that is sent anyway.
bool Link::release_is_due() const { return received_->released - received_->told > own_window_bytes_ / 4; }

Result<void> Link::take_node(const native::Frame& frame) {
  peer::pb::Node header;
  if (auto parsed = native::parse_header(frame, header); !parsed) return parsed;
  NodeReport report = decode_report(header);
  report.shard = to_.shard;
  report.shards = whole_node_ ? 0 : shards_;
  if (service_ != nullptr && carries_reports()) service_->take_report(to_.node, std::move(report));
  return {};
}

}  // namespace sluice::broker
