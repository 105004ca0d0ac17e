#include "broker/native/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/connection/login_review.h"
#include "broker/native/handlers.h"
#include "broker/native/long_questions.h"
#include "protocol/base/log.h"
#include "protocol/native/error_details.h"
#include "protocol/native/layout.pb.h"
#include "protocol/native/session.pb.h"

namespace sluice::broker {
namespace {

using native::ErrorCode;
using native::FrameKind;
using native::KindInfo;

constexpr std::size_t kMostNameBytes = 255;
constexpr std::size_t kLeastPeerFrameBytes = 64U << 10;
constexpr std::size_t kMostPingBytes = 64;
/// The largest frame before WELCOME. A client of another protocol claims more, and gets its error at once.
constexpr std::size_t kMostHelloBytes = 64U << 10;

/// A decoded question takes this many times its bytes. Batches stay in the frame, but lists of names and numbers grow.
constexpr std::size_t kNativeListsGrow = 8;

/// The kind that the frame names, known or not.
FrameKind kind_of(const SharedBytes& frame) {
  return FrameKind{frame.size() < native::kCountedPrefixBytes ? std::uint16_t{0}
                                                              : load_le<std::uint16_t>(frame.data() + 4)};
}
std::size_t cost_of(FrameMemory memory, const SharedBytes& frame) {
  const std::size_t header = frame.size() < native::kCountedPrefixBytes ? 0 : load_le<std::uint32_t>(frame.data());
  switch (memory) {
    case FrameMemory::as_sent: return frame.size();
    case FrameMemory::header_grows: return frame.size() + (kNativeListsGrow - 1) * std::min(header, frame.size());
    case FrameMemory::grows: return kNativeListsGrow * frame.size();
  }
  return 0;
}
/// The size of a partition in the largest answers.
constexpr std::size_t kPartitionInAnswer = 32;

}  // namespace

NativeSession::NativeSession(std::unique_ptr<Stream> stream, std::shared_ptr<NativeContext> context,
                             std::size_t publish_window_bytes, UniqueFunction<void(Connection&)> closed)
    : Connection("native", {std::move(stream), context->clock, context->memory, std::move(closed)},
                 native::FrameReader(std::min(kMostHelloBytes, context->settings.max_frame_bytes)),
                 context->settings.limits, context->stats),
      context_(std::move(context)),
      publish_window_bytes_(publish_window_bytes) {
  if (access().view().policy().login && !owner()) await_login();
  if (needs_reserve(access().view())) spare_reserve();
}

// ---- Frames in ----

bool NativeSession::may_start(const SharedBytes& frame) {
  const NativeSettings& settings = context_->settings;
  // The connection's own work comes first: when it ends, may_start() is called again.
  if (login_ended_ || key_wait_ == KeyWait::waits || output_bytes() >= settings.max_output_bytes) return false;
  const FrameKind kind = kind_of(frame);
  // A new connection waits for its user's debt, too. The frame does not wait while others need its memory.
  if (kind == FrameKind::publish && welcomed_ && caller_->login.budget && !memory().anybody_waits_to_send() &&
      throttle_publishing())
    return false;
  const NativeRule& rule = rule_of(kind);
  const UnderWay& under_way = kind == FrameKind::request ? requests_ : questions_;
  if (under_way.count > 0 && rule.is_question()) {
    if (under_way.count >= settings.max_requests_in_flight) return false;
    if (under_way.bytes + frame.size() > settings.most_publish_window_bytes) return false;
    if (memory().full()) return false;
  }
  if (waits_for_long_question(kind)) return false;
  if (rule.large_answer && !may_answer()) return false;
  const std::size_t more = cost_of(rule.memory, frame) - frame.size();
  return more <= ConnectionMemory::kSmallBuffer || memory().may_grow(*this, more, false);
}

void NativeSession::start_frame(SharedBytes bytes) {
  Result<native::Frame> frame = native::parse_frame(std::move(bytes), context_->settings.max_header_bytes);
  if (!frame) return give_up(0, native::to_native(frame.error().code), frame.error().message);
  context_->stats.started(frame->kind);
  if (!welcomed_) return greet(*frame);
  instances_.heard();
  const KindInfo* const info = native::find_kind(frame->kind);
  if (info && (!info->from_client() || frame->kind == FrameKind::hello)) {
    return give_up(frame->id, ErrorCode::protocol_violation,
                   fmt::format("{} is not for a client to send now", info->name));
  }
  if (frame->id == 0 && frame->kind != FrameKind::publish) {
    return give_up(0, ErrorCode::protocol_violation,
                   fmt::format("{} needs an id other than 0", native::kind_name(frame->kind)));
  }
  const bool publishes = frame->kind == FrameKind::publish;
  dispatch(std::move(*frame));
  if (publishes && caller_->login.budget) throttle_publishing();
}

void NativeSession::greet(const native::Frame& frame) {
  if (frame.kind != FrameKind::hello) {
    return give_up(frame.id, ErrorCode::protocol_violation,
                   fmt::format("HELLO comes first, not {}", native::kind_name(frame.kind)));
  }
  native::pb::Hello hello;
  if (const auto parsed = native::parse_header(frame, hello); !parsed)
    return give_up(frame.id, ErrorCode::malformed, parsed.error().message);
  if (hello.min_version() > native::kProtocolVersion || hello.max_version() < native::kProtocolVersion) {
    return give_up(frame.id, ErrorCode::unsupported_version,
                   fmt::format("versions {} to {} are asked for, and this node speaks {}", hello.min_version(),
                               hello.max_version(), native::kProtocolVersion));
  }
  if (hello.client_name().size() > kMostNameBytes || hello.client_software().size() > kMostNameBytes) {
    return give_up(frame.id, ErrorCode::invalid_argument,
                   fmt::format("client_name and client_software have at most {} bytes", kMostNameBytes));
  }
  if (hello.max_frame_bytes() != 0) {
    if (hello.max_frame_bytes() < kLeastPeerFrameBytes) {
      return give_up(frame.id, ErrorCode::invalid_argument,
                     fmt::format("max_frame_bytes is {}, and less than {} is too little", hello.max_frame_bytes(),
                                 kLeastPeerFrameBytes));
    }
    peer_max_frame_bytes_ = hello.max_frame_bytes();
  }
  if (waits_for_key(frame, hello) || !log_in(frame.id, hello)) return;
  welcomed_ = true;
  log_debug("native client '{}' ({}) connected from {}", caller_->client_id, hello.client_software(), peer());

  const NativeSettings& settings = context_->settings;
  allow_frames_of(settings.max_frame_bytes);
  const BrokerApi& broker = context_->broker;
  native::pb::Welcome welcome;
  welcome.set_version(native::kProtocolVersion);
  welcome.set_cluster_id(broker.cluster_id());
  welcome.set_node_id(broker.self().value);
  fill_nodes(broker.cluster(caller_), *welcome.mutable_nodes());
  welcome.set_in_cluster(broker.cluster(caller_).node_rows().size() > 1);
  welcome.set_cut_off(broker.cluster(caller_).is_cut_off() || broker.cluster(caller_).is_sidelined(broker.self()));
  if (!welcome.in_cluster()) awaits_cluster_ = true;
  welcome.set_max_frame_bytes(static_cast<std::uint32_t>(settings.max_frame_bytes));
  welcome.set_max_header_bytes(static_cast<std::uint32_t>(settings.max_header_bytes));
  welcome.set_max_requests_in_flight(static_cast<std::uint32_t>(settings.max_requests_in_flight));
  welcome.set_publish_window_bytes(publish_window_bytes_);
  welcome.set_server_software(settings.software);
  welcome.set_features(
      native::kFeatureFirstOffsets | native::kFeatureGroups | native::kFeatureConfig | native::kFeatureDiscovery |
      native::kFeatureAuth | native::kFeatureCluster | native::kFeatureLiveSettings | native::kFeatureLocks |
      native::kFeatureGroupChanges | native::kFeatureInspection | native::kFeatureStandings | native::kFeatureFillers |
      native::kFeatureConditions | native::kFeatureTransactions | native::kFeatureTransactionTools |
      native::kFeatureQueues | native::kFeatureIssuers | native::kFeatureProblems | native::kFeatureBalance |
      native::kFeatureGroupWatch | native::kFeatureRollouts | native::kFeaturePolicies | native::kFeatureBacklog |
      native::kFeatureMesh | native::kFeatureRetries | native::kFeatureArchive | native::kFeatureSavedJobs);
  welcome.set_time_ms(context_->broker.access().now().count());
  welcome.set_login_lifetime_ms(login_lifetime_ms());
  if (!caller_->login.is_anonymous()) welcome.set_principal(caller_->login.principal());
  welcome.set_idle_timeout_ms(
      static_cast<std::uint32_t>(std::chrono::duration_cast<Millis>(settings.limits.idle_timeout).count()));
  send(FrameKind::welcome, frame.id, welcome);
}

void NativeSession::answer_ping(const native::Frame& frame) {
  native::pb::Ping ping;
  if (const auto parsed = native::parse_header(frame, ping); !parsed)
    return give_up(frame.id, ErrorCode::malformed, parsed.error().message);
  if (frame.payload.size() > kMostPingBytes)
    return give_up(frame.id, ErrorCode::malformed, fmt::format("a PING carries at most {} bytes", kMostPingBytes));
  const SharedBytes payload = frame.share(frame.payload);
  send(FrameKind::pong, frame.id, native::pb::Pong(), std::span(&payload, 1));
}

void NativeSession::dispatch(native::Frame frame) {
  const NativeRule& rule = rule_of(frame.kind);
  if (rule.order != nullptr) {
    if (const auto taken = rule.order(*this, frame); !taken)
      give_up(frame.id, native::to_native(taken.error().code), taken.error().message);
    return;
  }
  if (rule.handler == nullptr && rule.session_handler == nullptr) {
    native::pb::Error told;
    native::fill_error(told, ErrorCode::unsupported,
                       fmt::format("{} ({}) is not offered by this node", native::kind_name(frame.kind),
                                   static_cast<std::uint16_t>(frame.kind)));
    return send(FrameKind::error, frame.id, told);
  }
  question_began(frame.kind, frame.bytes.size());
  auto charge = memory().charge(*this, cost_of(rule.memory, frame.bytes));
  const auto self = std::static_pointer_cast<NativeSession>(shared_from_this());
  auto call = std::make_unique<NativeCall>(self, context_, caller_, std::move(frame), std::move(charge));
  if (rule.handler != nullptr) return rule.handler(std::move(call));
  rule.session_handler(*this, std::move(call));
}

bool NativeSession::waits_for_long_question(FrameKind kind) const {
  if (!offloaded_) return false;
  return offloaded_ == FrameKind::publish || (kind != FrameKind::publish && rule_of(kind).may_be_long);
}

void NativeSession::offload(CallerPtr caller, native::Frame frame, ConnectionMemory::Charge charge) {
  offloaded_ = frame.kind;
  LongQuestion question{std::move(caller), std::move(frame), std::move(charge)};
  // A long PUBLISH reaches the shards by another way than the PUBLISHes before it, and might overtake them.
  if (offloaded_ == FrameKind::publish && publishes_ > 1) {
    to_pass_on_ = std::move(question);
  } else {
    pass_on(std::move(question));
  }
}

void NativeSession::pass_on(LongQuestion question) {
  const std::size_t bytes = question.frame.bytes.size();
  const FrameKind kind = question.frame.kind;
  expect_output(rule_of(kind).large_answer ? context_->broker.cluster(caller_).partition_count() * kPartitionInAnswer
                                           : question.frame.header.size());
  context_->long_questions->ask(
      std::move(question.caller), std::move(question.frame), max_frame_bytes(),
      [weak = weak_from_this(), kind, bytes, charge = std::move(question.charge)](LongQuestionOutcome outcome) mutable {
        charge = {};
        if (const auto self = std::static_pointer_cast<NativeSession>(weak.lock()))
          self->take_long_answer(kind, bytes, std::move(outcome));
      });
}

void NativeSession::take_long_answer(FrameKind kind, std::size_t bytes, LongQuestionOutcome outcome) {
  if (is_closed()) return;
  offloaded_.reset();
  expect_output(0);
  for (const auto& [code, count] : outcome.errors) context_->stats.errors[code] += count;
  for (const auto& [error, topic] : outcome.notes) note(error, topic);
  std::size_t size = 0;
  for (const SharedBytes& piece : outcome.frames) size += piece.size();
  out_.add_whole(std::move(outcome.frames));
  produced(size);
  if (kind == FrameKind::publish) throttle_publishing();
  question_over(kind, bytes);
}

std::size_t NativeSession::delivery_room() {
  const std::size_t most = context_->settings.max_delivery_bytes;
  if (output_bytes() >= most || !may_answer()) return 0;
  return most - output_bytes();
}

bool NativeSession::takes_answer() { return output_bytes() < context_->settings.max_output_bytes && may_answer(); }

void NativeSession::question_began(FrameKind kind, std::size_t bytes) {
  UnderWay& under_way = kind == FrameKind::request ? requests_ : questions_;
  ++under_way.count;
  under_way.bytes += bytes;
  publishes_ += kind == FrameKind::publish ? 1 : 0;
}

void NativeSession::question_over(FrameKind kind, std::size_t bytes) {
  UnderWay& under_way = kind == FrameKind::request ? requests_ : questions_;
  --under_way.count;
  under_way.bytes -= bytes;
  publishes_ -= kind == FrameKind::publish ? 1 : 0;
  if (to_pass_on_ && publishes_ == 1) pass_on(*std::exchange(to_pass_on_, std::nullopt));
  output_changed();
}

bool NativeSession::ends_work(const SharedBytes& frame) const { return kind_of(frame) == FrameKind::reply; }

void NativeSession::give_up(std::uint32_t id, ErrorCode code, const std::string& message,
                            const base::ErrorDetail* detail) {
  ++context_->stats.connections_failed;
  log_failure(LogLevel::warn, message);
  native::pb::Error told;
  native::fill_error(told, code, message);
  if (detail != nullptr) native::fill_detail(told, *detail);
  send(FrameKind::error, welcomed_ ? 0 : id, told);
  close_when_written();
}

// ---- Frames out ----

void NativeSession::send(FrameKind kind, std::uint32_t id, const ProtoMessage& header,
                         std::span<const SharedBytes> payload) {
  if (is_closed()) return;
  if (kind == FrameKind::error) {
    const ErrorCode code{static_cast<const native::pb::Error&>(header).code()};
    if (code == ErrorCode::unauthorized && loses_login()) return;
    ++context_->stats.errors[code];
  }
  const std::size_t before = out_.size_bytes();
  out_.add(kind, id, header, payload);
  produced(out_.size_bytes() - before);
}

void NativeSession::tell(FrameKind kind, std::uint32_t id, const ProtoMessage& header) {
  if (is_closed() || loses_login()) return;
  const auto self = shared_from_this();
  send(kind, id, header);
  output_changed();
  if (output_bytes() > 2 * context_->settings.max_output_bytes)
    hang_up("it does not take what it is told of its subscriptions");
}

std::vector<SharedBytes> NativeSession::take_output() {
  if (note_) {
    native::pb::Notice notice;
    native::fill_error(*notice.mutable_error(), note_->error);
    notice.mutable_error()->set_topic(note_->topic);
    notice.set_count(note_->count);
    note_.reset();
    send(FrameKind::notice, 0, notice);
  }
  return out_.take();
}

void NativeSession::note(const Error& error, std::string_view topic) {
  ++context_->stats.errors[native::to_native(error.code)];
  if (!note_) note_.emplace(Note{error, std::string(topic), 0});
  ++note_->count;
}

void NativeSession::draining() {
  if (!welcomed_) return;
  native::pb::GoAway message;
  const bool is_sidelined = context_->broker.cluster(caller_).is_sidelined(context_->broker.self());
  message.set_why(is_sidelined ? "the node's disk takes no writes" : "the node is shutting down");
  message.set_grace_ms(static_cast<std::uint32_t>(context_->settings.drain_grace.count()));
  send(FrameKind::go_away, 0, message);
}

void NativeSession::watch_layout(std::uint32_t id, std::uint64_t known_revision) {
  watch_ = LayoutWatch{id, known_revision};
  layout_changed(context_->broker.layout_revision());
}

void NativeSession::layout_changed(std::uint64_t revision) {
  const bool grew = awaits_cluster_ && context_->broker.cluster(caller_).node_rows().size() > 1;
  if (grew) awaits_cluster_ = false;
  if (watch_ ? std::exchange(watch_->told, revision) == revision : !grew) return;
  native::pb::LayoutChanged message;
  message.set_revision(revision);
  send(FrameKind::layout_changed, watch_ ? watch_->id : 0, message);
  output_changed();
}

void NativeSession::set_publish_window(std::size_t bytes) {
  if (std::exchange(publish_window_bytes_, bytes) == bytes || !welcomed_) return;
  native::pb::Flow flow;
  flow.set_publish_window_bytes(bytes);
  send(FrameKind::flow, 0, flow);
  output_changed();
}

}  // namespace sluice::broker
