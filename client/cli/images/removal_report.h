// The plan of `sluice image delete` and `prune`, for people and as JSON.
// Owner: the verb.
#pragma once

#include "client/cli/images/images.h"

namespace sluice::cli {

/// Empty: the plan has chosen nothing.
std::string removal_table(const Session& session, const images::Repository& repository, const images::Removal& plan);
nlohmann::ordered_json removal_json(const images::Removal& plan, bool is_carried_out);
/// `2 tags and 3 manifests`
std::string removal_sum(const std::vector<images::Removal>& plans);

}  // namespace sluice::cli
