// A service whose instance reports a problem in its metadata. A plain value.
#pragma once

#include <string>

namespace sluice::broker {

struct MarkedService {
  std::string name;
  std::string mark;                      ///< one of kProblemMarks in protocol/platform/agent_marks.h
  std::string instance = {}, text = {};  ///< of the first instance with that mark
};

}  // namespace sluice::broker
