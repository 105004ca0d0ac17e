// The frames of one connection between nodes, in both directions (protocol/peer/kinds.h).
//
// Invariants: one write is under way at a time. It has the urgent frames, and then at most one piece of the long ones.
// The owner makes its frames only when the socket can take them. So nothing queues up here behind a slow peer.
// Thread safety: the shard's thread. Owner: Link.
#pragma once

#include <deque>
#include <memory>

#include "broker/peer/long_frames.h"
#include "protocol/native/frame.h"
#include "protocol/peer/kinds.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class Channel {
 public:
  /// No event may destroy the channel. Each may close it.
  class Events {
   public:
    /// The socket can take more: add urgent frames to `urgent`, and call send_long() if wants_long().
    virtual void writable(native::FrameWriter& urgent) = 0;
    /// An error ends the connection.
    virtual Result<void> received(const native::Frame& frame) = 0;
    virtual void failed(const Error& why) = 0;

   protected:
    ~Events() = default;
  };

  /// Begins to read. Until greeted(), a frame may only be as large as a HELLO.
  Channel(std::unique_ptr<Stream> stream, Clock& clock, Events& events);
  ~Channel() { close(); }
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  void greeted();
  /// Makes sure that Events::writable() is called soon, and never inside this call.
  void want_to_write();
  /// Whether less than a piece of long frames waits.
  bool wants_long() const { return long_bytes_ < peer::kPieceBytes; }
  void send_long(std::vector<SharedBytes> frame);
  /// Whether no bytes have come for longer than this. Some may wait to be read, as after a pause of this process.
  bool is_silent_for(Nanos time) const;
  const std::string& peer() const { return stream_->peer(); }
  /// No event is called after this.
  void close();
  /// Closes the channel, but not its stream. Call it only inside Events::received(), and before the first write.
  std::unique_ptr<Stream> release();

 private:
  void read();
  Result<void> take_frames();
  Result<void> take_piece(ByteSpan piece);
  void write();
  std::vector<SharedBytes> next_piece();
  void fail_with(const Error& why);

  std::unique_ptr<Stream> stream_;
  Clock& clock_;
  Events& events_;
  native::FrameReader frames_{peer::kMostHelloBytes};
  LongFrames long_frames_;
  std::size_t most_long_bytes_ = peer::kMostHelloBytes;
  std::deque<SharedBytes> long_;
  std::size_t long_bytes_ = 0;
  SteadyTime heard_;
  Clock::TimerId timer_ = 0;
  bool writing_ = false, closed_ = false;
};

}  // namespace sluice::broker
