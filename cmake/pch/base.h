// The precompiled header of most units: the standard library, fmt, and the headers of protocol/base that nearly all use.
// It hides missing includes, so tests/structure/check_alone.py compiles each file without it.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <variant>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/check.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/log.h"
#include "protocol/base/record_batch.h"
#include "protocol/base/unique_function.h"
#include "protocol/base/words.h"

namespace sluice::pch {

template <class T>
void use_value(T value) {
  base::Result<T> result = value, failed = fail(Errc::internal, "");
  result = std::move(failed);
  std::optional<T> optional = *result;
  optional = std::move(value);
  std::vector<T> list{*optional}, copy = list;
  list.push_back(*optional);
  list.push_back(std::move(*optional));
  list.insert(list.end(), copy.begin(), copy.end());
  list.reserve(1);
  list.resize(1);
  copy = list;
  list = std::move(copy);
}

/// Nothing calls it. It instantiates the templates that most units use, so the compiler does that only once.
inline std::string use_templates(const std::string& text, std::string_view view) {
  use_value(text);
  use_value(view);
  use_value(std::byte{});
  use_value(std::int32_t{});
  use_value(std::int64_t{});
  use_value(std::uint64_t{});
  use_value(SharedBytes{});
  use_value(NodeId{});
  std::vector<base::Result<void>> results(1);
  results.push_back(fail(text, base::Error{}));
  std::optional<base::Error> error = results.front().error();
  UniqueFunction<void(base::Result<void>)> done = [work = UniqueFunction<void()>()](base::Result<void>) mutable {
    work();
  };
  done(fail(*error));
  std::set<std::string> names{text};
  names.insert(text);
  std::map<std::string, std::string> map{{text, text}};
  map[text] = std::to_string(*std::make_shared<int>()) + text + "a";
  return fmt::format("{} {} {} {} {} {} {} {}", text, view, "a", 1, 1U, std::int64_t{}, std::uint64_t{}, 0.5);
}

}  // namespace sluice::pch
