// `sluice mesh status`, and the mesh's line in `sluice status`. Both show only what the user may see.
#pragma once

#include "client/cli/verbs.h"

namespace sluice::cli {

/// Counts the services that concern the mesh.
struct MeshSummary {
  std::size_t encrypted = 0, plaintext = 0;
  std::size_t outside = 0;  ///< their instances that are up, and lack a `mesh` endpoint
  std::string text() const;
};
/// Returns nothing before the mesh's first certificate, or if the broker does not answer soon.
std::optional<MeshSummary> summarize_mesh(const Session& session, const Admin& admin);

Command mesh_status_verb(Session& session);

}  // namespace sluice::cli
