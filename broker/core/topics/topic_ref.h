// A topic as a request names it. Plain value.
#pragma once

#include <string>

#include "protocol/base/ids.h"

namespace sluice::broker {

/// The topic with this name, or with this id if `name` is empty.
struct TopicRef {
  std::string name;
  TopicId id;
};

}  // namespace sluice::broker
