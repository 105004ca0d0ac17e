// A Connection moves the bytes of one client: whole frames in, pieces out. It works for every protocol.
//
// The protocol gets the frames one by one, each as soon as it may start. The connection asks the protocol for
// output whenever the stream can take more, so that everything produced during one write goes out with the next.
//
// If the first bytes are a ClientHello, a TLS stream takes the place of the connection's stream.
//
// Invariants: at most one frame waits to be started. Nothing is read while it waits, so TCP
// slows the client down. While a read is under way, every whole frame that arrived has been
// started. A connection ends once, and calls `closed` once. Thread safety: the shard's
// thread. Owner: a ConnectionServer, by shared pointer; requests hold the connection weakly.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/connection/connection_memory.h"
#include "broker/connection/connection_traffic.h"
#include "protocol/base/clock.h"
#include "protocol/base/frame_reader.h"
#include "protocol/base/line_budget.h"
#include "protocol/base/log.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class AwaitedLogins;
class TlsServer;
struct Caller;
struct PlaceClaim;

struct ConnectionLimits {
  Nanos idle_timeout = std::chrono::minutes(10);   ///< without requests under way, or with output that is not taken
  Nanos frame_timeout = std::chrono::seconds(60);  ///< for a whole frame; 1 s more for each 64 KiB of it
  Nanos stalled_under_pressure = std::chrono::seconds(2);  ///< a stalled frame or output, while others wait for memory
};

/// Counters of all connections of one protocol.
struct ConnectionStats {
  std::uint64_t connections_opened = 0;
  std::uint64_t connections_refused = 0;  ///< there were too many connections
  std::uint64_t connections_failed = 0;   ///< closed by the broker: the client broke a rule or stalled
  /// Limits the log lines about failed connections. A client that makes a mistake reconnects at once, again and again.
  LineBudget failure_lines{100, std::chrono::seconds(1)};
  std::uint64_t received_bytes = 0, sent_bytes = 0;
};

class Connection : public ConnectionMemory::Account, public std::enable_shared_from_this<Connection> {
 public:
  virtual ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Begins to read. Called once, after a shared pointer holds the connection. Without `tls`, a
  /// ClientHello is a broken frame. `logins` outlives the open connection; without it, a login has no limits.
  void start(std::shared_ptr<TlsServer> tls = nullptr, AwaitedLogins* logins = nullptr);
  /// From now on, only frames that end work under way are started. The
  /// connection closes when that work has ended and all output is written.
  void drain();
  void close();
  /// Closes the connection if it has been idle for too long, or if a frame or the output takes too long.
  void check_deadlines();
  /// Copies the output that the client has not taken, because others wait for the buffers that hold it.
  void own_output();
  void memory_freed() final;
  /// Since when it is the client's turn to send; nullopt if it is the broker's turn. May cost a system call.
  std::optional<SteadyTime> owes_bytes_since() const;
  /// Closes a connection that has not logged in, and logs the reason.
  void end_unauthenticated(const std::string& reason);

  std::size_t output_bytes() const { return output_bytes_; }
  std::size_t receive_capacity() const { return frames_.capacity(); }
  bool is_closed() const { return phase_ == Phase::closed; }
  bool reading() const { return reading_; }
  const std::string& peer() const { return stream_->peer(); }
  /// See Stream. encrypted() has its final value from the first frame on.
  bool encrypted() const { return stream_->encrypted(); }
  std::span<const std::string> peer_certificates() const { return stream_->peer_certificates(); }
  bool local() const { return stream_->local(); }
  bool owner() const { return stream_->owner(); }
  /// Whether the connection is between await_login() and logged_in().
  bool awaits_login() const { return awaits_login_; }

