// The calls of buckets are chains of steps on the loop's thread. Each step gets a `Done`, and calls it once.
//
// Invariant: only the step under way holds the rest of its chain, and no member does. So a chain that the client's end
// cuts off is destroyed, and its Pending gets `closed`. Chains hold no handles, so the program has the last one.
// Owner: client/core/objects.
#pragma once

#include <fmt/format.h>
#include <sluice/objects.h>

#include "client/core/core.h"
#include "protocol/base/size_text.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/object_row.h"

namespace sluice::objects {

using sluice_key_value::KeyValueEntry, sluice_key_value::KeyValueWrite;
using CorePtr = std::shared_ptr<Core>;
using BucketPtr = std::shared_ptr<Bucket::Impl>;

/// The rest of a chain. Copies share one function. A Callback would instantiate a shared_ptr for each step, and so
/// take much longer to compile.
template <class T>
class Done {
 public:
  template <class Function>
  Done(Function function) : Done(Held(std::move(function))) {}
  void operator()(Result<T> outcome) const { (*held_)(std::move(outcome)); }

 private:
  using Held = UniqueFunction<void(Result<T>)>;
  explicit Done(Held held) : held_(std::make_shared<Held>(std::move(held))) {}

  std::shared_ptr<Held> held_;
};

/// Returns a callback for any thread. It calls `done` in a later turn of the loop.
template <class T>
Done<T> on_loop(const CorePtr& core, Done<T> done) {
  return [core, done = std::move(done)](Result<T> outcome) mutable {
    if (core->handles.expired()) return;
    core->runtime->post([done = std::move(done), outcome = std::move(outcome)]() mutable { done(std::move(outcome)); });
  };
}

template <class T>
void await(const CorePtr& core, const Pending<T>& pending, std::type_identity_t<Done<T>> done) {
  pending.then(on_loop<T>(core, std::move(done)));
}

/// Returns a callback that passes an error to `done`, and a value to `next`.
template <class T, class Next>
auto or_fail(Done<T> done, Next next) {
  return [done = std::move(done), next = std::move(next)](auto outcome) mutable -> void {
    if (!outcome) return done(outcome.error());
    sluice_detail::call_with_value(std::move(outcome), next);
  };
}

/// Returns a callback that keeps `owner` alive.
template <class T>
Done<T> keeping(std::shared_ptr<const void> owner, Done<T> done) {
  return [owner = std::move(owner), done = std::move(done)](Result<T> outcome) { done(std::move(outcome)); };
}

/// Returns a callback that gives the program a handle of an upload or a reader.
template <class Handle>
Done<std::shared_ptr<typename Handle::Impl>> as_handle(const Done<Handle>& done) {
  return or_fail(done, [done](const auto& impl) { done(Handle(handle_of(*impl->bucket->core, impl))); });
}

/// From every thread: begins a chain.
template <class T>
Pending<T> start_call(const CorePtr& core, UniqueFunction<void(const Done<T>&)> first) {
  auto pending = core->pending<T>();
  if (!core->runtime->inherited())
    core->post([first = std::move(first), done = Done<T>(pending.finisher())]() mutable { first(done); });
  return pending;
}

/// Adds a producer or a subscriber to the list of those that the client's close() ends. false: the client has ended.
template <class T>
bool enlist(Core& core, std::vector<std::shared_ptr<T>>& list, std::shared_ptr<T> one) {
  if (core.ended) return false;
  const std::lock_guard lock(core.mutex);
  list.push_back(std::move(one));
  return true;
}

/// An error whose message has its own advice. `predicate` continues "the bucket 'NAME' ".
inline Error bucket_error(ErrorCode code, std::string_view bucket, std::string_view predicate) {
  return make_error(code, fmt::format("the bucket '{}' {}", bucket, predicate))
      .with_detail({ErrorCause::bucket, std::string(bucket)});
}

inline Error client_closed() { return make_error(ErrorCode::closed, "the client was closed"); }

}  // namespace sluice::objects
