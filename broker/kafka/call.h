// One request under way, as a handler sees it. The handler owns it and moves it into the callback of its
// BrokerApi call. It ends the request with reply(), reply_nothing() or refuse(). Invariants: the frame
// lives as long as the call, so views into it are valid until the reply is encoded. If the connection is
// gone by then, the reply is dropped. Thread safety: the shard's thread. Owner: broker/kafka.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/api/access_api.h"
#include "broker/api/broker_api.h"
#include "broker/connection/connection_memory.h"
#include "broker/connection/short_list.h"
#include "broker/kafka/fetch_budget.h"
#include "broker/kafka/fetch_sessions.h"
#include "broker/kafka/settings.h"
#include "broker/kafka/stats.h"
#include "protocol/kafka/codec.h"
#include "protocol/kafka/error_codes.h"
#include "protocol/kafka/headers.h"

namespace sluice::broker {

class KafkaCall;
class LongRequests;
struct ShareSessions;

/// The receiver of a call's outcome: the connection that the call came from.
class ReplySink {
 public:
  virtual ~ReplySink() = default;
  /// Takes the answer to request number `sequence`. An empty frame means that no answer is sent.
  virtual void complete(std::uint64_t sequence, kafka::EncodedFrame frame) = 0;
  /// The request can't be answered. Closes the connection with one warning that gives the reason.
  virtual void refuse(std::uint64_t sequence, const std::string& reason) = 0;
  /// Closes the connection, because the protocol has no other way to report this error.
  virtual void hang_up(std::uint64_t sequence, const std::string& reason) = 0;
  /// The request would take long, so it is passed to another thread with its frame
  /// (long_requests.h). Called only if the call's context has `long_requests`.
  virtual void offload(std::uint64_t sequence, CallerPtr caller, SharedBytes frame, ConnectionMemory::Charge charge,
                       ConnectionMemory::Standing standing);
  /// These two take the requests of a login, which changes the connection itself. Only a session does.
  virtual void begin_login(KafkaCall& call, std::string_view mechanism);
  virtual void continue_login(std::unique_ptr<KafkaCall> call, std::string_view message);
  /// The client has named its software.
  virtual void note_software(std::string_view /*name*/, std::string_view /*version*/) {}
  /// Returns true once if the client knows only this node, and there are others by now.
  virtual bool take_outdated_nodes() { return false; }
  /// Counts a look-up of a group's coordinator. Returns true if the client must forget that node's old address.
  virtual bool misses_coordinator(std::string_view /*group*/, NodeId /*found*/) { return false; }
  /// See UnpackBudget::take().
  virtual std::size_t take_unpacked_bytes(std::size_t /*batch_bytes*/) { return 0; }
  /// Only a session has them, so their requests are never passed on.
  virtual std::shared_ptr<ShareSessions> share_sessions() { return nullptr; }
};

/// API and version, as log lines show them.
std::string call_name(kafka::ApiKey api, std::int16_t version);

/// The data that the requests of one connection share.
struct CallContext {
  BrokerApi& broker;
  Clock& clock;
  const KafkaSettings& settings;
  std::shared_ptr<ConnectionMemory> memory;  ///< of all connections
  std::shared_ptr<FetchSessions> fetch_sessions;
  std::shared_ptr<KafkaStats> stats;
  std::uint64_t connection = 0;                     ///< its number in fetch_sessions
  LongRequests* long_requests = nullptr;            ///< answers long requests; nullptr: they are answered here
  std::shared_ptr<Cancellation> cancellation = {};  ///< of a long request that is answered for another thread's session
};

class KafkaCall {
 public:
  KafkaCall(std::weak_ptr<ReplySink> sink, std::uint64_t sequence, std::shared_ptr<const CallContext> context,
            CallerPtr caller, SharedBytes frame, const kafka::Request& request, ConnectionMemory::Charge charge,
            ConnectionMemory::Standing standing)
      : sink_(std::move(sink)),
        sequence_(sequence),
        context_(std::move(context)),
        caller_(std::move(caller)),
        frame_(std::move(frame)),
        request_(request),
        charge_(std::move(charge)),
        standing_(standing) {}

