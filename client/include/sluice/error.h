// Errors are values: a code, a message, and advice. The library throws no exceptions.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>  // programs of earlier releases may rely on this include

namespace sluice {

/// Numbers from 100 on are those of the protocol (docs/internals/protocol.md). They never change.
enum class ErrorCode : std::uint16_t {
  // Errors of this library.
  not_connected = 1,    ///< no node could be reached in time
  connection_lost = 2,  ///< before the answer came: the call may have taken effect
  closed = 3,           ///< the client, producer or subscriber was closed
  buffer_full = 4,      ///< the producer's buffer is full
  dropped = 5,          ///< newer messages replaced it in a full buffer
  outcome_unknown = 6,  ///< sent, but without an answer in time: it may have been published
  would_deadlock = 7,   ///< a blocking call within a callback of the library
  decode_failed = 8,    ///< the bytes of a record are not of the typed topic's type
  service_error = 9,    ///< the responder returned its own error
  encode_failed = 10,   ///< a value could not be encoded for a typed topic
  cancelled = 11,       ///< the program ended the wait: the call may still take effect
  aborted = 12,         ///< the transaction has no effect

  malformed = 100,
  corrupt = 101,
  unsupported = 102,
  invalid_argument = 103,
  too_large = 104,
  unsupported_version = 105,
  protocol_violation = 106,
  offset_out_of_range = 200,
  offset_not_available = 201,
  unknown_topic = 202,
  unknown_topic_id = 203,
  topic_exists = 204,
  invalid_topic = 205,
  invalid_partitions = 206,
  invalid_replication = 207,
  invalid_setting = 208,
  fenced_leader_epoch = 209,
  unknown_leader_epoch = 210,
  out_of_order_sequence = 300,
  invalid_producer_epoch = 301,
  duplicate_sequence = 302,
  invalid_timestamp = 303,
  invalid_record = 304,
  unknown_transaction = 305,
  fenced = 306,  ///< another writer has taken the transactional id
  concurrent_transactions = 307,
  invalid_transaction_state = 308,
  invalid_transaction_timeout = 309,
  not_in_transaction = 310,
  not_verified = 311,
  not_attempted = 312,
  unstable_position = 313,
  not_leader = 400,
  leadership_lost = 401,
  not_ready = 402,
  busy = 500,
  no_space = 501,
  limit_reached = 502,
  timed_out = 503,
  shutting_down = 504,
  no_responders = 600,
  responders_busy = 601,
  responder_gone = 602,
  unknown_group = 700,
  group_not_empty = 701,
  group_full = 702,
  unknown_member = 703,
  fenced_member_epoch = 704,
  stale_member_epoch = 705,
  fenced_instance = 706,
  unreleased_instance = 707,
  unknown_queue = 710,
  queue_exists = 711,
  name_taken = 712,       ///< queues and consumer groups share their names
  lease_lost = 713,       ///< the worker does not hold the job, which may run again
  unauthenticated = 800,  ///< the broker requires a login, or refuses this one
  unauthorized = 801,     ///< the user lacks a right; the message has the command that grants it
  io_error = 900,
  not_found = 901,
  in_use = 902,
  conflict = 903,  ///< a key does not have the revision that its write expects
  internal = 999,
};

/// The code's name in the enumeration above.
std::string_view error_name(ErrorCode code);

/// Tells errors of one code apart where their remedies differ. A later broker may send further numbers.
enum class ErrorCause : std::uint32_t {
  none = 0,
  damaged_partition = 1,  ///< the partition has stopped serving after a disk error
  user_limit = 2,         ///< the user has taken its share of connections, partitions or bytes
  name_lookup = 3,        ///< the host's name has no address, or no name server answers
  tls_handshake = 4,      ///< the server has no TLS, or the handshake has failed
  bad_certificate = 5,    ///< the server's certificate has expired, has another name, or is not valid otherwise
  unknown_ca = 6,         ///< the server's certificate is from no trusted CA
  other_ca = 7,           ///< the server's certificate is not from the CA with the given hash
  unknown_partition = 8,  ///< the topic has no such partition, or the subscriber does not read it
  // No broker sends the following ones.
  slow_handshake = 1000,    ///< the broker accepts connections, and has not finished the TLS handshake
  open_transaction = 1001,  ///< a transaction may hold back the records that the call waits for
  bucket = 1002,            ///< a rule or the state of a bucket; the message has the remedy
};

/// The permission that a call lacks. Error::subject() is the name of the resource.
struct MissingRight {
  std::string operation = {};  ///< such as `read` or `write`
  std::string resource = {};   ///< the type, such as `topic`, `group` or `cluster`
  std::string grant = {};      ///< the flags of `sluice auth allow` that give it; empty = it needs another command
};

/// The fields that only some errors have. Read them through the functions of Error.
struct ErrorDetail {
  ErrorCause cause = ErrorCause::none;
  std::string subject = {};
  MissingRight missing_right = {};
};

/// An error of the library. Its texts are for people and may change, so a program decides by the other fields.
struct Error {
  ErrorCode code = ErrorCode::internal;
  std::string message = {};                        ///< what happened, and to what
  bool retriable = false;                          ///< the same call may succeed later
  std::int32_t service_code = 0;                   ///< with service_error: the responder's own code
  std::shared_ptr<const ErrorDetail> detail = {};  ///< may be null

