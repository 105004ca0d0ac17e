// The forms and exit statuses that `sluice status` and `sluice gateway status` share. Pure.
#pragma once

#include <sluice/admin.h>

#include "client/cli/base/help.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

inline constexpr int kHasWarnings = 3, kHasErrors = 4;
inline constexpr std::size_t kReportColumns = 79;

template <class Problems>
int exit_status_for(const Problems& problems) {
  if (problems.empty()) return kDone;
  return std::ranges::any_of(problems, &BrokerProblem::is_error) ? kHasErrors : kHasWarnings;
}
inline const char* status_word(int status) {
  return status == kDone ? "ok" : status == kHasWarnings ? "warning" : "error";
}

/// Returns `head` and then the text. Further lines are aligned with the first.
inline std::string headed_paragraph(std::string_view head, const std::string& text) {
  if (text.empty()) return {};
  std::string lines = wrapped(visible(text), head.size(), kReportColumns);
  return lines.replace(0, head.size(), head);
}
inline std::string problem_paragraphs(const BrokerProblem& problem) {
  return headed_paragraph(problem.is_error ? "ERROR    " : "WARNING  ", problem.text) +
         headed_paragraph("  next:  ", problem.advice);
}

}  // namespace sluice::cli
