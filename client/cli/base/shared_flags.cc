#include "client/cli/base/shared_flags.h"

namespace sluice::cli {

Flag comment_flag(std::string& into) {
  return known_as("-m,--message", {"--comment", "TEXT", "the reason, for the history", &into});
}

Flag output_flag(std::string& into) {
  return known_as("--format,-o", {"--output", "FORMAT", "table or json [table]", &into, {"table", "json"}});
}

Argument topic_argument(std::string help, Target into, Completes completes) {
  return {"TOPIC", std::move(help), into, true, completes, {}, "--topic,-t"};
}

Argument group_argument(std::string help, Target into) {
  return {"GROUP", std::move(help), into, true, Completes::groups, {}, "--group,-g"};
}

int refuse_secret_argument(const Session& session) {
  return session.misused(
      "a connection line with a secret can't be an argument, because other users of the machine can see it",
      "give it to `sluice login` as input, or put it into SLUICE_BROKER or into a file for file:PATH");
}

}  // namespace sluice::cli
