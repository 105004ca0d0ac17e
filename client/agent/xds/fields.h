// The numbers of the fields of xDS v3 that the agent reads or writes. Each namespace stands for one message. Constants of
// the type EnumValue are values of its enumerations. tests/interop/mesh compares them with the published descriptors.
// Owner: client/agent/xds.
#pragma once

#include <cstdint>

namespace sluice::agent::xds {

using Field = std::uint32_t;
using EnumValue = std::uint32_t;

// package google.protobuf
namespace any {  // Any
inline constexpr Field kTypeUrl = 1, kValue = 2;
}
namespace duration {  // Duration
inline constexpr Field kSeconds = 1, kNanos = 2;
}
namespace uint32_value {  // UInt32Value
inline constexpr Field kValue = 1;
}

// package envoy.service.discovery.v3
namespace discovery_request {  // DiscoveryRequest
inline constexpr Field kNode = 2, kResourceNames = 3, kTypeUrl = 4, kResponseNonce = 5, kErrorDetail = 6;
}
namespace discovery_response {  // DiscoveryResponse
inline constexpr Field kVersionInfo = 1, kResources = 2, kTypeUrl = 4, kNonce = 5;
}

// package envoy.type.v3
namespace percent {  // Percent
inline constexpr Field kValue = 1;
}

// package envoy.type.matcher.v3
namespace string_matcher {  // StringMatcher
inline constexpr Field kExact = 1, kPrefix = 2;
}

// package envoy.config.core.v3
namespace node {  // Node
inline constexpr Field kUserAgentName = 6;
}
namespace address {  // Address
inline constexpr Field kSocketAddress = 1;
}
namespace socket_address {  // SocketAddress
inline constexpr Field kAddress = 2, kPortValue = 3, kIpv4Compat = 6;
}
namespace socket_option {  // SocketOption
inline constexpr Field kLevel = 2, kName = 3, kIntValue = 4;
}
namespace tcp_keepalive {  // TcpKeepalive
inline constexpr Field kKeepaliveProbes = 1, kKeepaliveTime = 2, kKeepaliveInterval = 3;
}
namespace transport_socket {  // TransportSocket
inline constexpr Field kName = 1, kTypedConfig = 3;
}
namespace config_source {  // ConfigSource
inline constexpr Field kAds = 3, kInitialFetchTimeout = 4, kResourceApiVersion = 6, kPathConfigSource = 8;
inline constexpr EnumValue kV3 = 2;
}  // namespace config_source
namespace path_config_source {  // PathConfigSource
inline constexpr Field kPath = 1;
}
namespace data_source {  // DataSource
inline constexpr Field kInlineString = 3;
}
namespace header_value {  // HeaderValue
inline constexpr Field kKey = 1, kValue = 2;
}
namespace header_value_option {  // HeaderValueOption
inline constexpr Field kHeader = 1, kAppendAction = 3;
inline constexpr EnumValue kOverwriteIfExistsOrAdd = 2;
}  // namespace header_value_option
namespace locality {  // Locality
inline constexpr Field kSubZone = 3;
}
namespace http {  // HttpProtocolOptions
inline constexpr Field kIdleTimeout = 1, kMaxHeadersCount = 2, kMaxResponseHeadersKb = 7;
}
namespace http1 {  // Http1ProtocolOptions
inline constexpr Field kAcceptHttp10 = 2, kDefaultHostForHttp10 = 3, kEnableTrailers = 5, kAllowCustomMethods = 10,
                       kIgnoreHttp11Upgrade = 11;
}
namespace http2 {  // Http2ProtocolOptions
inline constexpr Field kMaxConcurrentStreams = 2, kInitialStreamWindowSize = 3, kInitialConnectionWindowSize = 4;
}

// package envoy.config.cluster.v3
namespace cluster {  // Cluster
inline constexpr char kMessage[] = "envoy.config.cluster.v3.Cluster";
inline constexpr Field kName = 1, kType = 2, kEdsClusterConfig = 3, kConnectTimeout = 4, kLbPolicy = 6,
                       kCircuitBreakers = 10, kOutlierDetection = 19, kTransportSocket = 24, kCommonLbConfig = 27,
                       kUpstreamConnectionOptions = 30, kLoadAssignment = 33, kTypedExtensionProtocolOptions = 36;
inline constexpr EnumValue kEds = 3, kRoundRobin = 0, kLeastRequest = 1;
}  // namespace cluster
namespace eds_cluster_config {  // Cluster.EdsClusterConfig
inline constexpr Field kEdsConfig = 1;
}
namespace common_lb_config {  // Cluster.CommonLbConfig
inline constexpr Field kHealthyPanicThreshold = 1, kLocalityWeightedLbConfig = 3, kUpdateMergeWindow = 4;
}
namespace circuit_breakers {  // CircuitBreakers
inline constexpr Field kThresholds = 1;
}
namespace thresholds {  // CircuitBreakers.Thresholds
inline constexpr Field kMaxConnections = 2, kMaxPendingRequests = 3, kMaxRequests = 4, kRetryBudget = 8;
}
namespace retry_budget {  // CircuitBreakers.Thresholds.RetryBudget
inline constexpr Field kBudgetPercent = 1, kMinRetryConcurrency = 2;
}
namespace outlier_detection {  // OutlierDetection
inline constexpr Field kInterval = 2, kBaseEjectionTime = 3, kMaxEjectionPercent = 4, kEnforcingConsecutive5xx = 5,
                       kEnforcingSuccessRate = 6, kEnforcingConsecutiveGatewayFailure = 11,
                       kEnforcingFailurePercentage = 17, kFailurePercentageMinimumHosts = 19,
                       kFailurePercentageRequestVolume = 20, kMaxEjectionTime = 21;
}
namespace connection_options {  // UpstreamConnectionOptions
inline constexpr Field kTcpKeepalive = 1;
}

// package envoy.config.endpoint.v3
namespace load_assignment {  // ClusterLoadAssignment
inline constexpr char kMessage[] = "envoy.config.endpoint.v3.ClusterLoadAssignment";
inline constexpr Field kClusterName = 1, kEndpoints = 2, kPolicy = 4;
}  // namespace load_assignment
namespace load_policy {  // ClusterLoadAssignment.Policy
inline constexpr Field kOverprovisioningFactor = 3;
}
namespace locality_endpoints {  // LocalityLbEndpoints
inline constexpr Field kLocality = 1, kLbEndpoints = 2, kLoadBalancingWeight = 3;
}
namespace lb_endpoint {  // LbEndpoint
inline constexpr Field kEndpoint = 1, kLoadBalancingWeight = 4;
}
namespace endpoint {  // Endpoint
inline constexpr Field kAddress = 1, kAdditionalAddresses = 4;
}
namespace additional_address {  // Endpoint.AdditionalAddress
inline constexpr Field kAddress = 1;
}

// package envoy.config.listener.v3
namespace listener {  // Listener
inline constexpr char kMessage[] = "envoy.config.listener.v3.Listener";
inline constexpr Field kName = 1, kAddress = 2, kFilterChains = 3, kSocketOptions = 13, kTrafficDirection = 16,
                       kApiListener = 19, kEnableReusePort = 29;
inline constexpr EnumValue kInbound = 1;
}  // namespace listener
namespace api_listener {  // ApiListener
inline constexpr Field kApiListener = 1;
}
namespace filter_chain {  // FilterChain
inline constexpr Field kFilters = 3, kTransportSocket = 6, kName = 7, kTransportSocketConnectTimeout = 9;
}
namespace filter {  // Filter
inline constexpr Field kName = 1, kTypedConfig = 4;
}

// package envoy.config.route.v3
namespace route_configuration {  // RouteConfiguration
inline constexpr char kMessage[] = "envoy.config.route.v3.RouteConfiguration";
inline constexpr Field kName = 1, kVirtualHosts = 2;
}  // namespace route_configuration
namespace virtual_host {  // VirtualHost
inline constexpr Field kName = 1, kDomains = 2, kRoutes = 3, kRequestHeadersToAdd = 7, kResponseHeadersToAdd = 10,
                       kResponseHeadersToRemove = 11, kRequestHeadersToRemove = 13, kTypedPerFilterConfig = 15,
                       kRetryPolicy = 16;
}
namespace route {  // Route
inline constexpr Field kMatch = 1, kRoute = 2, kDirectResponse = 7, kNonForwardingAction = 18;
}
namespace route_match {  // RouteMatch
inline constexpr Field kPrefix = 1, kPath = 2, kHeaders = 6, kGrpc = 8;
}
namespace header_matcher {  // HeaderMatcher
inline constexpr Field kName = 1, kPresentMatch = 7, kStringMatch = 13;
}
namespace route_action {  // RouteAction
inline constexpr Field kCluster = 1, kPrefixRewrite = 5, kTimeout = 8, kRetryPolicy = 9, kMaxStreamDuration = 36;
}
namespace max_stream_duration {  // RouteAction.MaxStreamDuration
inline constexpr Field kMaxStreamDuration = 1;
}
namespace direct_response {  // DirectResponseAction
inline constexpr Field kStatus = 1, kBody = 2;
}
namespace retry_policy {  // RetryPolicy
inline constexpr Field kRetryOn = 1, kNumRetries = 2, kRetryHostPredicate = 5, kHostSelectionRetryMaxAttempts = 6,
                       kRetriableStatusCodes = 7, kRetriableHeaders = 9;
}
namespace retry_host_predicate {  // RetryPolicy.RetryHostPredicate
inline constexpr Field kName = 1, kTypedConfig = 3;
}

// package envoy.config.accesslog.v3
namespace access_log_filter {  // AccessLogFilter
inline constexpr Field kNotHealthCheckFilter = 3, kResponseFlagFilter = 9;
}
namespace response_flag_filter {  // ResponseFlagFilter
inline constexpr Field kFlags = 1;
}

// package envoy.config.rbac.v3
namespace rbac {  // RBAC
inline constexpr Field kAction = 1, kPolicies = 2;
inline constexpr EnumValue kAllow = 0;
}  // namespace rbac
namespace rbac_policy {  // Policy
inline constexpr Field kPermissions = 1, kPrincipals = 2;
}
namespace permission {  // Permission
inline constexpr Field kAny = 3;
}
namespace principal {  // Principal
inline constexpr Field kAuthenticated = 4;
}
namespace authenticated {  // Principal.Authenticated
inline constexpr Field kPrincipalName = 2;
}

// package envoy.extensions.filters.http.rbac.v3
namespace rbac_filter {  // RBAC
inline constexpr char kMessage[] = "envoy.extensions.filters.http.rbac.v3.RBAC";
inline constexpr Field kRules = 1;
}  // namespace rbac_filter
namespace rbac_per_route {  // RBACPerRoute
inline constexpr char kMessage[] = "envoy.extensions.filters.http.rbac.v3.RBACPerRoute";
inline constexpr Field kRbac = 2;
}  // namespace rbac_per_route

// package envoy.extensions.filters.http.router.v3
namespace router {  // Router
inline constexpr char kMessage[] = "envoy.extensions.filters.http.router.v3.Router";
inline constexpr Field kSuppressEnvoyHeaders = 4;
}  // namespace router

// package envoy.extensions.filters.network.http_connection_manager.v3
namespace http_manager {  // HttpConnectionManager
inline constexpr char kMessage[] = "envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager";
inline constexpr Field kStatPrefix = 2, kRds = 3, kRouteConfig = 4, kHttpFilters = 5, kHttpProtocolOptions = 8,
                       kHttp2ProtocolOptions = 9, kGenerateRequestId = 15, kForwardClientCertDetails = 16,
                       kSetCurrentClientCertDetails = 17, kUpgradeConfigs = 23, kStreamIdleTimeout = 24,
                       kMaxRequestHeadersKb = 29, kServerHeaderTransformation = 34, kCommonHttpProtocolOptions = 35,
                       kLocalReplyConfig = 38;
inline constexpr EnumValue kPassThrough = 2, kSanitizeSet = 3;
}  // namespace http_manager
namespace upgrade_config {  // HttpConnectionManager.UpgradeConfig
inline constexpr Field kUpgradeType = 1;
}
namespace cert_details {  // HttpConnectionManager.SetCurrentClientCertDetails
inline constexpr Field kUri = 5;
}
namespace rds {  // Rds
inline constexpr Field kConfigSource = 1, kRouteConfigName = 2;
}
namespace http_filter {  // HttpFilter
inline constexpr Field kName = 1, kTypedConfig = 4;
}
namespace local_reply_config {  // LocalReplyConfig
inline constexpr Field kMappers = 1;
}
namespace response_mapper {  // ResponseMapper
inline constexpr Field kFilter = 1, kBody = 3, kHeadersToAdd = 5;
}

// package envoy.extensions.retry.host.previous_hosts.v3
namespace previous_hosts {  // PreviousHostsPredicate
inline constexpr char kMessage[] = "envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate";
}

// package envoy.extensions.transport_sockets.tls.v3
namespace upstream_tls_context {  // UpstreamTlsContext
inline constexpr char kMessage[] = "envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext";
inline constexpr Field kCommonTlsContext = 1, kSni = 2, kMaxSessionKeys = 4;
}  // namespace upstream_tls_context
namespace downstream_tls_context {  // DownstreamTlsContext
inline constexpr char kMessage[] = "envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext";
inline constexpr Field kCommonTlsContext = 1, kRequireClientCertificate = 2, kDisableStatelessSessionResumption = 7,
                       kDisableStatefulSessionResumption = 10;
}  // namespace downstream_tls_context
namespace common_tls_context {  // CommonTlsContext
inline constexpr Field kTlsParams = 1, kAlpnProtocols = 4, kTlsCertificateSdsSecretConfigs = 6,
                       kCombinedValidationContext = 8, kTlsCertificateProviderInstance = 14;
}
namespace tls_parameters {  // TlsParameters
inline constexpr Field kTlsMaximumProtocolVersion = 2;
inline constexpr EnumValue kTlsv13 = 4;
}  // namespace tls_parameters
namespace sds_secret_config {  // SdsSecretConfig
inline constexpr Field kName = 1, kSdsConfig = 2;
}
namespace combined_validation {  // CommonTlsContext.CombinedCertificateValidationContext
inline constexpr Field kDefaultValidationContext = 1, kValidationContextSdsSecretConfig = 2;
}
namespace validation_context {  // CertificateValidationContext
inline constexpr Field kMatchSubjectAltNames = 9, kCaCertificateProviderInstance = 13, kMatchTypedSubjectAltNames = 15;
}
namespace san_matcher {  // SubjectAltNameMatcher
inline constexpr Field kSanType = 1, kMatcher = 2;
inline constexpr EnumValue kDns = 2;
}  // namespace san_matcher
namespace provider_instance {  // CertificateProviderPluginInstance
inline constexpr Field kInstanceName = 1;
}

// package envoy.extensions.upstreams.http.v3
namespace upstream_http {  // HttpProtocolOptions
inline constexpr char kMessage[] = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";
inline constexpr Field kCommonHttpProtocolOptions = 1, kExplicitHttpConfig = 3, kUseDownstreamProtocolConfig = 4;
}  // namespace upstream_http
namespace same_http {  // HttpProtocolOptions.UseDownstreamHttpConfig
inline constexpr Field kHttpProtocolOptions = 1, kHttp2ProtocolOptions = 2;
}
namespace fixed_http {  // HttpProtocolOptions.ExplicitHttpConfig
inline constexpr Field kHttp2ProtocolOptions = 2;
}

}  // namespace sluice::agent::xds
