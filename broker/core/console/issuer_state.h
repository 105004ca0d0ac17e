// The state of the keys of an outside issuer of tokens, for problems and metrics. A plain value.
#pragma once

#include <cstddef>
#include <string>

#include "protocol/base/clock.h"

namespace sluice::broker {

struct IssuerState {
  std::string name;
  std::size_t keys = 0;
  std::string failure = {};  ///< empty: the last fetch has succeeded, or nothing is fetched
  Millis failing_for{0};
};

}  // namespace sluice::broker
