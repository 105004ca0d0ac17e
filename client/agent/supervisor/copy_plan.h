// The checked options of `service run --instances`, and the registration of each copy. Owner: the verb.
#pragma once

#include "client/agent/run_options.h"
#include "client/agent/supervisor/scaler.h"

namespace sluice::agent {

struct CopyPlan {
  static constexpr int kMostCopies = 256;

  ScalingRules rules;
  std::chrono::milliseconds grace{30'000};
  RegisterOptions first;  ///< with the ports of copy 0, and the start of all ids
  bool has_random_ids = false;
  /// Without --instances, the one copy runs in our place: it has our terminal and signals, and we end with its status.
  bool in_foreground = false;

  /// Each port is that of `first` plus the number.
  RegisterOptions registration_of(int number) const;
};

/// The digits in `:8008/health` or `tcp:5433`. Empty: the check has no port of its own.
std::string_view port_in_check(std::string_view check);

}  // namespace sluice::agent
