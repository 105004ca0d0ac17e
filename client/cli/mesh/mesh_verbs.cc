// `sluice mesh`: the family of verbs.
#include "client/cli/mesh/mesh_ca.h"
#include "client/cli/mesh/mesh_status.h"

namespace sluice::cli {

Command mesh_verbs(Session& session) {
  Command family;
  family.name = "mesh";
  family.summary = "show which HTTP and gRPC services have mutual TLS, and replace their CA";
  family.details = {
      "`sluice service run --mesh` puts a program into the mesh. The rules of `sluice auth` decide who may call it, "
      "and "
      "`sluice service policy` says how it is called."};
  family.examples = {{"sluice mesh status", "the services, their callers, and the instances outside the mesh"}};
  family.foreign = {{"run", "`sluice service run --mesh` starts a program in the mesh"},
                    {"policy", "`sluice service policy` says how a service is called"},
                    {"intention", "`sluice auth allow USER --call SERVICE` admits a caller"}};
  family.commands = {mesh_status_verb(session), mesh_ca_verbs(session)};
  return family;
}

}  // namespace sluice::cli
