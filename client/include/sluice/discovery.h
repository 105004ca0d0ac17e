// Discovery: programs register as instances of a service, and find the instances of others.
//
//   auto self = client.register_service({.name = "orders", .version = "1.4.2", .port = 8080}).get();
//   sluice::Service stock = client.service("stock");
//   if (auto chosen = stock.pick({.key = customer})) chosen->done(call(chosen->host, chosen->port));
//
// Clients of Consul, DNS and Client::request() find the same instances. Admin changes those of other programs.
#pragma once

#include <sluice/client.h>
#include <sluice/discovery_types.h>

namespace sluice {
using sluice_discovery::Catalog, sluice_discovery::Choice, sluice_discovery::Endpoint, sluice_discovery::Instance,
    sluice_discovery::InstanceChange, sluice_discovery::InstanceCheck, sluice_discovery::InstanceState,
    sluice_discovery::PickOptions, sluice_discovery::RegisterOptions, sluice_discovery::Registration,
    sluice_discovery::RolloutState, sluice_discovery::RoutePart, sluice_discovery::RouteWrite,
    sluice_discovery::Service, sluice_discovery::SubjectServer, sluice_discovery::state_name,
    sluice_discovery::kMeshEndpoint, sluice_discovery::MeshPolicy, sluice_discovery::PolicyWrite,
    sluice_discovery::ServicePolicy, sluice_discovery::ServiceSnapshot, sluice_discovery::called_endpoint,
    sluice_discovery::mesh_server_name;
}
