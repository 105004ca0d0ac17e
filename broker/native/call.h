// One question of a native client under way, as a handler sees it. The handler owns it and moves it
// into the callback of its BrokerApi call. It ends the question with reply(), fail() or finish().
// Invariants: the frame lives as long as the call, so views into it are valid. If the connection is
// gone by then, the answer is dropped. Thread safety: the shard's thread. Owner: broker/native.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "broker/api/access_api.h"
#include "broker/api/broker_api.h"
#include "broker/api/certificate_source.h"
#include "broker/api/node_status.h"
#include "broker/connection/connection_memory.h"
#include "broker/connection/short_list.h"
#include "broker/native/settings.h"
#include "broker/native/stats.h"
#include "protocol/base/proto_message.h"
#include "protocol/native/error_codes.h"
#include "protocol/native/publish.pb.h"
#include "protocol/native/request.pb.h"
#include "protocol/native/subscribe.pb.h"
#include "protocol/native/values.h"

namespace sluice::broker {

class InspectionApi;
class LongQuestions;

/// The data that the connections of one shard share.
struct NativeContext {
  BrokerApi& broker;
  Clock& clock;
  const NativeSettings settings;
  std::shared_ptr<ConnectionMemory> memory;
  NativeStats stats = {};
  UniqueFunction<void()> layout_watched = {};            ///< called when a client begins to watch the layout
  LongQuestions* long_questions = nullptr;               ///< answers long questions; nullptr: they are answered here
  AskStatus ask_node_status = {};                        ///< nullptr: STATUS is not offered
  ChangeCluster change_cluster = {};                     ///< nullptr: CHANGE_CLUSTER is not offered
  std::shared_ptr<CertificateSource> certificates = {};  ///< nullptr: the node has no TLS
  InspectionApi* inspection = nullptr;                   ///< nullptr: its frames are not offered
  std::size_t inspections_under_way = 0;
  // Messages of the most frequent questions. They are used again and again, each within one call of a handler.
  native::pb::Publish publish = {};
  native::pb::Published published = {};
  native::pb::Deliver deliver = {};
  native::pb::Credit credit = {};
  native::pb::Request request = {};
  native::pb::Invoke invoke = {};
  native::pb::Reply reply = {};
  native::pb::Response response = {};
};

/// The receiver of a question's answer: the connection that the question came from, or an object that sends it there.
class NativeSink {
 public:
  virtual ~NativeSink() = default;
  /// Adds a frame to the waiting output. question_over() sends it.
  virtual void send(native::FrameKind kind, std::uint32_t id, const ProtoMessage& header,
                    std::span<const SharedBytes> payload) = 0;
  /// Reports an error that nobody waits for.
  virtual void note(const Error& error, std::string_view topic) = 0;
  /// A question of `bytes` is over. Its answer, if any, was added before.
  virtual void question_over(native::FrameKind kind, std::size_t bytes) = 0;
  /// The largest frame that the client takes.
  virtual std::size_t max_frame_bytes() const = 0;
  /// The question would take long, so it is passed to another thread
  /// (long_questions.h). Called only if the call's context has `long_questions`.
  virtual void offload(CallerPtr caller, native::Frame frame, ConnectionMemory::Charge charge);
  /// Whether the client takes its output, and there is memory for one more answer of any size.
  virtual bool takes_answer() { return true; }
  /// Whether it takes no answer now, but is likely to do so soon.
  virtual bool is_congested() { return false; }
};

/// The longest header of a question that is parsed here before anybody knows whether the question is long.
inline constexpr std::size_t kShortHeaderBytes = 16U << 10;

class NativeCall {
 public:
  NativeCall(std::weak_ptr<NativeSink> sink, std::shared_ptr<NativeContext> context, CallerPtr caller,
             native::Frame frame, ConnectionMemory::Charge charge)
      : sink_(std::move(sink)),
        context_(std::move(context)),
        caller_(std::move(caller)),
        frame_(std::move(frame)),
        charge_(std::move(charge)) {}

  BrokerApi& broker() const { return context_->broker; }
  const ClusterView& cluster() const { return context_->broker.cluster(caller_); }
  const CallerPtr& caller() const { return caller_; }
  // For data that the handler takes from cluster(). See AccessApi.
  bool allows(Right right, std::string_view name) const { return broker().access().allows(*caller_, right, name); }
  Result<void> require(Right right, std::string_view name) const {
    return broker().access().require(*caller_, right, name, denials_);
  }
  Result<void> require_by_id(Operation operation, const TopicInfo& topic) const {
    return broker().access().require_by_id(*caller_, operation, topic.name, topic.id, denials_);
  }
  NativeContext& context() const { return *context_; }
  const native::Frame& frame() const { return frame_; }
  /// Keeps the connection and its parts alive. nullptr: it is gone.
  std::shared_ptr<NativeSink> connection() const { return sink_.lock(); }
  Millis timeout(std::uint32_t timeout_ms) const {
    return native::to_timeout(timeout_ms, context_->settings.usual_timeout, context_->settings.most_timeout);
  }

  /// Parses the frame's header. nullopt: the header is malformed, and the call has ended.
  template <class Message>
  std::optional<Message> parse() {
    std::optional<Message> message(std::in_place);
    if (parse(*message)) return message;
    return std::nullopt;
  }
  /// The same, into a message that is used again.
  bool parse(ProtoMessage& message) {
    const Result<void> parsed = native::parse_header(frame_, message);
    if (!parsed) fail(parsed.error());
    return parsed.has_value();
  }

  /// The same for a question that may be long. Also returns nullopt
  /// if the question was passed to the thread of long requests.
  template <class Message>
  std::optional<Message> parse_short() {
    if (frame_.header.size() > kShortHeaderBytes && offloaded()) return std::nullopt;
    return parse<Message>();
  }
  /// Passes the question on if it, or its answer, is about many things. Returns whether it did; this call is then over.
  bool offloaded(std::size_t things) { return things > kShortList && offloaded(); }
  bool offloaded();

  /// Whether this node should catch up before it denies the topic (broker/api/new_topics.h). A call does so only once.
  bool may_lack(std::string_view topic) const;
  bool may_lack(const TopicRef& topic, PartitionIndex partition) const;
  /// The same before it lists topics.
  bool may_lack_any() const;
  /// Catches up, and then passes the call on, also if that has failed.
  static void catch_up(std::unique_ptr<NativeCall> call, UniqueFunction<void(std::unique_ptr<NativeCall>)> then);

  void reply(native::FrameKind kind, const ProtoMessage& header, std::span<const SharedBytes> payload = {});
  /// Sends an ERROR, or a NOTICE if nobody waits for an answer.
  void fail(const Error& error, std::string_view topic = {});
  void fail(Errc code, std::string message) { fail(Error{code, std::move(message)}); }
  /// The frame is not needed any more. Frees its memory for others.
  void let_go_of_frame();
  /// Ends a question that has no answer.
  void finish();
  /// Reports an error of a question that has no answer.
  void note(const Error& error, std::string_view topic);

  /// Fills in and counts an error that is part of an answer.
  void fill(native::pb::Error& into, const Error& error) const;

 private:
  std::weak_ptr<NativeSink> sink_;
  std::shared_ptr<NativeContext> context_;
  CallerPtr caller_;
  native::Frame frame_;
  std::size_t size_bytes_ = frame_.bytes.size();
  ConnectionMemory::Charge charge_;  ///< until the frame is gone
  mutable std::size_t denials_ = 0;
  bool has_caught_up_ = false;
};

using NativeCallPtr = std::unique_ptr<NativeCall>;

}  // namespace sluice::broker
