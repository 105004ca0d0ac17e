// Coroutines: awaits any call of the library under Asio. This is the only header that includes Asio.
//
//   asio::awaitable<void> sell(sluice::Producer producer) {
//     auto sent = co_await sluice::async(producer.publish("orders", {.value = "created"}));
//     if (!sent) std::cerr << sent.error().text() << '\n';
//   }
//
// g++ 12 miscompiles coroutines. With the Asio of Debian 12, clang needs -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE.
// All compilers need -DASIO_STANDALONE. Destroying the io_context cancels the calls that it awaits.
//
// An awaited call can be cancelled, for example by a timer that is awaited at the same time:
//   co_await (sluice::async(subscriber.next()) || timer.async_wait(asio::use_awaitable))
// That ends the wait and loses no record. Other calls may take effect
// even if they are cancelled (Pending::cancel()). This needs Asio 1.19.
//
// The coroutine continues on its own executor. With WhenFull::block, publish() blocks if the
// buffer is full. So choose WhenFull::fail, and await producer.room() after the error buffer_full.
#pragma once

#include <sluice/pending.h>

#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
#pragma message "g++ 12 miscompiles co_await with temporaries: use clang 15, g++ 13, or later ones"
#endif

#include <asio/version.hpp>
#if ASIO_VERSION >= 101900
#include <asio/associated_cancellation_slot.hpp>
#endif
#include <asio/async_result.hpp>
#include <asio/awaitable.hpp>
#ifndef ASIO_HAS_CO_AWAIT
#error "Asio found no coroutines: compile with -DASIO_HAS_CO_AWAIT -DASIO_HAS_STD_COROUTINE"
#endif
#include <asio/execution_context.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>
#include <map>

namespace sluice {

namespace sluice_detail {
/// Owns the coroutines that one io_context has suspended for the library, so that none outlives it.
class AwaitedCalls final : public asio::execution_context::service {
 public:
  static inline asio::execution_context::id id;
  explicit AwaitedCalls(asio::execution_context& context) : service(context) {}

  /// Returns a function that calls `resume`, unless the context has ended. Its end calls `cancel`.
  Callback<void()> add(Callback<void()> resume, Callback<void()> cancel) {
    const std::lock_guard lock(calls_->mutex);
    calls_->waiting[++calls_->count] = {std::move(resume), std::move(cancel)};
    return [calls = calls_, number = calls_->count] {
      const std::lock_guard until_posted(calls->mutex);
      if (const auto call = calls->waiting.extract(number)) call.mapped().first();
    };
  }

 private:
  struct Calls {
    std::recursive_mutex mutex;  ///< the end of one call may complete another
    std::uint64_t count = 0;
    std::map<std::uint64_t, std::pair<Callback<void()>, Callback<void()>>> waiting;
  };
  void shutdown() override {
    std::unique_lock lock(calls_->mutex);
    const auto left = std::exchange(calls_->waiting, {});
    lock.unlock();
    for (const auto& [number, call] : left) call.second();
  }

  const std::shared_ptr<Calls> calls_ = std::make_shared<Calls>();
};
}  // namespace sluice_detail

template <class T>
asio::awaitable<Result<T>> async(Pending<T> pending) {
  return asio::async_initiate<const asio::use_awaitable_t<>&, void(Result<T>)>(
      [](auto handler, Pending<T> waited) {
        auto executor = asio::get_associated_executor(handler);
        auto work = asio::make_work_guard(executor);
#if ASIO_VERSION >= 101900
        auto slot = asio::get_associated_cancellation_slot(handler);
        if (slot.is_connected()) slot.assign([waited](asio::cancellation_type) mutable { waited.cancel(); });
#endif
        // Take the outcome on the executor: the call may still be cancelled until then.
        auto call = [handler = std::move(handler), work = std::move(work), executor, waited]() mutable {
          asio::post(executor,
                     [handler = std::move(handler), waited = std::move(waited)]() mutable { handler(waited.get()); });
          work.reset();
        };
        auto& calls = asio::use_service<sluice_detail::AwaitedCalls>(asio::query(executor, asio::execution::context));
        waited.when_ready(calls.add(std::move(call), [waited] { waited.cancel(); }));
      },
      asio::use_awaitable, std::move(pending));
}

}  // namespace sluice
