// The names by which the bootstraps and the resources refer to each other. Owner: client/agent/xds.
#pragma once

#include <string_view>

namespace sluice::agent::xds {

/// A service's name follows these.
inline constexpr std::string_view kMeshClusterPrefix = "mesh/", kPlainClusterPrefix = "plain/",
                                  kOutboundPrefix = "outbound/";
/// The address of a gRPC server follows this.
inline constexpr std::string_view kGrpcServerPrefix = "grpc/server?xds.resource.listening_address=";

inline constexpr char kInbound[] = "inbound", kMetricsListener[] = "metrics";
inline constexpr char kProgramCluster[] = "program", kGrpcProgramCluster[] = "program/grpc";
inline constexpr char kAdminCluster[] = "admin", kAgentCluster[] = "agent";
inline constexpr char kCertificateSecret[] = "certificate", kBundleSecret[] = "bundle", kCertificateProvider[] = "mesh";
inline constexpr char kRbacFilter[] = "envoy.filters.http.rbac";

/// Marks the answer to a call that has not reached the program. So the caller may repeat any such call.
inline constexpr char kUnreachedHeader[] = "sluice-unreached";
/// Marks the other errors of an inbound Envoy, so that the gateway can tell them from those of the program.
inline constexpr char kProxyErrorHeader[] = "sluice-proxy-error";

}  // namespace sluice::agent::xds
