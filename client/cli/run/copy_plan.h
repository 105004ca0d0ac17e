// The checked flags of `service run --instances`, and the registration of each copy. Owner: the verb.
#pragma once

#include "client/cli/run/run_options.h"
#include "client/cli/run/scaler.h"

namespace sluice::cli {

struct CopyPlan {
  static constexpr int kMostCopies = 256;

  ScalingRules rules;
  std::chrono::milliseconds grace{30'000};
  RegisterOptions first;  ///< with the ports of copy 0, and the start of all ids
  bool has_random_ids = false;

  /// Each port is that of `first` plus the number.
  RegisterOptions registration_of(int number) const;
};

/// If the flags are wrong, it reports the reason and returns nothing. Without --instances the plan has one copy.
std::optional<CopyPlan> plan_copies(const Session& session, const ServiceRunOptions& given, RegisterOptions first);

}  // namespace sluice::cli
