#include "protocol/base/check.h"

#include <fmt/format.h>

#include <cstdlib>

#include "protocol/base/last_words.h"

namespace sluice {

void check_failed(const char* condition, const char* file, int line, const char* message) {
  say_last_words(fmt::format("{}:{}: CHECK({}) failed: {}\n", file, line, condition, message));
  std::abort();
}

}  // namespace sluice
