// One native connection: the handshake, questions and their answers
// in any order, and messages that the node sends without a question.
//
// Invariants:
// - Before WELCOME, only HELLO is taken. It has the client's login (session_login.cc).
// - Questions under way, their bytes, and output that the client has not taken are
//   bounded (NativeSettings). Beyond a bound nothing is started and nothing is read.
// - REQUESTs have their own limit and REPLYs have none; otherwise two clients that call each other could deadlock.
// - Another thread answers one long question at a time
//   (long_questions.h). Later questions that may be long wait for it.
// - PUBLISHes keep their order: a long one waits for those before it, and all later ones wait for the long one.
// - Errors that nobody waits for are kept as one NOTICE until it can be sent.
//
// Thread safety: the shard's thread. Owner: NativeServer, by shared pointer; calls under way hold it weakly.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "broker/native/call.h"
#include "broker/native/instances.h"
#include "broker/native/mesh_follows.h"
#include "broker/native/reads.h"
#include "broker/native/requests.h"
#include "broker/native/subscriptions.h"
#include "broker/native/workers.h"
#include "protocol/native/frame.h"
#include "protocol/native/session.pb.h"

namespace sluice::broker {

struct LongQuestionOutcome;

class NativeSession final : public Connection, public NativeSink {
 public:
  NativeSession(std::unique_ptr<Stream> stream, std::shared_ptr<NativeContext> context,
                std::size_t publish_window_bytes, UniqueFunction<void(Connection&)> closed);
  ~NativeSession() override {
    clock().cancel(login_timer_);
    clock().cancel(throttle_timer_);
  }

  /// Ends the connection if its client may not stay, and then returns false.
  bool review_login();
  /// Whether review_login() is about to end the connection. The client has no rights then. It must not hear of denials,
  /// because it would give up its subscriptions and services, instead of logging in again.
  bool loses_login();
  /// The revision of the layout has changed. Tells the client if it watches the layout, or if the single node
  /// that has welcomed it has become a cluster.
  void layout_changed(std::uint64_t revision);
  void send_away() {
    if (!owner()) drain();
  }
  bool watches_layout() const { return watch_.has_value(); }
  /// Begins the watch that question `id` asks for, or replaces the old one.
  void watch_layout(std::uint32_t id, std::uint64_t known_revision);
  void set_publish_window(std::size_t bytes);

  std::size_t questions_under_way() const { return questions_.count + requests_.count; }
  /// Set once the client was greeted.
  const CallerPtr& caller() const { return caller_; }
  const Caller* client() const override { return caller_.get(); }
  std::string_view software() const override { return software_; }

  // For calls.
  /// Adds a frame to the waiting output. The next output_changed() or question_over() sends it.
  void send(native::FrameKind kind, std::uint32_t id, const ProtoMessage& header,
            std::span<const SharedBytes> payload = {}) override;
  /// Sends a message that the client has not just asked for. If the client never takes any of its output, hangs up.
  void tell(native::FrameKind kind, std::uint32_t id, const ProtoMessage& header);
  /// Reports an error that nobody waits for, in a NOTICE.
  void note(const Error& error, std::string_view topic) override;
  using Connection::output_changed;
  /// The connection can't go on. Tells the client why, and ends the connection.
  void give_up(std::uint32_t id, native::ErrorCode code, const std::string& message,
               const base::ErrorDetail* detail = nullptr);
  void question_began(native::FrameKind kind, std::size_t bytes);
  /// A question of `bytes` is over. Its answer, if any, was added before.
  void question_over(native::FrameKind kind, std::size_t bytes) override;
  void offload(CallerPtr caller, native::Frame frame, ConnectionMemory::Charge charge) override;
  void answer_ping(const native::Frame& frame);
  void renew_login(NativeCallPtr call);
  NativeSubscriptions& subscriptions() { return subscriptions_; }
  NativeServices& services() { return services_; }
  NativeReads& reads() { return reads_; }
  NativeMeshFollows& mesh_follows() { return mesh_follows_; }
  NativeInstances& instances() { return instances_; }
  NativeWorkers& workers() { return workers_; }
  /// The bytes that subscriptions may add now; 0: room_grew() tells them when to try again.
  std::size_t delivery_room();
  /// The same for records, which count against the user's limit.
  std::size_t record_room() { return caller_->login.budget && is_throttled() ? 0 : delivery_room(); }
  void count_records(std::size_t bytes) {
    if (caller_->login.budget) access().count(*caller_, Traffic::fetch, bytes, clock().steady());
  }
  /// Whether one more request or reply of other clients may be added: the client takes its output, and there is memory.
  bool takes_answer() override;
  bool is_congested() override { return !is_closed() && !takes_answer() && !is_slow_to_read(); }
  NativeContext& context() { return *context_; }
  /// The largest frame that the client takes.
  std::size_t max_frame_bytes() const override { return peer_max_frame_bytes_; }

