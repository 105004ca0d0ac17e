#include "client/agent/notes.h"

#include <fmt/format.h>

namespace sluice::agent {

int complain_of_service(const Notes& notes, std::string_view attempt, const Error& error) {
  const std::string problem = fmt::format("{}: {}", attempt, visible(error.message));
  switch (error.code) {
    case ErrorCode::invalid_argument:
    case ErrorCode::too_large:
      return notes.complain(error.code, problem, "correct it; --help explains the words and flags");
    case ErrorCode::not_found: return notes.complain(error.code, problem, "`sluice service list` shows what there is");
    case ErrorCode::limit_reached: return notes.complain(error.code, problem, "`sluice service delete` makes room");
    default: return notes.complain(attempt, error.with_message(visible(error.message)));
  }
}

}  // namespace sluice::agent