  // For the list of connections.
  std::string_view protocol() const { return what_; }
  /// It counts the connections of one protocol on one shard.
  std::uint64_t number() const { return number_; }
  const ConnectionTraffic& traffic() const { return traffic_; }
  SteadyTime last_activity() const { return last_activity_; }
  /// nullptr: the client has not named itself yet.
  virtual const Caller* client() const { return nullptr; }
  virtual std::string_view software() const { return {}; }

 protected:
  /// Weak pointers to this expire when the connection closes. Any thread may check them.
  const std::shared_ptr<const void>& while_open() const { return while_open_; }
  struct Seams {
    std::unique_ptr<Stream> stream;
    Clock& clock;
    std::shared_ptr<ConnectionMemory> memory;  ///< of all connections
    UniqueFunction<void(Connection&)> closed;  ///< never called inside a constructor or start()
  };
  /// Log lines name `what`, for example "native". Limits and stats outlive the connection.
  Connection(std::string_view what, Seams seams, FrameReader frames, const ConnectionLimits& limits,
             ConnectionStats& stats);

  // The protocol implements these functions.
  /// Whether the frame may be started now. If not, the connection asks again
  /// after output_changed(), or when the memory that it waits for is free.
  virtual bool may_start(const SharedBytes& frame) = 0;
  virtual void start_frame(SharedBytes frame) = 0;
  /// Begins a frame that is larger than the limit. `field` is the frame's length field.
  /// Returns whether the protocol takes the frame in pieces nevertheless.
  virtual bool begin_large_frame(const std::byte* /*field*/) { return false; }
  /// Returns the next piece of that frame, which is started like a frame; none if more bytes are needed.
  /// Errors: the protocol can't take the frame in pieces either.
  virtual Result<std::optional<SharedBytes>> next_of_large_frame(FrameReader& /*frames*/) { return std::nullopt; }
  /// The protocol calls this when it starts the last piece.
  void end_large_frame() { in_large_frame_ = false; }
  /// Called if the received bytes are no frame, or a frame that is too large. Closes the connection.
  virtual void frame_broken(const Error& error) { refuse(error.message); }
  /// Copies waiting output out of shared buffers.
  virtual void own_waiting_output() = 0;
  /// Returns everything that can be sent now, in order. The protocol has already reported these bytes to produced().
  virtual std::vector<SharedBytes> take_output() = 0;
  virtual bool has_work_under_way() const = 0;
  /// Whether the work under way includes work that only a frame
  /// of the client ends. ends_work() recognises such a frame.
  virtual bool waits_for_client() const { return false; }
  virtual bool ends_work(const SharedBytes&) const { return false; }
  /// Called when output was taken or memory was freed, so that work that waited for room can go on.
  virtual void room_grew() {}
  /// Called after the connection was closed. Releases everything that the protocol holds elsewhere.
  virtual void ended() = 0;
  virtual void draining() {}
  /// Called after the handshake of TLS, before the first frame is looked at.
  virtual void secured() {}

  /// From now on the connection counts as unauthenticated: it has a short time
  /// to log in, and it may be closed to make room. A constructor may call this.
  void await_login();
  /// Ends await_login(). Does nothing if no login is awaited.
  void logged_in();
  /// For an open node with users: calls await_login() if the connection has, or later gets, a place of their reserve.
  void spare_reserve();
  /// Counts the connection for its user until it closes, or until leave_place(). Errors: busy; the login must fail then.
  Result<void> take_place(const PlaceClaim& claim);
  void leave_place() { place_.reset(); }
  /// Starts no frame and reads nothing for `time`, or until an earlier pause ends, whichever is later.
  /// Output is still written.
  void pause_reading(Nanos time);

