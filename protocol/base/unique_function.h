// A move-only callable, like std::move_only_function of C++23. Completions own the data that they need
// (buffers, promises of a reply), so they can't be copied. Callables of up to five pointers are stored inline.
#pragma once

#include <cstddef>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

#include "protocol/base/check.h"

namespace sluice {

template <class Signature>
class UniqueFunction;

template <class R, class... Args>
class UniqueFunction<R(Args...)> {
 public:
  UniqueFunction() = default;
  UniqueFunction(std::nullptr_t) {}

  // Plain expressions and functions take the compiler much less time than std::is_invocable_r and lambdas.
  template <class F, class D = std::decay_t<F>, class = std::enable_if_t<!std::is_same_v<D, UniqueFunction>>,
            class Given = decltype(std::declval<D&>()(std::declval<Args>()...)),
            class = std::enable_if_t<std::is_void_v<R> || std::is_convertible_v<Given, R>>>
  UniqueFunction(F&& callable) {
    if constexpr (fits_inline<D>) {
      ::new (static_cast<void*>(storage_)) D(std::forward<F>(callable));
      ops_ = &Inline<D>::kOps;
    } else {
      ::new (static_cast<void*>(storage_)) void*(new D(std::forward<F>(callable)));
      ops_ = &OnHeap<D>::kOps;
    }
  }

  UniqueFunction(UniqueFunction&& other) noexcept { take(other); }
  UniqueFunction& operator=(UniqueFunction&& other) noexcept {
    if (this != &other) {
      reset();
      take(other);
    }
    return *this;
  }
  UniqueFunction(const UniqueFunction&) = delete;
  UniqueFunction& operator=(const UniqueFunction&) = delete;
  ~UniqueFunction() { reset(); }

  explicit operator bool() const { return ops_ != nullptr; }

  R operator()(Args... args) {
    CHECK(ops_ != nullptr, "an empty function was called");
    return ops_->call(storage_, std::forward<Args>(args)...);
  }

 private:
  static constexpr std::size_t kInlineSize = 5 * sizeof(void*);
  struct Ops {
    R (*call)(void*, Args&&...);
    void (*move)(void* to, void* from);
    void (*destroy)(void*);
  };
  template <class D>
  static constexpr bool fits_inline =
      sizeof(D) <= kInlineSize && alignof(D) <= alignof(std::max_align_t) && noexcept(D(std::declval<D>()));
  template <class D>
  struct Inline {
    static R call(void* s, Args&&... args) { return (*static_cast<D*>(s))(std::forward<Args>(args)...); }
    static void move(void* to, void* from) {
      ::new (to) D(std::move(*static_cast<D*>(from)));
      static_cast<D*>(from)->~D();
    }
    static void destroy(void* s) { static_cast<D*>(s)->~D(); }
    static constexpr Ops kOps{call, move, destroy};
  };
  static void move_pointer(void* to, void* from) { ::new (to) void*(*static_cast<void**>(from)); }
  template <class D>
  struct OnHeap {
    static R call(void* s, Args&&... args) {
      return (*static_cast<D*>(*static_cast<void**>(s)))(std::forward<Args>(args)...);
    }
    static void destroy(void* s) { delete static_cast<D*>(*static_cast<void**>(s)); }
    static constexpr Ops kOps{call, move_pointer, destroy};
  };

  void take(UniqueFunction& other) {
    if (other.ops_ == nullptr) return;
    other.ops_->move(storage_, other.storage_);
    ops_ = std::exchange(other.ops_, nullptr);
  }
  void reset() {
    if (ops_ != nullptr) std::exchange(ops_, nullptr)->destroy(storage_);
  }

  alignas(std::max_align_t) std::byte storage_[kInlineSize];
  const Ops* ops_ = nullptr;
};

}  // namespace sluice
