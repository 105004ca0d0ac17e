// The one form of all handlers: those of Client::subscribe(), work(), process() and serve().
//
// A handler is any function object, also one that can't be copied. It may return any Result as its outcome: a value or
// `{}` if it has done its work, or an Error. Or it returns nothing. Each call says what follows from that.
#pragma once

#include <sluice/callback.h>
#include <sluice/error.h>

#include <type_traits>
#include <utility>

namespace sluice::sluice_detail {

enum class HandlerOf : std::uint8_t { subscribe, work, process, serve };

template <class T>
inline constexpr bool kIsResult = false;
template <class T>
inline constexpr bool kIsResult<Result<T>> = true;

/// Says which values of a handler a call uses. Most calls need only its success.
template <HandlerOf call>
struct HandlerValues {
  using Outcome = Result<void>;
  template <class T>
  static constexpr bool kUses = false;
  static Outcome success(const auto&...) { return {}; }
};

/// Holds a handler, or none. It takes any argument, so that a wrong one gets a single line from the compiler.
template <HandlerOf call, class... Args>
struct AnyHandler {
  using Values = HandlerValues<call>;
  using Outcome = typename Values::Outcome;

  AnyHandler() = default;
  AnyHandler(std::nullptr_t) {}
  template <class F>
  AnyHandler(F handler) {
    if constexpr (std::is_invocable_v<F&, Args...>)
      hold<F, Args&&...>(handler);
    else if constexpr (std::is_invocable_v<F&, Args&...>)
      hold<F, Args&...>(handler);
    else
      require<F, false>();
  }
  explicit operator bool() const { return static_cast<bool>(function); }

  Callback<Outcome(Args...)> function;
  bool returns_outcome = false;

 private:
  template <class F, class... Passed>
  void hold(F& handler) {
    using Returned = std::decay_t<std::invoke_result_t<F&, Passed...>>;
    constexpr bool kIsOutcome =
        kIsResult<Returned> || std::is_same_v<Returned, Error> || Values::template kUses<Returned>;
    require<F, kIsOutcome || std::is_void_v<Returned> || call == HandlerOf::serve>();  // serve() ignores other values
    if (is_no_function(handler)) return;
    returns_outcome = kIsOutcome;
    function = [held = std::move(handler)](Args&&... args) mutable -> Outcome {
      if constexpr (kIsOutcome) {
        return outcome_of(held(static_cast<Passed>(args)...));
      } else {
        static_cast<void>(held(static_cast<Passed>(args)...));
        return Values::success();
      }
    };
  }
  template <class Returned>
  static Outcome outcome_of(Returned returned) {
    if constexpr (std::is_same_v<Returned, Outcome> || std::is_same_v<Returned, Error>)
      return returned;
    else if constexpr (std::is_same_v<Returned, Result<void>>)
      return returned ? Values::success() : returned.error();
    else if constexpr (kIsResult<Returned>)
      return returned ? Values::success(std::move(*returned)) : returned.error();
    else
      return Values::success(std::move(returned));
  }
  template <class F, bool fits>
  static void require() {
    if constexpr (call == HandlerOf::subscribe)
      static_assert(
          fits,
          "the handler of subscribe() takes (const sluice::Record&), and returns sluice::Result<void> or nothing");
    else if constexpr (call == HandlerOf::work)
      static_assert(fits,
                    "the handler of work() takes (const sluice::Job&), and returns sluice::Result<void> or nothing");
    else if constexpr (call == HandlerOf::process)
      static_assert(fits,
                    "the handler of process() takes (const sluice::Record&, sluice::Transaction&), and returns "
                    "sluice::Result<void> or nothing");
    else
      static_assert(
          fits,
          "the handler of serve() takes (const sluice::Invocation&), and returns sluice::Result<void> or nothing");
  }
};

}  // namespace sluice::sluice_detail
