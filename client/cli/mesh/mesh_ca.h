// `sluice mesh ca`, and the two forms of its output, which `sluice mesh status` shares.
#pragma once

#include <sluice/mesh.h>

#include <nlohmann/json_fwd.hpp>

#include "client/cli/verbs.h"

namespace sluice::cli {

Command mesh_ca_verbs(Session& session);
nlohmann::ordered_json mesh_ca_json(const MeshState& mesh);
std::string mesh_ca_text(const Session& session, const MeshState& mesh);

}  // namespace sluice::cli
