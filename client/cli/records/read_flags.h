// The flags that `consume` and `tail` share.
#pragma once

#include "client/cli/base/command.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/period_flags.h"
#include "client/cli/records/record_filter.h"
#include "client/cli/records/record_format.h"

namespace sluice::cli {

/// The meaning of the flags.
struct ReadChoice {
  RecordFormat format;
  std::optional<From> from;
  std::optional<std::int64_t> end_ms;  ///< the first time that is not read
};

struct ReadFlags {
  std::string format;
  std::optional<std::string> from;
  PeriodFlags times;
  std::optional<std::int64_t> count;
  RecordFilter filter;
  bool uncommitted = false;

  void add_filter_flags(Command& verb);
  /// Checks the flags, calls `read`, and notes what the filter could not search. Returns the exit status.
  int run(const Session& session, const std::function<int(const ReadChoice&)>& read);
};

}  // namespace sluice::cli