  BrokerApi& broker() const { return context_->broker; }
  const ClusterView& cluster() const { return context_->broker.cluster(caller_); }
  const CallerPtr& caller() const { return caller_; }
  /// nullptr: the connection is gone.
  std::shared_ptr<ReplySink> sink() const { return sink_.lock(); }
  // For data that the handler takes from cluster(). See AccessApi.
  bool allows(Right right, std::string_view name) const { return broker().access().allows(*caller_, right, name); }
  Result<void> require(Right right, std::string_view name) const {
    return broker().access().require(*caller_, right, name, denials_);
  }
  Result<void> require_by_id(Operation operation, const TopicInfo& topic) const {
    return broker().access().require_by_id(*caller_, operation, topic.name, topic.id, denials_);
  }
  Result<void> require_on_cluster(Operation operation) const {
    return broker().access().require_on_cluster(*caller_, operation);
  }
  /// The time for which the caller's connection is not read, because its user is beyond its limit.
  std::int32_t throttle_time_ms(Traffic traffic) const {
    return static_cast<std::int32_t>(
        std::chrono::ceil<Millis>(broker().access().throttle(*caller_, traffic, now())).count());
  }
  const KafkaSettings& settings() const { return context_->settings; }
  /// The budget of a fetch, which bounds what it may bring back, however much the client asks for.
  std::unique_ptr<FetchBudget> fetch_budget() const {
    return std::make_unique<FetchBudget>(context_->memory, context_->clock, charge_.bytes(), standing_,
                                         context_->cancellation);
  }
  const std::shared_ptr<FetchSessions>& fetch_sessions() const { return context_->fetch_sessions; }
  std::uint64_t connection() const { return context_->connection; }
  std::string_view client_id() const { return request_.header.client_id.value_or(std::string_view()); }
  KafkaStats& stats() { return *context_->stats; }
  Clock& clock() const { return context_->clock; }
  SteadyTime now() const { return context_->clock.steady(); }
  const SharedBytes& frame() const { return frame_; }
  kafka::ApiKey api() const { return request_.header.api_key; }
  std::int16_t version() const { return request_.header.api_version; }
  std::size_t take_unpacked_bytes(std::size_t batch_bytes) const {
    const auto sink = sink_.lock();
    return sink ? sink->take_unpacked_bytes(batch_bytes) : 0;
  }
  std::string name() const { return call_name(api(), version()); }

  /// Returns the request's body. nullopt if there is nothing left to do: the request
  /// was malformed and the connection is closed, or it was long and was passed on.
  template <class Message>
  std::optional<Message> decode() {
    if (context_->long_requests != nullptr) {
      Result<Message> message = kafka::decode<Message>(request_.body, version(), {.max_elements = kShortList});
      if (message) return std::move(*message);
      offload();  // or it is malformed, which is reported there in the same words
      return std::nullopt;
    }
    return decode_here<Message>();
  }
  /// The same for a request that needs the state of its connection. It is never passed on.
  template <class Message>
  std::optional<Message> decode_here() {
    Result<Message> message = kafka::decode<Message>(request_.body, version());
    if (message) return std::move(*message);
    refuse_text(message.error().message);
    return std::nullopt;
  }
  /// Passes the request on if its reply has many partitions. Returns whether it did; this call is then over.
  bool offloaded(std::size_t partitions) { return partitions > kShortList && offloaded(); }
  /// Passes the request to the thread of long requests, if there is one. Returns whether it did.
  bool offloaded() {
    if (context_->long_requests == nullptr) return false;
    offload();
    return true;
  }

  template <class Response>
  void reply(const Response& response) {
    reply(response, version());
  }
  template <class Response>
  void reply(const Response& response, std::int16_t version) {
    if (const auto sink = sink_.lock()) {
      sink->complete(sequence_, kafka::encode_response(request_.header.correlation_id, version, response));
    }
  }
  /// Ends a request that gets no reply.
  void reply_nothing() {
    if (const auto sink = sink_.lock()) sink->complete(sequence_, {});
  }
  /// The request can't be answered. Closes the connection with a warning that names the request.
  void refuse(std::string_view reason);
  void hang_up(const std::string& reason) {
    if (const auto sink = sink_.lock()) sink->hang_up(sequence_, name() + ": " + reason);
  }
  bool take_outdated_nodes() {
    const auto sink = sink_.lock();
    return sink && sink->take_outdated_nodes();
  }

  /// The request may wait for minutes. Its frame and the memory for it are free again: the handler has copied what it
  /// needs, and from here on only replies.
  void park() {
    request_.header.client_id.reset();
    request_.body = {};
    frame_ = {};
    charge_ = {};
  }

  kafka::ErrorCode code(const Error& error) const { return kafka::to_kafka(error.code, api(), version()); }
  /// A time to wait that the client chose, within bounds.
  Millis bounded_wait(std::int32_t ms) const;
  /// The same for changes. A client that sends 0 need not wait (confluent's default), but it still learns the outcome.
  Millis change_wait(std::int32_t ms) const { return ms > 0 ? bounded_wait(ms) : settings().alter_timeout; }

 private:
  void refuse_text(const std::string& reason) {
    if (const auto sink = sink_.lock()) sink->refuse(sequence_, reason);
  }
  void offload() {
    if (const auto sink = sink_.lock())
      sink->offload(sequence_, std::move(caller_), std::move(frame_), std::move(charge_), standing_);
  }

  std::weak_ptr<ReplySink> sink_;
  std::uint64_t sequence_;
  std::shared_ptr<const CallContext> context_;
  CallerPtr caller_;
  SharedBytes frame_;
  kafka::Request request_;
  ConnectionMemory::Charge charge_;      ///< until the frame is gone
  ConnectionMemory::Standing standing_;  ///< of its connection, when the request began
  mutable std::size_t denials_ = 0;
};

using CallPtr = std::unique_ptr<KafkaCall>;

}  // namespace sluice::broker
