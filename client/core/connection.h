// One connection to a node: the handshake, frames out gathered until what is under way is written, frames in by their
// id.
//
// Invariants: an id is used again only when its question has its answer or its time-out; every question's `done` is
// called once: with the answer, ERROR as an error, timed_out, or connection_lost. After lost() nothing is called any
// more. No more REQUESTs are with the node than it takes: it would read nothing behind them, nor a REPLY that one of
// them waits for. Thread safety: the loop's thread. Owner: Cluster.
#pragma once

#include <sluice/client.h>

#include <deque>
#include <unordered_map>

#include "client/core/errors.h"
#include "client/core/runtime.h"
#include "protocol/native/connection_line.h"
#include "protocol/native/frame.h"
#include "protocol/native/headers.h"

namespace sluice {

using Answer = UniqueFunction<void(Result<native::Frame>)>;

/// The principal of a client without a login. It is empty in frames.
inline constexpr std::string_view kAnonymousPrincipal = "User:ANONYMOUS";

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  struct Owner {
    virtual ~Owner() = default;
    virtual void welcomed(Connection& connection) = 0;
    /// It is over; `going` where the node said so before.
    virtual void lost(Connection& connection, Error why) = 0;
    virtual void going_away(Connection& connection, const std::string& why) = 0;
    virtual void noticed(const native::pb::Notice& notice) = 0;
    virtual void window_grew(Connection& connection) = 0;
    /// The single node has become a cluster.
    virtual void cluster_grew() = 0;
    /// The old token is still valid, and the connection tries again.
    virtual void login_not_renewed(const std::string& /*why*/) {}
  };

  Connection(Runtime& runtime, Owner& owner, std::unique_ptr<broker::Stream> stream, ClientStatistics& statistics);
  ~Connection();
  /// Says HELLO with the line's login, and begins to read.
  void start(const std::string& name, const native::ConnectionLine& line, SteadyTime deadline);
  /// The owner closes it: questions fail, listeners are forgotten, the owner is not told.
  void close(const Error& why);
  /// Closes the connection, and tells the owner that it is lost.
  void give_up(Error why);

  bool ready() const { return welcomed_ && !closed_ && !going_away_; }
  /// Its node has missed a PING, and has sent nothing since.
  bool silent() const { return silent_; }
  void note_silence() { silent_ = true; }
  bool closed() const { return closed_; }
  const native::pb::Welcome& welcome() const { return welcome_; }
  NodeId node() const { return NodeId(welcome_.node_id()); }
  const std::string& peer() const { return peer_; }

  std::uint32_t new_id();
  void ask(native::FrameKind kind, const ProtoMessage& header, std::span<const SharedBytes> payload,
           SteadyTime deadline, Answer done);
  /// The error for a frame above the node's limits, on which the node would end the connection. ask() answers with this
  /// error. Callers of send() check it first.
  std::optional<Error> too_large(native::FrameKind kind, const ProtoMessage& header,
                                 std::span<const SharedBytes> payload) const;
  void send(native::FrameKind kind, std::uint32_t id, const ProtoMessage& header,
            std::span<const SharedBytes> payload = {});
  /// Frames with this id, but for answers of questions, go there; so does ERROR.
  /// Not `awaited`: they come seldom, and may wait a moment (Runtime::expect).
  void listen(std::uint32_t id, UniqueFunction<void(const native::Frame&)> on_frame, bool awaited = true);
  void unlisten(std::uint32_t id);

  /// PUBLISH with acknowledgement: as much as the node's window allows, one frame alone always.
  bool may_publish(std::size_t bytes) const { return publishing_ == 0 || publishing_ + bytes <= window_; }
  void publish_begins(std::size_t bytes) { publishing_ += bytes; }
  void publish_ended(std::size_t bytes) { publishing_ -= bytes; }
  /// Bytes that wait for the socket.
  std::size_t unsent() const { return writer_.size_bytes() + (writing_ ? stream_->unsent_bytes() : 0); }
  std::size_t max_frame_bytes() const { return welcome_.max_frame_bytes(); }

 private:
  struct Call {
    Answer done;
    Clock::TimerId timer = 0;
    std::size_t request_bytes = 0;  ///< of a REQUEST that the node has
  };
  struct HeldRequest {
    std::uint32_t id = 0;
    std::size_t bytes = 0;
    std::vector<SharedBytes> frame;
  };
  struct Listener {
    UniqueFunction<void(const native::Frame&)> on_frame;
    bool awaited = true;
  };
  void read();
  void take(native::Frame frame);
  void flush();
  void flush_later();
  void keep_alive();
  void finish(std::uint32_t id, Result<native::Frame> outcome);
  bool takes_request(std::size_t bytes) const;
  void request_goes(Call& call, std::size_t bytes);
  void sent(std::size_t bytes);
  void send_held();
  // In connection_login.cc.
  void login_lasts(std::uint64_t lifetime_ms);
  void renew_later();
  void renew_login();

  Runtime& runtime_;
  Owner& owner_;
  std::unique_ptr<broker::Stream> stream_;
  ClientStatistics& statistics_;
  const std::string peer_;
  native::FrameReader reader_;
  native::FrameWriter writer_;
  native::pb::Welcome welcome_;
  std::unordered_map<std::uint32_t, Call> calls_;
  std::unordered_map<std::uint32_t, std::shared_ptr<Listener>> listeners_;
  std::uint32_t last_id_ = 0;
  std::size_t publishing_ = 0, window_ = 0;
  std::size_t requests_ = 0, request_bytes_ = 0;  // that the node has
  std::deque<HeldRequest> held_;
  Clock::TimerId idle_timer_ = 0, renewal_timer_ = 0;
  std::string token_file_, token_;  ///< of the login; empty: the line has no such file
  SteadyTime login_ends_{0};
  bool silent_ = false;
  SteadyTime last_traffic_{0}, last_frame_{0};
  bool welcomed_ = false, closed_ = false, going_away_ = false, writing_ = false, flush_due_ = false, pinged_ = false;
};

}  // namespace sluice
