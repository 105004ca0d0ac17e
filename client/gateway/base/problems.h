// The present problems of a gateway. Each one lives in a slot of the part that has found it, and ends with that part.
// The log tells when a problem begins and ends. Thread safety: the loop's thread. Owner: the program.
#pragma once

#include <sluice/error.h>

#include <cstdint>
#include <list>
#include <optional>
#include <string_view>

#include "client/gateway/definitions/figures.h"

namespace sluice::gateway {

struct Problems {
  std::list<Problem> present;
  std::uint64_t changes = 0;  ///< counts the problems that came or went
};

class ProblemSlot {
 public:
  /// `about` becomes Problem::about.
  explicit ProblemSlot(Problems& problems, std::string about = {}) : problems_(problems), about_(std::move(about)) {}
  ProblemSlot(const ProblemSlot&) = delete;
  ProblemSlot& operator=(const ProblemSlot&) = delete;
  ~ProblemSlot() { remove(); }

  void raise(Problem problem);
  /// For an error of the library. `what` is a sentence such as "route clicks can't publish". An outage raises nothing,
  /// because the gateway has one problem for that.
  void raise(std::string_view what, const Error& error);
  void clear();
  bool is_raised() const { return place_.has_value(); }

 private:
  void remove();

  Problems& problems_;
  const std::string about_;
  std::optional<std::list<Problem>::iterator> place_;
};

/// Whether the error only says that the broker is away or busy.
bool is_outage(const Error& error);

}  // namespace sluice::gateway
