// The record that a fake keeps of one call.
#pragma once

#include "protocol/base/unique_function.h"

namespace sluice::broker {

/// A call that waits for its answer.
template <class Request, class Outcome>
struct AskedCall {
  Request request;
  UniqueFunction<void(Outcome)> done;
};

}  // namespace sluice::broker
