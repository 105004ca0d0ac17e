// See sluice/discovery.h. These are the parts that Registration, Service and Admin share.
#pragma once

#include <sluice/discovery.h>

#include "client/core/platform/row_cache.h"

namespace sluice {

inline constexpr char kTableOfDiscovery[] = "_discovery";

/// The REGISTER for these options, whose id is filled in. Errors: invalid_argument.
Result<native::pb::Register> registration_of(const RegisterOptions& options);
/// The question for the rows of a service, or of all services for an empty name. Its answer also has the routes and
/// policies of services whose names begin with this one. Errors: invalid_argument.
Result<std::unique_ptr<native::pb::ReadRows>> read_of_service(const std::string& service);
std::string route_key_of(const std::string& service);
std::string policy_key_of(const std::string& service);
/// A removed row gives the defaults. A row that the node has not decoded, or that has an unknown `mesh`, counts as `on`.
ServicePolicy service_policy_of(const native::pb::Row& row);
Instance instance_of(const native::pb::Row& row);
/// The states of newer nodes count as `down`.
InstanceState state_of(native::pb::InstanceState told);

Service start_service(const std::shared_ptr<Core>& core, std::string name);

}  // namespace sluice