  /// Why it has happened, if the code does not say enough.
  ErrorCause cause() const;
  /// The key, bucket or denied resource that the error is about. Empty if it names none.
  std::string_view subject() const;
  /// Null unless the broker has explained a denial. It explains the first 16 of a request.
  const MissingRight* missing_right() const;
  /// Returns this error with another message.
  Error with_message(std::string other) const;
  /// Returns this error with other details.
  Error with_detail(ErrorDetail other) const;
  /// Returns this denial with the advice to grant `flags`, for a caller that knows all the rights that it needs.
  /// Any other error stays as it is.
  Error with_grant(std::string_view flags) const;

  /// Advice in a few words: the next thing to do. It is empty if the message has the remedy.
  std::string_view advice() const;
  /// The complete text for people: `message (name): advice`.
  std::string text() const;
  /// Writes text(). It is a template, so that a program's own operator wins.
  template <class Traits>
  friend std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out, const Error& error) {
    return out << error.text();
  }
};

namespace sluice_detail {
/// Reports the wrong use of a result, and ends the program. `held` is the error that the result has, if any.
[[noreturn]] void end_program(const Error* held);
}  // namespace sluice_detail

#if defined(__has_cpp_attribute)
#if __has_cpp_attribute(clang::lifetimebound)
#define SLUICE_LIFETIMEBOUND [[clang::lifetimebound]]  // clang warns if a part of a temporary outlives it
#endif
#endif
#ifndef SLUICE_LIFETIMEBOUND
#define SLUICE_LIFETIMEBOUND
#endif

template <class T>
class Result;

namespace sluice_detail {
/// Calls `function` with the value of a result, or without arguments for a Result<void>.
template <class R, class F>
decltype(auto) call_with_value(R&& result, F&& function) {
  if constexpr (std::is_void_v<typename std::remove_cvref_t<R>::value_type>)
    return std::invoke(std::forward<F>(function));
  else if constexpr (std::is_lvalue_reference_v<R>)
    return std::invoke(std::forward<F>(function), *result);
  else
    return std::invoke(std::forward<F>(function), std::move(*result));
}

/// The members of std::expected that all results have.
template <class Self>
class ResultMembers {
 public:
  using error_type = Error;

