// `sluice service requests`, and the figures that `list` and `show` take from it.
#pragma once

#include <sluice/inspection.h>

#include <nlohmann/json_fwd.hpp>

#include "client/cli/verbs.h"

namespace sluice::cli {

/// The subjects of a service, or of all. A broker of an earlier release has none.
Result<std::vector<SubjectFigures>> served_subjects(const Session& session, const Admin& admin,
                                                    const std::string& service);
nlohmann::ordered_json subjects_json(const std::vector<SubjectFigures>& subjects);
std::string subjects_table(const Session& session, const std::vector<SubjectFigures>& subjects);

Command service_requests_verb(Session& session);

}  // namespace sluice::cli
