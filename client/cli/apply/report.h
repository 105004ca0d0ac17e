// Plans and mistakes, for people and as JSON. Owner: client/cli/apply.
#pragma once

#include "client/cli/apply/plan.h"

namespace sluice::cli::applying {

std::string plan_text(const Plan& plan);
std::string plan_json(const Plan& plan, bool applied);
/// Finds the authors of changed topics and queues, if the caller may read the cluster's history.
void credit_from_history(const Session& session, const Client& client, Plan& plan);

void report_warnings(const Session& session, const Findings& findings);
/// Returns kFailed.
int report_mistakes(const Session& session, const Findings& findings, bool lacks_right = false);

}  // namespace sluice::cli::applying
