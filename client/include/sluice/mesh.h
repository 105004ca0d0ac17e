// The mesh: a certificate that proves this program's user to other programs, and the users that may call its services.
//
//   auto identity = client.identity({"payments"}).get();
//   identity->watch([&] { server.use(identity->credentials(), identity->callers("payments")); });
//
// `sluice service run --mesh` does this for programs that don't use the library. Admin shows and rotates the CA.
#pragma once

#include <sluice/client.h>
#include <sluice/mesh_types.h>

namespace sluice {
using sluice_mesh::Identity, sluice_mesh::IdentityOptions, sluice_mesh::MeshAuthority, sluice_mesh::MeshCaller,
    sluice_mesh::MeshCredentials, sluice_mesh::MeshState;
}
