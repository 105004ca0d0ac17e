// For tests: the names and values of the members of a plain struct. The code reads the struct's declaration and not its
// `io` function, so a test can compare the result of `io` with values that are known by name.
// Owner: tests/protocol/kafka.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>
#include <type_traits>
#include <utility>

namespace sluice::kafka::test {

namespace detail {

struct Anything {
  template <class T>
  operator T() const;
};
template <class T, std::size_t... I>
constexpr bool makes(std::index_sequence<I...>) {
  return requires { T{(static_cast<void>(I), Anything{})...}; };
}
/// The number of members of the aggregate T: the largest number of initialisers that it accepts.
template <class T, std::size_t N = 14>
constexpr std::size_t member_count() {
  if constexpr (N == 0 || makes<T>(std::make_index_sequence<N>{})) {
    return N;
  } else {
    return member_count<T, N - 1>();
  }
}

/// Returns `take(members...)`. A std::tuple for each of the hundreds of structs would take far longer to compile.
template <std::size_t N, class T, class Take>
constexpr auto with_members(T& v, Take take) {
  static_assert(N >= 1 && N <= 14);
  // clang-format off
  if constexpr (N == 1) { auto& [a] = v; return take(a); }
  else if constexpr (N == 2) { auto& [a, b] = v; return take(a, b); }
  else if constexpr (N == 3) { auto& [a, b, c] = v; return take(a, b, c); }
  else if constexpr (N == 4) { auto& [a, b, c, d] = v; return take(a, b, c, d); }
  else if constexpr (N == 5) { auto& [a, b, c, d, e] = v; return take(a, b, c, d, e); }
  else if constexpr (N == 6) { auto& [a, b, c, d, e, f] = v; return take(a, b, c, d, e, f); }
  else if constexpr (N == 7) { auto& [a, b, c, d, e, f, g] = v; return take(a, b, c, d, e, f, g); }
  else if constexpr (N == 8) { auto& [a, b, c, d, e, f, g, h] = v; return take(a, b, c, d, e, f, g, h); }
  else if constexpr (N == 9) { auto& [a, b, c, d, e, f, g, h, i] = v; return take(a, b, c, d, e, f, g, h, i); }
  else if constexpr (N == 10) { auto& [a, b, c, d, e, f, g, h, i, j] = v; return take(a, b, c, d, e, f, g, h, i, j); }
  else if constexpr (N == 11) { auto& [a, b, c, d, e, f, g, h, i, j, k] = v; return take(a, b, c, d, e, f, g, h, i, j, k); }
  else if constexpr (N == 12) { auto& [a, b, c, d, e, f, g, h, i, j, k, l] = v; return take(a, b, c, d, e, f, g, h, i, j, k, l); }
  else if constexpr (N == 13) { auto& [a, b, c, d, e, f, g, h, i, j, k, l, m] = v; return take(a, b, c, d, e, f, g, h, i, j, k, l, m); }
  else { auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n] = v; return take(a, b, c, d, e, f, g, h, i, j, k, l, m, n); }
  // clang-format on
}

template <class T>
struct Holder {
  T value;
};
#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-var-template"
#pragma clang diagnostic ignored "-Wundefined-internal"
#endif
/// Only declared, for the names of its members, and never defined.
template <class T>
extern const Holder<T> kNamed;

struct Pointer {
  const void* pointer;
};

/// The compiler writes `... = Pointer{&kNamed<...>.value.NAME}` into the function's name.
template <auto Member>
consteval std::string_view member_name() {
  std::string_view text = __PRETTY_FUNCTION__;
  std::size_t end = std::min(text.size(), text.find("; std::string_view"));  // g++ appends this
  const auto is_name = [&](char c) {
    return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  while (end > 0 && !is_name(text[end - 1])) --end;
  std::size_t begin = end;
  while (begin > 0 && is_name(text[begin - 1])) --begin;
  return text.substr(begin, end - begin);
}

template <class T, std::size_t... I>
consteval std::array<std::string_view, sizeof...(I)> names_of(std::index_sequence<I...>) {
  constexpr auto kPointers = with_members<sizeof...(I)>(
      kNamed<T>.value, [](const auto&... members) { return std::array<Pointer, sizeof...(I)>{Pointer{&members}...}; });
  return {member_name<kPointers[I]>()...};
}
#ifdef __clang__
#pragma clang diagnostic pop
#endif

}  // namespace detail

/// Calls `visit(name, member)` for each member of `v`, in the order of declaration. `v` may be const.
template <class T, class Visit>
void for_each_member(T& v, Visit&& visit) {
  using Plain = std::remove_const_t<T>;
  constexpr std::size_t kCount = detail::member_count<Plain>();
  static constexpr auto kNames = detail::names_of<Plain>(std::make_index_sequence<kCount>{});
  std::size_t nth = 0;
  detail::with_members<kCount>(v, [&](auto&... members) { (visit(kNames[nth++], members), ...); });
}

}  // namespace sluice::kafka::test
