// The checks of one request, which the parts of the gate share. Owner: the call. Thread safety: its thread.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "broker/service/access/access_service.h"

namespace sluice::broker {

template <class Outcome>
struct RefusedAs;

class Sieve {
 public:
  Sieve(ServiceContext& context, const Caller& caller)
      : context_(context), caller_(caller), access_(context.auth.access_of(caller.login)) {}

  /// Whether the caller may do everything.
  bool is_open() const { return access_.administrator(); }
  bool allows(Right right, std::string_view name) const { return access_.allows(right, name); }
  /// These two return nothing if the operation is allowed.
  std::optional<Error> check(Right right, std::string_view name) {
    if (allows(right, name)) return std::nullopt;
    return deny(right, name);
  }
  /// An unknown id is refused here. Another shard may know it already.
  std::optional<Error> check(Operation operation, const TopicRef& topic);
  Error deny(Right right, std::string_view name, bool is_prefix = false);

  /// Answers in a later step.
  template <class Done, class Outcome>
  void refuse(Done done, Outcome outcome) {
    context_.defer([done = std::move(done), outcome = std::move(outcome)]() mutable { done(std::move(outcome)); });
  }

  /// Refuses `count` parts for one reason.
  template <class Outcome>
  void refuse_all(std::size_t count, UniqueFunction<void(std::vector<Outcome>)> done, const Error& error) {
    std::vector<Outcome> outcomes;
    for (std::size_t nth = 0; nth < count; ++nth)
      outcomes.push_back(
          RefusedAs<Outcome>()(nth, nth < kMostExplainedDenials ? error : Error{error.code, "not allowed"}));
    refuse(std::move(done), std::move(outcomes));
  }

  /// Passes on the parts for which `check(part)` returns nothing, with `forward(parts, done)`. `done` gets the outcomes of all
  /// parts in their order. That of a denied part is `refusal(part, error)`.
  template <class Part, class Outcome>
  void sift(std::vector<Part> parts, UniqueFunction<void(std::vector<Outcome>)> done, auto check, auto refusal,
            auto forward) {
    std::vector<std::pair<std::size_t, Outcome>> refused;
    std::size_t kept = 0;
    for (std::size_t nth = 0; !is_open() && nth < parts.size(); ++nth) {
      if (std::optional<Error> error = check(parts[nth])) {
        refused.emplace_back(nth, refusal(parts[nth], std::move(*error)));
      } else if (kept++ != nth) {
        parts[kept - 1] = std::move(parts[nth]);
      }
    }
    if (refused.empty()) return forward(std::move(parts), std::move(done));
    parts.erase(parts.begin() + static_cast<std::ptrdiff_t>(kept), parts.end());
    UniqueFunction<void(std::vector<Outcome>)> merge = [refused = std::move(refused),
                                                        done = std::move(done)](std::vector<Outcome> passed) mutable {
      done(merged(std::move(passed), std::move(refused)));
    };
    if (parts.empty()) return refuse(std::move(merge), std::vector<Outcome>());
    forward(std::move(parts), std::move(merge));
  }

  /// Puts the refused outcomes into their places.
  template <class Outcome>
  static std::vector<Outcome> merged(std::vector<Outcome> passed,
                                     std::vector<std::pair<std::size_t, Outcome>> refused) {
    std::vector<Outcome> all;
    all.reserve(passed.size() + refused.size());
    auto next = passed.begin();
    for (auto& [place, outcome] : refused) {
      while (all.size() < place) all.push_back(std::move(*next++));
      all.push_back(std::move(outcome));
    }
    while (next != passed.end()) all.push_back(std::move(*next++));
    return all;
  }

 private:
  ServiceContext& context_;
  const Caller& caller_;
  const Access& access_;
  std::size_t repeated_ = 0, recorded_ = 0;
  std::optional<std::pair<std::string, Error>> last_;  ///< the partitions of a topic are one denial
};

/// These two are checks for Sieve::sift().
inline auto on_its_topic(Sieve& sieve, Operation operation) {
  return [&sieve, operation](const auto& part) { return sieve.check(operation, part.topic); };
}
inline auto on_its_name(Sieve& sieve, Operation operation) {
  return [&sieve, operation](const auto& topic) { return sieve.check({Resource::topic, operation}, topic.name); };
}

/// An operator's abort needs Write on the id, or Alter on the cluster.
inline std::optional<Error> check_to_abort(Sieve& sieve, std::string_view id) {
  if (sieve.allows({Resource::cluster, Operation::alter}, kClusterName)) return std::nullopt;
  return sieve.check(kToWriteTransactions, id);
}

/// A refusal for sift(): an outcome that has nothing but its error.
template <class Outcome>
struct RefusedAs {
  Outcome operator()(const auto&, Error error) const {
    Outcome outcome;
    outcome.error = std::move(error);
    return outcome;
  }
};
template <>
struct RefusedAs<Result<void>> {
  Result<void> operator()(const auto&, Error error) const { return fail(std::move(error)); }
};

}  // namespace sluice::broker