  /// Whether the call succeeded, like operator bool.
  bool has_value() const { return self().ok(); }
  /// Returns the error, or `other` if there is none.
  Error error_or(Error other) const { return has_value() ? std::move(other) : Error(self().error()); }
  /// Returns the Result of `next(value)`, or this error.
  template <class F>
  auto and_then(F&& next) & {
    return chain(self(), std::forward<F>(next));
  }
  template <class F>
  auto and_then(F&& next) const& {
    return chain(self(), std::forward<F>(next));
  }
  template <class F>
  auto and_then(F&& next) && {
    return chain(std::move(self()), std::forward<F>(next));
  }
  /// Returns a Result with `change(value)`, or with this error.
  template <class F>
  auto transform(F&& change) & {
    return map(self(), std::forward<F>(change));
  }
  template <class F>
  auto transform(F&& change) const& {
    return map(self(), std::forward<F>(change));
  }
  template <class F>
  auto transform(F&& change) && {
    return map(std::move(self()), std::forward<F>(change));
  }
  /// Returns this value, or the Result of `recover(error)`.
  template <class F>
  Self or_else(F&& recover) const& {
    return Self(self()).or_else(std::forward<F>(recover));
  }
  template <class F>
  Self or_else(F&& recover) && {
    if (has_value()) return std::move(self());
    return std::invoke(std::forward<F>(recover), self().error());
  }
  /// Returns this value, or the Error that `change(error)` returns.
  template <class F>
  Self transform_error(F&& change) const& {
    return or_else(std::forward<F>(change));
  }
  template <class F>
  Self transform_error(F&& change) && {
    return std::move(*this).or_else(std::forward<F>(change));
  }
  /// Exchanges two results.
  void swap(Self& other) noexcept(std::is_nothrow_swappable_v<Self>) { std::swap(self(), other); }

 private:
  friend Self;
  ResultMembers() = default;
  Self& self() { return static_cast<Self&>(*this); }
  const Self& self() const { return static_cast<const Self&>(*this); }
  template <class R, class F>
  static auto chain(R&& result, F&& next) {
    using Next = std::remove_cvref_t<decltype(call_with_value(std::forward<R>(result), std::forward<F>(next)))>;
    if (!result) return Next(result.error());
    return Next(call_with_value(std::forward<R>(result), std::forward<F>(next)));
  }
  template <class R, class F>
  static auto map(R&& result, F&& change) {
    using Value = std::remove_cvref_t<decltype(call_with_value(std::forward<R>(result), std::forward<F>(change)))>;
    if (!result) return Result<Value>(result.error());
    if constexpr (std::is_void_v<Value>) {
      call_with_value(std::forward<R>(result), std::forward<F>(change));
      return Result<Value>();
    } else {
      return Result<Value>(call_with_value(std::forward<R>(result), std::forward<F>(change)));
    }
  }
};
}  // namespace sluice_detail

/// A value or an Error. `if (result) use(*result); else report(result.error());` If a program takes
/// the value without a check and there is only an error, the program ends with that error's text.
/// It has the members of std::expected, such as value_or(), and_then(), transform() and or_else().
template <class T>
class [[nodiscard]] Result : public sluice_detail::ResultMembers<Result<T>> {
 public:
  /// The type of the value.
  using value_type = T;

