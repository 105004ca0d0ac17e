// One Kafka connection. Replies go out in the order of the requests.
//
// Requests take effect in their order, as clients are promised. A request that only reads waits for the appends and
// changes before it, and nothing starts after a change of topics until that is done. So a Produce request may start
// while other Produce requests, or requests that only read, are under way. Requests under way may finish in any order;
// a finished reply waits for the replies before it. A Fetch starts only when the previous one has been answered,
// because its replies are the large ones. Nothing starts while another thread answers a long request (long_requests.h).
//
// A request for leaders starts only when all earlier ones are answered. Otherwise its reply would grow old behind a
// waiting Fetch, and undo what the client has heard from other nodes. librdkafka before 2.1 can then lose a partition for good.
//
// On a guarded node, the session serves only ApiVersions and the requests of a login until its client has logged in
// (session_login.cc).
//
// Invariants: requests in progress, their bytes, and replies that the client has not taken are
// bounded (KafkaSettings). Beyond a bound nothing is started and nothing is read. Thread safety:
// the shard's thread. Owner: the KafkaServer, by shared pointer; requests under way hold it weakly.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/connection/connection.h"
#include "broker/kafka/call.h"
#include "broker/kafka/coordinator_lookups.h"
#include "broker/kafka/unpack_budget.h"
#include "protocol/kafka/frame.h"

namespace sluice::broker {

struct LargeRequest;

class KafkaSession final : public Connection, public ReplySink, private ConnectionMemory::Patient {
 public:
  KafkaSession(std::unique_ptr<Stream> stream, std::shared_ptr<const CallContext> context,
               UniqueFunction<void(Connection&)> closed);
  ~KafkaSession() override {
    context_->memory->resume(*this);
    clock().cancel(login_timer_);
  }

  // ReplySink.
  void complete(std::uint64_t sequence, kafka::EncodedFrame frame) override;
  void refuse(std::uint64_t sequence, const std::string& reason) override;
  void hang_up(std::uint64_t sequence, const std::string& reason) override;
  void offload(std::uint64_t sequence, CallerPtr caller, SharedBytes frame, ConnectionMemory::Charge charge,
               ConnectionMemory::Standing standing) override;
  void begin_login(KafkaCall& call, std::string_view mechanism) override;
  void continue_login(CallPtr call, std::string_view message) override;
  void note_software(std::string_view name, std::string_view version) override;
  const Caller* client() const override { return caller_.get(); }
  std::string_view software() const override { return software_; }
  bool take_outdated_nodes() override { return std::exchange(has_outdated_nodes_, false); }
  bool misses_coordinator(std::string_view group, NodeId found) override {
    return is_librdkafka_ && coordinator_lookups_.is_stuck(group, found, clock().steady());
  }
  std::shared_ptr<ShareSessions> share_sessions() override;
  std::size_t take_unpacked_bytes(std::size_t batch_bytes) override {
    return unpack_budget_.take(batch_bytes, context_->clock.steady());
  }

  /// Makes the client ask for the nodes again. The protocol has no message for that. Java's client asks when it loses a
  /// connection. Others ask only when a request fails, so their next Produce or Fetch does.
  void tell_growth();

  /// Closes the connection if its client may not stay, and then returns false.
  bool review_login();
  std::size_t requests_in_progress() const { return slots_.size(); }

 private:
  /// A request's place in the order of replies.
  struct Slot {
    kafka::ApiKey api{};
    kafka::Effect effect{};
    std::size_t request_bytes = 0;
    bool fetch = false;
    bool finished = false;
    kafka::EncodedFrame reply;
  };

  // Connection.
  bool may_start(const SharedBytes& frame) override;
  void start_frame(SharedBytes frame) override;
  bool begin_large_frame(const std::byte* field) override;
  Result<std::optional<SharedBytes>> next_of_large_frame(FrameReader& frames) override;
  void own_waiting_output() override;
  std::vector<SharedBytes> take_output() override;
  bool has_work_under_way() const override { return !slots_.empty(); }
  void ended() override;

  // Patient: for a fetch that another thread answers.
  void end_early() override;

  /// A long request that waits until the requests before it have taken effect.
  struct LongRequest {
    std::uint64_t sequence = 0;
    CallerPtr caller;
    SharedBytes frame;
    ConnectionMemory::Charge charge;
    ConnectionMemory::Standing standing{};
  };
  void has_effect(const Slot& slot);
  bool earlier_in_effect(std::uint64_t sequence) const;
  void pass_on(LongRequest request);

  // In session_login.cc.
  /// The state of a connection that has begun a login.
  struct Sasl {
    SaslMechanism mechanism{};
    std::unique_ptr<SaslExchange> exchange = {};  ///< null between logins
    bool bare = false;  ///< the client sends the exchange's messages without requests around them
    bool failed = false;
    bool awaits_key = false;  ///< of the token in its last message
  };
  void require_login();
  /// Takes the client's certificate as its login.
  void secured() override;
  void take_login(Login login);
  /// Calls `then` when the node has the key for a token in the message, or has waited for it. It may do so at once.
  void with_key_for(std::string_view message, UniqueFunction<void()> then);
  void answer_login(CallPtr call, std::string_view message);
  /// Closes the connection if it may not send this request, and then returns false.
  bool admits(kafka::ApiKey api);
  void take_bare_message(const SharedBytes& message);
  Result<SaslExchange::Step> take_login_message(std::string_view message);
  /// Calls `answer` after the delay of a failed login, and closes the connection.
  void fail_login(UniqueFunction<void()> answer);
  /// Pauses the connection if its user is beyond its limit. Returns whether it did.
  bool throttle(Traffic traffic);
  bool confidential() const { return encrypted() || local(); }
  AccessApi& access() const { return context_->broker.access(); }

  std::shared_ptr<KafkaSession> shared() { return std::static_pointer_cast<KafkaSession>(shared_from_this()); }

  const std::shared_ptr<const CallContext> context_;
  const SteadyTime connected_at_ = context_->clock.steady();
  CallerPtr caller_;  ///< of the last request
  std::deque<Slot> slots_;
  std::uint64_t first_sequence_ = 0;  // of slots_.front()
  std::size_t bytes_in_progress_ = 0;
  std::size_t fetches_in_progress_ = 0;
  std::size_t appends_under_way_ = 0, changes_under_way_ = 0;  // requests without an answer
  bool offloaded_ = false;  // another thread answers a long request: nothing behind it is started
  std::optional<LongRequest> to_pass_on_;
  std::shared_ptr<LargeRequest> large_;  ///< until its last piece is started
  bool known_there_ = false;
  bool is_java_ = false, is_librdkafka_ = false, has_outdated_nodes_ = false;
  bool admitted_ = false;  ///< it has sent a request that is no part of a login
  std::unique_ptr<Sasl> sasl_;
  Clock::TimerId login_timer_ = 0;  ///< for the end of a token, or for the delay of a failed login
  std::string software_;
  CoordinatorLookups coordinator_lookups_;
  UnpackBudget unpack_budget_;
  std::shared_ptr<ShareSessions> share_sessions_;  ///< null until a request needs them
};

}  // namespace sluice::broker
