// The forms of errors, notes and outcomes: text for people, or one line of JSON for --json. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

struct Complaint {
  std::string_view code;  ///< the name of an ErrorCode, `usage` or `failed`
  std::string_view problem, advice;
  std::string_view broker = {};
};

/// The result of a verb that has no JSON of its own.
struct VerbOutcome {
  std::string text;  ///< what it would print without --json
  std::vector<std::string> skipped;
};

std::string complaint_lines(const Complaint& complaint, bool json);
std::string note_line(std::string_view text, bool json);
std::string outcome_line(const VerbOutcome& outcome);

}  // namespace sluice::cli
