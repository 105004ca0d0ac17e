// The flags and arguments that several families of verbs have.
#pragma once

#include "client/cli/base/command.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Reports that an argument contains a secret. Returns kUsage.
int refuse_secret_argument(const Session& session);

/// The argument for a verb's topic. It is also accepted behind the flags that other tools have for it.
Argument topic_argument(std::string help, Target into, Completes completes = Completes::topics);
/// The argument for a consumer group.
Argument group_argument(std::string help, Target into);
/// The flag `--output`, with the values table and json.
Flag output_flag(std::string& into);
Flag comment_flag(std::string& into);

}  // namespace sluice::cli