  /// Sets the size of the largest frame that is taken, from the next frame on.
  void allow_frames_of(std::size_t max_bytes) { frames_.set_max_frame_bytes(max_bytes); }
  /// `bytes` more wait to be sent.
  void produced(std::size_t bytes) { output_bytes_ += bytes; }
  /// Counts `bytes` for an answer that is being made elsewhere. The caller sets 0 when the answer is there.
  void expect_output(std::size_t bytes) {
    expected_bytes_ = bytes;
    account();
  }
  /// Called when there is something to send, or when work under way has ended.
  void output_changed();
  /// The same in the loop's next turn, so that the answers of this turn share a system call.
  void output_changes_soon();
  /// Sends what was produced, then closes the connection; no more frames are started. Bytes that still come from
  /// the client are read and dropped, until it closes its side or a short time is over. If the socket were closed
  /// with unread bytes, the kernel would drop the last output, which tells the client why the connection ends.
  void close_when_written();
  /// Both functions close the connection and log the reason. refuse() is for a client's mistake and logs a warning.
  void refuse(const std::string& reason);
  void hang_up(const std::string& reason);

  /// Asks the system how the client takes its output.
  ConnectionMemory::Standing standing();
  /// Whether the client takes too long for the write under way.
  bool is_slow_to_read() const { return writing_ && clock_.steady() - write_since_ > limits_.stalled_under_pressure; }
  Clock& clock() const { return clock_; }
  ConnectionMemory& memory() const { return *memory_; }
  /// Whether a large answer may be started. If not, the connection is told when it may try again.
  bool may_answer() {
    if (memory_->short_of_replies()) standing();
    return memory_->may_answer(*this);
  }
  void log_failure(LogLevel level, const std::string& reason);

 private:
  void advance();
  bool next_frame();
  bool next_to_start();
  void write();
  void on_written(const Result<void>& outcome);
  void read();
  void on_read(Result<std::size_t> size);
  bool switch_to_tls();
  void linger();
  void account();

  const std::string_view what_;
  std::unique_ptr<Stream> stream_;
  std::shared_ptr<TlsServer> tls_;  // set until the first bytes have come
  AwaitedLogins* logins_ = nullptr;
  std::shared_ptr<const void> place_;  // among those of its user
  Clock& clock_;
  const std::shared_ptr<ConnectionMemory> memory_;
  UniqueFunction<void(Connection&)> on_closed_;
  std::shared_ptr<const void> while_open_ = std::make_shared<int>(0);
  FrameReader frames_;
  const ConnectionLimits& limits_;
  ConnectionStats& stats_;
  const std::uint64_t number_ = stats_.connections_opened;
  ConnectionTraffic traffic_{clock_.steady()};
  std::optional<SharedBytes> waiting_;  // a whole frame that may not start yet
  bool in_large_frame_ = false;

  std::size_t output_bytes_ = 0;    // produced and not written
  std::size_t expected_bytes_ = 0;  // of output that is being made elsewhere
  std::size_t writing_bytes_ = 0;   // of output_bytes_: the part in the write under way
  bool reading_ = false;
  bool writing_ = false;
  bool advancing_ = false;
  bool output_due_ = false;  // see output_changes_soon()
  bool awaits_login_ = false, spares_reserve_ = false;
  bool shakes_hands_ = false;
  /// The phase only moves forward. A draining connection finishes its work; a closing one only writes its output.
  enum class Phase : std::uint8_t { open, draining, closing, closed } phase_ = Phase::open;
  std::vector<std::byte> dropped_;  // receives bytes to drop while the connection lingers
  Clock::TimerId linger_timer_ = 0;
  Clock::TimerId pause_timer_ = 0;  // set while reading pauses
  SteadyTime paused_until_{0};
  SteadyTime last_activity_{0};
  SteadyTime write_since_{0};
  std::uint64_t handed_bytes_ = 0;         // given to the stream, in total
  std::uint64_t taken_bytes_ = 0;          // of these: in the client's system at the last look
  std::uint64_t times_emptied_ = 0;        // the looks at which it had taken more, and nothing was left
  SteadyTime taken_at_{0};                 // when taken_bytes_ last grew, or included everything
  std::optional<SteadyTime> frame_since_;  // when the wait for the rest of a frame began
};

}  // namespace sluice::broker