  Result(T value) : held_value_(std::move(value)), ok_(true) {}
  Result(Error error) : held_error_(std::move(error)), ok_(false) {}
  /// A result can be copied and assigned if its value can.
  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
      : sluice_detail::ResultMembers<Result>(), ok_(other.ok_) {
    if (ok_)
      ::new (storage()) T(other.held_value_);
    else
      ::new (storage()) Error(other.held_error_);
  }
  /// See above.
  Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) : ok_(other.ok_) {
    if (ok_)
      ::new (storage()) T(std::move(other.held_value_));
    else
      ::new (storage()) Error(std::move(other.held_error_));
  }
  /// See above.
  Result& operator=(const Result& other)
    requires std::is_copy_constructible_v<T> && std::is_copy_assignable_v<T>
  {
    if (this != &other) *this = Result(other);
    return *this;
  }
  /// See above.
  Result& operator=(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T> &&
                                             std::is_nothrow_move_assignable_v<T>)
    requires std::is_move_assignable_v<T>
  {
    if (ok_ && other.ok_) {
      held_value_ = std::move(other.held_value_);
    } else if (other.ok_) {
      emplace(std::move(other.held_value_));
    } else {
      Error error = std::move(other.held_error_);
      destroy();
      construct_error(std::move(error));
    }
    return *this;
  }
  ~Result() { destroy(); }

  explicit operator bool() const { return ok_; }
  /// Whether there is a value, like operator bool.
  bool ok() const { return ok_; }
  /// The value. Use it only if there is one. A temporary result returns the value itself,
  /// so `for (auto& r : *subscriber.poll(1s))` keeps it for as long as the loop runs.
  T& operator*() & { return *held(); }
  const T& operator*() const& { return *held(); }
  T operator*() && { return std::move(*held()); }
  T* operator->() SLUICE_LIFETIMEBOUND { return held(); }
  const T* operator->() const SLUICE_LIFETIMEBOUND { return held(); }
  /// The value, like operator*. It ends the program where std::expected throws.
  T& value() & { return *held(); }
  /// See above.
  const T& value() const& { return *held(); }
  /// See above.
  T value() && { return std::move(*held()); }
  /// Returns the value, or `other` if there is an error.
  template <class U = T>
  T value_or(U&& other) const& {
    return ok() ? *held() : static_cast<T>(std::forward<U>(other));
  }
  /// See above.
  template <class U = T>
  T value_or(U&& other) && {
    return ok() ? std::move(*held()) : static_cast<T>(std::forward<U>(other));
  }
  /// Replaces the value or the error with a new value. If its constructor throws, the result has an error.
  template <class... Args>
  T& emplace(Args&&... args) {
    destroy();
    Refill refill{this};
    ::new (storage()) T(std::forward<Args>(args)...);
    refill.result = nullptr;
    ok_ = true;
    return held_value_;
  }
  /// Whether there is a value, and it equals `other`.
  bool operator==(const T& other) const
    requires requires { other == other; }
  {
    return ok() && *held() == other;
  }
  /// The error. Use it only if there is no value.
  const Error& error() const {
    if (!ok_) return held_error_;
    sluice_detail::end_program(nullptr);
  }

 private:
  struct Refill {
    Result* result;
    ~Refill() {
      if (result != nullptr) result->construct_error({});
    }
  };

  void* storage() { return &held_error_; }
  void construct_error(Error error) {
    ::new (storage()) Error(std::move(error));
    ok_ = false;
  }
  void destroy() {
    if (ok_)
      held_value_.~T();
    else
      held_error_.~Error();
  }
  T* held() {
    if (ok_) return std::addressof(held_value_);
    sluice_detail::end_program(&held_error_);
  }
  const T* held() const { return const_cast<Result*>(this)->held(); }

  // A std::variant would give the compiler about a hundred functions more for each type.
  union {
    T held_value_;
    Error held_error_;
  };
  bool ok_;
};

/// Success, or an Error.
template <>
class [[nodiscard]] Result<void> : public sluice_detail::ResultMembers<Result<void>> {
 public:
  /// There is no value.
  using value_type = void;

  Result() = default;
  Result(Error error) : error_(std::move(error)) {}

  explicit operator bool() const { return !error_; }
  /// Whether the call succeeded, like operator bool.
  bool ok() const { return !error_; }
  /// Ends the program with the error's text if the call failed.
  void value() const {
    if (error_) sluice_detail::end_program(&*error_);
  }
  /// Replaces an error with success.
  void emplace() { error_.reset(); }
  /// The error. Use it only if the call failed.
  const Error& error() const {
    if (error_) return *error_;
    sluice_detail::end_program(nullptr);
  }

 private:
  std::optional<Error> error_;
};

}  // namespace sluice
