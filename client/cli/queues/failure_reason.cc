#include "client/cli/queues/failure_reason.h"

#include <sys/wait.h>

#include <algorithm>

#include "client/agent/process/kept_program.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kKeptErrorBytes = 4096, kJobReasonBytes = 256;
constexpr std::string_view kReasonBlanks = " \t\r\n";

}  // namespace

void FailureReason::add(std::string_view bytes) {
  tail_ += bytes;
  if (tail_.size() > kKeptErrorBytes) tail_.erase(0, tail_.size() - kKeptErrorBytes);
}

std::string FailureReason::text(int status) const {
  const std::string all = to_utf8(tail_.substr(0, tail_.find_last_not_of(kReasonBlanks) + 1));
  if (all.empty()) return agent::ending_text(status);
  const std::string prefix = WIFSIGNALED(status) ? agent::ending_text(status) + ": " : "";
  std::size_t from = all.size() - std::min(all.size(), kJobReasonBytes - prefix.size());
  if (const std::size_t line = from == 0 ? 0 : all.find('\n', from - 1); line != std::string::npos) from = line;
  while (utf8_sequence(std::string_view(all).substr(from)) == 0) ++from;
  return prefix + all.substr(all.find_first_not_of(kReasonBlanks, from));
}

}  // namespace sluice::cli
