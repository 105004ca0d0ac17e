// Requests between clients, with deadlines. They are never stored on
// disk. Client::request() sends them, and Client::serve() answers them.
#pragma once

#include <sluice/handler.h>
#include <sluice/pending.h>
#include <sluice/record.h>

#include <chrono>
#include <functional>

namespace sluice {

/// A header that owns its bytes.
struct OwnedHeader {
  std::string key = {}, value = {};
};

/// A request to the services of a subject.
struct Request {
  std::string subject = {};  ///< [a-zA-Z0-9._-]
  std::string body = {};
  std::vector<OwnedHeader> headers = {};
  std::string versions = {};  ///< only for servers that have registered a version in this range, such as `1.5.*`
  std::string key = {};       ///< requests with one key go to the same part of the service's split
};

/// The answer of a service.
struct Reply {
  std::string body = {};
  std::vector<OwnedHeader> headers = {};
};

/// A request that needs an answer, at once or later, from any thread.
/// If it is destroyed without an answer, the caller gets an error.
class Invocation {
 public:
  Invocation();
  Invocation(Invocation&&) noexcept;
  Invocation& operator=(Invocation&&) noexcept;
  ~Invocation();

  /// The caller's data. The bytes live as long as this Invocation, even after it was moved from or
  /// answered. So one call's arguments may use the body and also move the Invocation into a callback.
  std::string_view body() const;
  /// The caller's headers. They live as long as the body.
  std::span<const OwnedHeader> headers() const;
  /// The caller's principal, such as `User:shop` or `User:ANONYMOUS`. The broker sets it, so a caller can't forge it.
  /// It lives as long as the body.
  std::string_view caller() const;
  /// The rest of the caller's timeout when the request arrived.
  std::chrono::milliseconds time_left() const;
  /// Sends the answer. Only the first call of reply() or fail() counts.
  void reply(std::string_view body, std::vector<OwnedHeader> headers = {}) const;
  /// Answers with an error of the service. The caller gets service_error with this code and message.
  void fail(std::int32_t code, std::string_view message) const;

  struct Impl;
  explicit Invocation(std::shared_ptr<Impl> impl);

 private:
  std::shared_ptr<Impl> impl_;
  bool answers_ = false;  ///< false if moved from; the end of this object is the end of the request
};

/// The subject that a service answers, and its limit.
struct ServeOptions {
  std::string subject = {};
  std::uint32_t max_in_flight = 64;  ///< further ones go to other services, or fail with responders_busy
  /// Called on the library's thread if the broker ends the service for good, for example because the user has lost the
  /// right to serve. Without a function, the library logs an error.
  std::function<void(const Error&)> on_end = {};
  /// The number of threads that run the handler, at most 1,024. There it may block. 0: the library's thread runs it.
  std::uint32_t workers = 0;
  /// Runs the handler's tasks in place of own threads. It must only queue the task.
  Callback<void(Callback<void()>)> executor = {};
};

/// A type for variables that hold a handler of Client::serve().
using Handler = std::function<void(Invocation)>;

namespace sluice_detail {
/// A text or a Reply is the answer. Any other success is an empty one.
template <>
struct HandlerValues<HandlerOf::serve> {
  using Outcome = Result<Reply>;
  template <class T>
  static constexpr bool kUses = std::is_same_v<T, Reply> || std::is_same_v<T, std::string> ||
                                std::is_same_v<T, std::string_view> || std::is_same_v<T, const char*>;
  template <class T = Reply>
  static Outcome success([[maybe_unused]] T value = {}) {
    if constexpr (std::is_same_v<T, Reply>)
      return value;
    else if constexpr (std::is_same_v<T, const char*>)
      return Reply{value != nullptr ? value : ""};
    else if constexpr (kUses<T>)
      return Reply{std::string(std::move(value))};
    else
      return Reply();
  }
};
using AnyRequestHandler = AnyHandler<HandlerOf::serve, Invocation>;
}  // namespace sluice_detail

/// A service. It continues after a lost connection. Copies are handles of one service. If there are none, the service
/// continues until the client closes. The client then waits until the service has answered the requests that it has.
class Responder {
 public:
  /// An object without a service. Client::serve() makes usable ones.
  Responder() = default;
  /// Accepts no more requests. Earlier ones may still be answered.
  Pending<void> close() const;

  struct Impl;
  explicit Responder(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice
