// Keeps many calls to the broker under way at once. Owner: client/cli/apply.
#pragma once

#include <sluice/pending.h>

#include <deque>
#include <functional>
#include <map>

#include "client/cli/owners/owners.h"

namespace sluice::cli::applying {

inline constexpr std::size_t kCallsAtOnce = 64;

/// Waits for a call that has begun.
using Answer = std::function<Result<void>()>;

template <class Value>
Answer answer_of(Pending<Value> pending, std::optional<ErrorCode> harmless = {}) {
  return [call = std::move(pending), harmless]() -> Result<void> {
    const auto result = call.get();
    if (result || result.error().code == harmless) return {};
    return result.error();
  };
}

/// Asks one question for each name. The result lacks the names that got the error `missing`.
template <class Value>
Result<std::map<std::string, Value>> ask_each(const Names& names, std::optional<ErrorCode> missing,
                                              const std::function<Pending<Value>(const std::string&)>& ask) {
  std::map<std::string, Value> all;
  std::deque<Pending<Value>> calls;
  auto next = names.begin();
  for (const std::string& name : names) {
    while (next != names.end() && calls.size() < kCallsAtOnce) calls.push_back(ask(*next++));
    auto result = calls.front().get();
    calls.pop_front();
    if (result)
      all.emplace(name, std::move(*result));
    else if (result.error().code != missing)
      return result.error();
  }
  return all;
}

template <class Value>
const Value* find_in(const std::map<std::string, Value>& all, const std::string& name) {
  const auto found = all.find(name);
  return found == all.end() ? nullptr : &found->second;
}

template <class Value>
Names names_in(const std::map<std::string, Value>& all, Names more = {}) {
  for (const auto& one : all) more.insert(one.first);
  return more;
}

}  // namespace sluice::cli::applying