 private:
  struct LayoutWatch {
    std::uint32_t id = 0;
    std::uint64_t told = 0;
  };
  struct UnderWay {
    std::size_t count = 0, bytes = 0;
  };
  struct LongQuestion {
    CallerPtr caller;
    native::Frame frame;
    ConnectionMemory::Charge charge;
  };
  struct Note {
    Error error;
    std::string topic;
    std::uint64_t count = 0;
  };

  bool may_start(const SharedBytes& frame) override;
  void start_frame(SharedBytes frame) override;
  void frame_broken(const Error& error) override { give_up(0, native::to_native(error.code), error.message); }
  std::vector<SharedBytes> take_output() override;
  void own_waiting_output() override { out_.own_pieces(); }
  bool has_work_under_way() const override { return questions_under_way() > 0 || waits_for_client(); }
  bool waits_for_client() const override { return services_.under_way() > 0; }
  bool ends_work(const SharedBytes& frame) const override;
  void ended() override {
    subscriptions_.end();
    services_.end();
    reads_.end();
    mesh_follows_.end();
    instances_.end();
    workers_.end();
  }
  void room_grew() override {
    mesh_follows_.room_grew();
    reads_.room_grew();
    subscriptions_.room_grew();
    workers_.room_grew();
  }
  void draining() override;

  void greet(const native::Frame& frame);
  // In session_login.cc.
  /// Sets the caller. Returns false if the client is refused.
  bool log_in(std::uint32_t id, const native::pb::Hello& hello);
  /// Whether the HELLO waits for a new key of its token's issuer. It is greeted again after that.
  bool waits_for_key(const native::Frame& frame, const native::pb::Hello& hello);
  void finish_renewal(NativeCallPtr call, const std::string& token);
  /// Sets the caller, and the timer for the end of its token or certificate.
  void take_login(Caller caller, std::string_view why_it_ends);
  /// 0: the login has no end.
  std::uint64_t login_lifetime_ms() const;
  /// Sends GOAWAY, and ends the login.
  void ask_to_reconnect(std::string_view why);
  /// Takes no more frames, ends the client's work, and closes the connection soon, even if the client reads nothing.
  void end_login();
  /// Whether the user has fetched more than its limit. If so, room_grew() is called when that is over.
  bool is_throttled();
  /// Pauses the connection if its user has published more than its limit. Returns whether it did.
  bool throttle_publishing();
  bool confidential() const { return encrypted() || local(); }
  AccessApi& access() const { return context_->broker.access(); }

  void dispatch(native::Frame frame);
  bool waits_for_long_question(native::FrameKind kind) const;
  void pass_on(LongQuestion question);
  void take_long_answer(native::FrameKind kind, std::size_t bytes, LongQuestionOutcome outcome);

  const std::shared_ptr<NativeContext> context_;
  native::FrameWriter out_;
  std::optional<Note> note_;
  std::optional<LayoutWatch> watch_;
  bool awaits_cluster_ = false;  ///< the client was welcomed by a single node
  UnderWay questions_;           // all except REQUESTs
  UnderWay requests_;            // only another client ends them
  std::size_t publishes_ = 0;    // the PUBLISHes among the questions
  std::optional<LongQuestion> to_pass_on_;
  std::optional<native::FrameKind> offloaded_;  // another thread answers a long question of this kind
  std::size_t publish_window_bytes_;
  std::size_t peer_max_frame_bytes_ = native::kDefaultMaxFrameBytes;
  NativeSubscriptions subscriptions_{*this};
  NativeInstances instances_{*this};
  NativeServices services_{*this};
  NativeReads reads_{*this};
  NativeMeshFollows mesh_follows_{*this};
  NativeWorkers workers_{*this};
  bool welcomed_ = false;
  bool login_ended_ = false;
  enum class KeyWait : std::uint8_t { none, waits, over } key_wait_ = KeyWait::none;  ///< of HELLO
  bool renews_ = false;                                                               ///< a RENEW_LOGIN is under way
  std::string_view objection_;  ///< a constant; it stays once loses_login() has found one
  CallerPtr caller_;            ///< set by HELLO
  std::string software_;
  Clock::TimerId login_timer_ = 0, throttle_timer_ = 0;
};

}  // namespace sluice::broker
