// The policy of a service, as `service policy`, `service describe`, `mesh status`, apply and restore share it.
// Invariant: each write expects the revision that was read. So a change of one field never undoes that of another.
#pragma once

#include <sluice/discovery.h>

#include <functional>
#include <nlohmann/json_fwd.hpp>

#include "client/cli/verbs.h"
#include "protocol/platform/mesh_choice.h"

namespace sluice::cli {

/// `unset`, `on` or `off`.
std::string mesh_policy_word(MeshPolicy mesh);
std::optional<MeshPolicy> mesh_policy_named(std::string_view word);
/// `2s`, `1500ms` or `none`.
std::string call_deadline_text(std::chrono::milliseconds deadline);
/// Reads the same forms. Errors: invalid_argument.
Result<std::chrono::milliseconds> parse_call_deadline(std::string_view text);
/// `mesh on, deadline 2s, retry off`
std::string service_policy_text(const ServicePolicy& policy);
/// Has `mesh`, `deadline_ms` and `retry`.
nlohmann::ordered_json service_policy_json(const ServicePolicy& policy);

/// Takes the name in any letter case. The service need not be in the catalog.
ServiceSnapshot service_in(const Catalog& catalog, const std::string& name);
MeshCensus mesh_census(const ServiceSnapshot& service);
/// Whether the policy names the mesh, or an instance has a `mesh` endpoint.
bool concerns_mesh(const ServiceSnapshot& service);
/// Says why agents and gateways can't call some instances that are up. It is empty if they can call all.
std::string uncalled_text(const std::string& name, const ServiceSnapshot& service);
/// Has a line for each instance that its agent keeps from calls, with the agent's reason.
std::string agent_reports_text(const std::vector<Instance>& instances);
/// The consequences that a person should know before the service gets the policy `after`.
std::vector<std::string> policy_warnings(const std::string& name, ServiceSnapshot service, const ServicePolicy& after);

using PolicyEdit = std::function<ServicePolicy(ServicePolicy)>;
/// Reads the policy and writes its edit, again after a conflict. Returns the service as it was before the write.
Result<ServiceSnapshot> edit_policy(const Admin& admin, const std::string& name, const PolicyEdit& edit,
                                    const std::string& comment, std::chrono::milliseconds timeout = {});

Command service_policy_verb(Session& session);

}  // namespace sluice::cli
