// The errors of the command line for words and input that it cannot accept.
#pragma once

#include <sluice/error.h>

#include <string>
#include <utility>

namespace sluice::cli {

inline Error invalid_argument(std::string message) {
  return {ErrorCode::invalid_argument, std::move(message), false, 0};
}

}  // namespace sluice::cli
