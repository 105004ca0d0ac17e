// The client of HTTP/1.1. A Pool keeps connections for a moment, and a Call has one for a request and its answer.
//
//   connect() -> on_connected() -> send(), write() ... -> on_head() -> on_body() ...      on_failure() ends any step
//
// Both bodies pass in pieces, and may overlap. After the status 101, write() and on_body() carry the bytes of the tunnel.
// Invariants: a connection is used again only after a whole request and a whole answer, and never after a login by NTLM or
// Negotiate. No redirect is followed.
// Thread safety: the loop's thread. A Pool outlives its calls. Owner: protocol/transport/web.
#pragma once

#include <list>
#include <map>
#include <memory>

#include "protocol/transport/web/dialler.h"

namespace sluice::web {

class ClientConnection;

class Pool {
 public:
  /// A server may close an idle connection just as a request arrives. Servers wait longer than this.
  static constexpr Nanos kLongestIdle = std::chrono::seconds(1);

  explicit Pool(Network& network, DialOptions options = {}) : network_(network), options_(std::move(options)) {}
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;
  Clock& clock() { return network_.clock(); }

 private:
  friend class Call;
  friend class ClientConnection;
  using Connections = std::list<std::shared_ptr<ClientConnection>>;
  struct Server {
    Connections busy, idle;  ///< the latest first
  };

  Network& network_;
  const DialOptions options_;
  std::map<Origin, Server> servers_;  ///< each has a connection
};

struct CallFailure {
  enum class Stage : std::uint8_t {
    connecting,  ///< the server has seen nothing of the request
    waiting,     ///< no byte of an answer has come
    answering,
  };
  Stage stage{};
  Error error;  ///< io_error, timed_out, and those of Dialler and MessageReader
};

class Call {
 public:
  /// Each event may cancel or destroy the call.
  class Events {
   public:
    /// It comes inside connect() if a connection is idle.
    virtual void on_connected() = 0;
    /// The system has taken all that was written.
    virtual void on_sent() {}
    /// Interim answers are left out, except for 101. on_body() follows at once, perhaps with an empty piece.
    virtual void on_head(const Head& answer) = 0;
    virtual void on_body(std::string_view piece, bool last) = 0;
    virtual void on_failure(const CallFailure& failure) = 0;

   protected:
    ~Events() = default;
  };

  Call(Pool& pool, Events& events) : pool_(pool), events_(events) {}
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;
  ~Call() { cancel(); }

  /// A call may connect again after its end. With `fresh` it takes no idle connection.
  void connect(const Origin& origin, bool fresh = false);
  /// Prepares the head, which goes out with the first write(). `fields` have Host, and no framing. The answer's head
  /// must come within `patience` after the last write().
  void send(std::string_view method, std::string_view target, const Fields& fields, Length length, Nanos patience);
  /// It does nothing after the call's end.
  void write(std::string_view piece, bool last);
  /// Whether the writer should wait for on_sent().
  bool is_full() const;
  /// Within on_body(): no further piece comes until resume().
  void pause();
  void resume();
  /// No event comes after this.
  void cancel();

 private:
  friend class ClientConnection;
  Pool& pool_;
  Events& events_;
  std::unique_ptr<Dialler> dialler_;
  ClientConnection* connection_ = nullptr;
};

}  // namespace sluice::web
