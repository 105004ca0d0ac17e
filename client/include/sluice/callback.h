// A function to call later. It may own the data that it needs, even if that can't be copied.
#pragma once

#if __cplusplus < 201709L
#error "Sluice's headers need C++20: compile with -std=c++20, or set CMAKE_CXX_STANDARD to 20"
#endif

#include <atomic>
#include <cstddef>
#include <memory>
#include <type_traits>
#include <utility>

namespace sluice {

namespace sluice_detail {
/// Shares one function object among copies. It is no template, because std::shared_ptr would give
/// the compiler some thirty functions more for each lambda.
class SharedFunction {
 public:
  struct Counted {
    virtual ~Counted() = default;
    std::atomic<std::size_t> holders{1};
  };

  SharedFunction() = default;
  explicit SharedFunction(Counted* first) noexcept : counted_(first) {}
  SharedFunction(const SharedFunction& other) noexcept : counted_(other.counted_) {
    if (counted_ != nullptr) counted_->holders.fetch_add(1, std::memory_order_relaxed);
  }
  SharedFunction(SharedFunction&& other) noexcept : counted_(std::exchange(other.counted_, nullptr)) {}
  SharedFunction& operator=(SharedFunction other) noexcept {
    std::swap(counted_, other.counted_);
    return *this;
  }
  ~SharedFunction() {
    if (counted_ != nullptr && counted_->holders.fetch_sub(1, std::memory_order_acq_rel) == 1) delete counted_;
  }
  Counted* get() const noexcept { return counted_; }

 private:
  Counted* counted_ = nullptr;
};

/// Checks function pointers, and wrappers of functions such as std::function.
template <class F>
bool is_no_function(const F& callable) {
  if constexpr (std::is_pointer_v<F> || requires {
                  callable.operator bool();
                  callable == nullptr;
                })
    return callable == nullptr;
  else
    return false;
}
}  // namespace sluice_detail

template <class Signature>
class Callback;

/// Holds any function object with this signature, or none. An empty std::function and a null function pointer
/// count as none. Copies share one function object. Calling a Callback without a function does nothing.
template <class R, class... Args>
class Callback<R(Args...)> {
 public:
  Callback() = default;
  Callback(std::nullptr_t) {}
  template <class F, class = std::enable_if_t<!std::is_same_v<std::decay_t<F>, Callback> &&
                                              std::is_invocable_r_v<R, std::decay_t<F>&, Args...>>>
  Callback(F&& callable)
      : held_(sluice_detail::is_no_function(callable) ? nullptr
                                                      : new Held<std::decay_t<F>>(std::forward<F>(callable))) {}

  explicit operator bool() const { return held_.get() != nullptr; }
  friend bool operator==(const Callback& callback, std::nullptr_t) { return !callback; }
  R operator()(Args... args) const {
    if constexpr (requires { R(); })
      if (!*this) return R();
    return static_cast<Base*>(held_.get())->call(std::forward<Args>(args)...);
  }

 private:
  struct Base : sluice_detail::SharedFunction::Counted {
    virtual R call(Args... args) = 0;
  };
  template <class F>
  struct Held final : Base {
    template <class G>
    explicit Held(G&& callable) : function(std::forward<G>(callable)) {}
    R call(Args... args) override { return function(std::forward<Args>(args)...); }
    F function;
  };

  sluice_detail::SharedFunction held_;
};

}  // namespace sluice
