// A stream with a buffer in each direction. The buffers grow while much passes, and a quiet wire holds a few KiB.
//
// Invariants: no event comes inside a call, or after close(). The owner may destroy the wire within an event.
// Thread safety: the loop's thread. Owner: a connection of the server or of the client.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocol/base/deadline.h"
#include "protocol/transport/web/head.h"
#include "protocol/transport/web/network.h"

namespace sluice::web {

/// A peer that neither sends nor takes a byte for so long, although it should, loses its connection.
inline constexpr Nanos kLongestStall = std::chrono::seconds(60);
/// A writer waits for its peer when so many bytes are unsent.
inline constexpr std::size_t kFullBytes = 16U << 10;

class Wire {
 public:
  class Events {
   public:
    /// input() has new bytes.
    virtual void on_input() = 0;
    /// No more bytes come. `outcome` tells an orderly end from a broken connection.
    virtual void on_input_end(const Result<void>& outcome) = 0;
    /// The system has taken all bytes that were flushed.
    virtual void on_drained() = 0;
    /// Errors: io_error, timed_out. The wire drops all further output.
    virtual void on_output_end(const Error& why) = 0;

   protected:
    ~Events() = default;
  };

  Wire(Clock& clock, StreamPtr stream, Events& events, std::size_t most_read_bytes);

  /// The unused bytes. The owner removes those that it has used. They stay in place until receive().
  std::string_view& input() { return input_; }
  /// Asks for more bytes, unless some are unused.
  void receive();
  /// Asks for more bytes behind the unused ones, which must be few.
  void receive_more();
  /// Sets the size that the buffer of the input may grow to.
  void read_up_to(std::size_t bytes);

  /// The owner appends to it, and then calls flush().
  std::string& output() { return output_; }
  /// Appends the field that frames a body of HTTP/1.1.
  void frame_body(Length length);
  /// Appends a piece of a body in chunks.
  void append_chunk(std::string_view piece, bool last);
  /// Sends the output, and `tail` behind it. It copies `tail` only if earlier bytes are still unsent.
  void flush(SharedBytes tail = {});
  /// Whether on_drained() is due.
  bool is_sending() const { return is_sending_; }
  std::size_t unsent_bytes() const { return output_.size() + (is_sending_ ? sending_bytes_ : 0); }

  void close();
  /// The owner may replace it while nothing is read or written.
  StreamPtr& stream() { return stream_; }

 private:
  void on_read(const Result<std::size_t>& size);
  void on_written(const Result<void>& outcome);
  void check_progress();

  Events& events_;
  std::size_t most_read_bytes_;
  std::unique_ptr<char[]> buffer_;
  std::size_t buffer_bytes_ = 0, next_buffer_bytes_;
  std::string_view input_;
  std::string output_;
  const std::shared_ptr<std::string> sending_ = std::make_shared<std::string>();
  std::size_t sending_bytes_ = 0;  ///< with the tail
  bool may_receive_ = true, may_send_ = true, is_sending_ = false;
  Deadline progress_check_;
  std::size_t untaken_bytes_ = 0;  ///< at the last check
  int checks_without_progress_ = 0;
  StreamPtr stream_;
};

}  // namespace sluice::web
