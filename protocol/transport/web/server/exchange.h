// One request and its answer, the same in all versions of HTTP. Both bodies pass in pieces, so memory is constant.
//
// Invariants: an exchange ends when its answer is sent, or when the client has gone. That destroys its task and its
// callbacks, but never inside one of the calls below. Calls after the last write() or after abort() do nothing.
// Thread safety: the loop's thread. Owner: a session of the server.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "protocol/base/bytes.h"
#include "protocol/base/unique_function.h"
#include "protocol/transport/web/head.h"
#include "protocol/transport/web/ip_address.h"

namespace sluice::web {

/// The other end of a connection.
struct Peer {
  IpAddress address;
  std::string address_text;
  bool trusted = false;  ///< it is one of the server's trusted proxies
  bool encrypted = false;
  std::span<const std::string> certificates = {};  ///< as in broker::Stream
};

struct Piece {
  std::string_view bytes;  ///< valid until the callback pulls again or returns
  bool last = false;
};

/// A handler's state for one exchange. Its destructor may read the request and the peer.
class Task {
 public:
  virtual ~Task() = default;
};

class Exchange {
 public:
  /// Errors: malformed, timed_out.
  using Pulled = UniqueFunction<void(Result<Piece>)>;

  virtual const Head& request() const = 0;
  virtual const Peer& peer() const = 0;
  void keep(std::unique_ptr<Task> task) { task_ = std::move(task); }

  /// Asks for the next piece of the request's body. `pulled` runs inside this call if a piece is there. The first pull
  /// sends `100 Continue` to a client that waits for it.
  virtual void pull(Pulled pulled) = 0;
  /// Lets the client send up to 1 MiB ahead, which a distant one needs for its speed. The handler limits such exchanges.
  virtual void expect_long_body() {}
  /// Prepares the head, which goes out with the first write(). `fields` have no connection fields, except with the
  /// status 101. After that status, pull() and write() carry the bytes of the tunnel.
  virtual void answer(int status, const Fields& fields, Length length) = 0;
  /// Copies a piece of the answer's body. The answer to a HEAD ends with its head.
  virtual void write(std::string_view piece, bool last) = 0;
  /// As write(), but the session may keep the piece instead of a copy.
  virtual void write_shared(const SharedBytes& piece, bool last) { write(as_text(piece), last); }
  /// As the last write(), with fields behind the body. HTTP/1 leaves them out, and so does an answer without a body.
  virtual void write_last(std::string_view piece, const Fields& /*trailers*/) { write(piece, true); }
  /// Whether the writer should wait for when_drained().
  virtual bool is_full() const = 0;
  /// Only while is_full(): calls `drained` once, when the writer may go on.
  void when_drained(UniqueFunction<void()> drained) { drained_ = std::move(drained); }
  /// Ends the exchange so that the client sees an incomplete answer.
  virtual void abort() = 0;

  /// Sends a whole answer.
  void reply(int status, const Fields& fields, std::string_view body) {
    answer(status, fields, body.size());
    write(body, true);
  }

 protected:
  ~Exchange() = default;

  std::unique_ptr<Task> task_;
  UniqueFunction<void()> drained_;
};

class Handler {
 public:
  virtual void serve(Exchange& exchange) = 0;
  /// Answers a request that breaks the rules of HTTP, at once. The request may lack any part.
  virtual void refuse(Exchange& exchange, int status, std::string_view why) = 0;

 protected:
  ~Handler() = default;
};

}  // namespace sluice::web
