// Requests between clients, as listeners see them. One client serves a subject, another
// client sends a request to it, and the node connects them in memory. Thread safety: all
// calls and callbacks are on the shard of the connection. Owner of a Responder: the listener.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/request_figures.h"
#include "protocol/base/bytes.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"
#include "protocol/base/words.h"

namespace sluice::broker {

struct RequestHeader {
  std::string key, value;
};

struct RequestCall {
  std::string subject;
  Millis timeout{0};
  std::vector<RequestHeader> headers;
  SharedBytes body;
  /// Called once when a client that serves the subject has the request. The frame in which the request came is
  /// not needed any more. Only large requests have this callback. Others end so soon that it does not matter.
  UniqueFunction<void()> delivered = {};
  std::string versions = {};  ///< the range of the servers' versions
  std::string key = {};       ///< requests with one key go to one part of the service's split
  std::string caller = {};    ///< the principal, which the broker sets; empty: anonymous
  /// Whether the reply should wait, because the caller is still reading earlier output.
  UniqueFunction<bool()> is_congested = {};

  /// The memory that the call holds while it waits. Headers take several times their size on the wire.
  std::size_t bytes() const {
    constexpr std::size_t kHeadersGrow = 8;
    std::size_t sum = subject.size() + versions.size() + key.size() + body.size();
    for (const RequestHeader& header : headers) sum += kHeadersGrow * (header.key.size() + header.value.size() + 8);
    return sum;
  }
};

/// An error that a server returns instead of an answer, with its own code and words.
struct ServiceError {
  std::int32_t code = 0;
  std::string message;
};
struct RequestReply {
  std::optional<ServiceError> error;
  std::vector<RequestHeader> headers;
  SharedBytes body;
  /// Counts a large reply as memory of its responder's shard. Responder::reply() keeps it until the reply is passed on.
  std::shared_ptr<const void> charge = {};
};

struct Invocation {
  std::uint32_t service = 0;  ///< the number that serve() was given
  std::uint64_t token = 0;    ///< the reply must return it
  Millis left{0};             ///< the rest of the caller's time
  std::vector<RequestHeader> headers;
  SharedBytes body;
  std::string caller = {};  ///< as in RequestCall
};

/// The registration of a connection for one service. Without one, the connection is available and has no version.
struct ServerStanding {
  bool available = true;
  std::string version = {};
};

struct ServerInfo {
  std::string subject, client, address;
  bool registered = false;
};
inline constexpr std::size_t kMostListedServers = 1'000;

/// Gets the requests of a Responder. It may end the Responder from within a call.
class ResponderSink {
 public:
  /// `soon`: the client is still reading earlier output. `not_now`: it has stopped reading.
  enum class Takes : std::uint8_t { yes, soon, not_now, too_large };
  /// Whether it can take a request of `bytes` now.
  virtual Takes takes(std::size_t bytes) = 0;
  virtual void invoke(Invocation invocation) = 0;
  /// The client has lost the right to serve. The service has ended, as with Responder::unserve().
  virtual void revoked(std::uint32_t /*service*/, const Error& /*why*/) {}
  /// The connection's registration for this service; nullptr: it has none.
  virtual const ServerStanding* standing(const std::string& /*service*/) const { return nullptr; }

 protected:
  ~ResponderSink() = default;
};

/// The subjects that one connection serves. Its destruction ends
/// them. Requests that it has not answered are then responder_gone.
class Responder {
 public:
  virtual ~Responder() = default;
  /// Serves the subject under a number that is not in use, with at most `max_in_flight`
  /// requests at a time. `done` is called when requests of every shard can find it, perhaps
  /// inside this call. Nothing is invoked before that. Errors: limit_reached, shutting_down.
  virtual void serve(std::uint32_t service, std::string subject, std::uint32_t max_in_flight,
                     UniqueFunction<void(Result<void>)> done) = 0;
  /// Nothing more is invoked for this service, but earlier
  /// requests may still be answered. An unknown number is ignored.
  virtual void unserve(std::uint32_t service) = 0;
  /// Errors: not_found (nobody waits for the reply: the time is over, or the request was answered).
  virtual Result<void> reply(std::uint64_t token, RequestReply reply) = 0;
  /// The number of requests that are not answered yet, and whose time is not over.
  virtual std::size_t under_way() const = 0;
};

}  // namespace sluice::broker
