// Listeners. Their RBAC filter admits nobody, and the routes replace its list.
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "client/agent/xds/names.h"
#include "client/agent/xds/resources.h"
#include "client/agent/xds/transport.h"

namespace sluice::agent::xds {
namespace {

Proto routed_by(std::string_view routes) {
  return Proto().message(http_manager::kRds,
                         Proto().message(rds::kConfigSource, from_agent()).text(rds::kRouteConfigName, routes));
}

Proto with_filter(Proto manager, std::string_view name, std::string_view type, const Proto& config) {
  return manager.message(http_manager::kHttpFilters,
                         Proto().text(http_filter::kName, name).any(http_filter::kTypedConfig, type, config));
}

Proto with_router(Proto manager) {
  return with_filter(std::move(manager), "envoy.filters.http.router", router::kMessage,
                     Proto().number(router::kSuppressEnvoyHeaders, true));
}

Proto guarded_manager() {
  return with_router(with_filter(routed_by(kInbound), kRbacFilter, rbac_filter::kMessage, admit_only({})));
}

/// Envoy's defaults suit the edge of a network. These options let calls pass as they would without a proxy.
Proto transparent(Proto manager, std::string_view service, std::chrono::milliseconds longest_idle) {
  // Apache's HttpClient offers an upgrade to TLS with each GET, and Envoy would answer 403.
  const Proto version1 = http1_options()
                             .number(http1::kAcceptHttp10, true)
                             .text(http1::kDefaultHostForHttp10, service)
                             .message(http1::kIgnoreHttp11Upgrade, Proto().text(string_matcher::kPrefix, "TLS/"));
  return manager.message(http_manager::kCommonHttpProtocolOptions, http_options(longest_idle))
      .message(http_manager::kHttpProtocolOptions, version1)
      .message(http_manager::kHttp2ProtocolOptions, http2_options())
      .wrapped(http_manager::kMaxRequestHeadersKb, kMostHeadKiB)
      .duration(http_manager::kStreamIdleTimeout, kNoTimeLimit)
      .wrapped(http_manager::kGenerateRequestId, false)
      .number(http_manager::kServerHeaderTransformation, http_manager::kPassThrough)
      .message(http_manager::kUpgradeConfigs, Proto().text(upgrade_config::kUpgradeType, "websocket"));
}

/// Replaces the text of Envoy's own answers that have this response flag.
Proto own_answer(std::string_view flag, std::string_view text) {
  return Proto()
      .message(response_mapper::kFilter, Proto().message(access_log_filter::kResponseFlagFilter,
                                                         Proto().text(response_flag_filter::kFlags, flag)))
      .message(response_mapper::kBody, Proto().text(data_source::kInlineString, text));
}

/// Envoy has no filter that always holds. This one does here, because no listener has health checks.
Proto any_own_answer() {
  return Proto().message(response_mapper::kFilter, Proto().message(access_log_filter::kNotHealthCheckFilter, {}));
}

Proto marked_as_own(Proto mapper) {
  return mapper.message(response_mapper::kHeadersToAdd, set_header(kProxyErrorHeader, "%RESPONSE_CODE_DETAILS%"));
}

Proto chain_of(const Proto& manager) {
  const Proto only = Proto()
                         .text(filter::kName, "envoy.filters.network.http_connection_manager")
                         .any(filter::kTypedConfig, http_manager::kMessage, manager);
  return Proto().text(filter_chain::kName, "http").message(filter_chain::kFilters, only);
}

/// With SO_REUSEPORT, two agents could share a port, and a program would call under the other's identity.
Proto envoy_listener(std::string_view name, std::string_view host, std::uint16_t port, const Proto& chain) {
  return Proto()
      .text(listener::kName, name)
      .message(listener::kAddress, tcp_address(host, port, host == "::"))
      .wrapped(listener::kEnableReusePort, false)
      .message(listener::kFilterChains, chain);
}

Proto option_of(std::uint32_t level, std::uint32_t name, std::uint32_t value) {
  return Proto()
      .number(socket_option::kLevel, level)
      .number(socket_option::kName, name)
      .number(socket_option::kIntValue, value);
}

}  // namespace

std::string listener_name(const Upstream& upstream) { return fmt::format("outbound_{}", upstream.port); }

Proto outbound_listener(const Upstream& upstream) {
  const Proto no_instance =
      own_answer("UH", fmt::format("{} has no instance that takes calls. See: sluice mesh status\n", upstream.service));
  const Proto manager =
      transparent(with_router(routed_by(routes_name(upstream.service))), upstream.service, kNoTimeLimit)
          .text(http_manager::kStatPrefix, listener_name(upstream))
          .message(http_manager::kLocalReplyConfig, Proto().message(local_reply_config::kMappers, no_instance));
  return envoy_listener(listener_name(upstream), "127.0.0.1", upstream.port, chain_of(manager));
}

Proto inbound_listener(const Options& options) {
  const Proto unreached =
      own_answer("UF", fmt::format("The program of {} does not accept connections at its port {}.\n", options.service,
                                   options.program_port))
          .message(response_mapper::kHeadersToAdd, set_header(kUnreachedHeader, "1"));
  const Proto unreadable = own_answer("UPE", fmt::format("The answer of {} breaks the rules of HTTP. The program must "
                                                         "speak the caller's version of HTTP, without TLS.\n",
                                                         options.service));
  const Proto manager =
      transparent(guarded_manager(), options.service, std::chrono::hours(1))
          .text(http_manager::kStatPrefix, kInbound)
          .number(http_manager::kForwardClientCertDetails, http_manager::kSanitizeSet)
          .message(http_manager::kSetCurrentClientCertDetails, Proto().number(cert_details::kUri, true))
          .message(http_manager::kLocalReplyConfig,
                   Proto()
                       .message(local_reply_config::kMappers, unreached)
                       .message(local_reply_config::kMappers, marked_as_own(unreadable))
                       .message(local_reply_config::kMappers, marked_as_own(any_own_answer())));
  const Proto chain = chain_of(manager)
                          .message(filter_chain::kTransportSocket, server_tls(options))
                          .duration(filter_chain::kTransportSocketConnectTimeout, std::chrono::seconds(10));
  return envoy_listener(kInbound, options.listen_host, options.mesh_port, chain)
      .message(listener::kSocketOptions, option_of(SOL_SOCKET, SO_KEEPALIVE, 1))
      .message(listener::kSocketOptions, option_of(IPPROTO_TCP, TCP_KEEPIDLE, kProbeAfterSeconds))
      .message(listener::kSocketOptions, option_of(IPPROTO_TCP, TCP_KEEPINTVL, kProbeEverySeconds))
      .message(listener::kSocketOptions, option_of(IPPROTO_TCP, TCP_KEEPCNT, kMostProbes));
}

Proto metrics_listener(const Options& options) {
  const Proto manager = with_router(Proto().message(http_manager::kRouteConfig, metrics_routes()))
                            .text(http_manager::kStatPrefix, kMetricsListener)
                            .message(http_manager::kCommonHttpProtocolOptions, http_options(std::chrono::minutes(5)));
  return envoy_listener(kMetricsListener, options.listen_host, options.metrics_port, chain_of(manager));
}

Proto grpc_client_listener(std::string_view name, std::string_view service) {
  const Proto manager = with_router(routed_by(routes_name(service)));
  return Proto()
      .text(listener::kName, name)
      .message(listener::kApiListener, Proto().any(api_listener::kApiListener, http_manager::kMessage, manager));
}

Proto grpc_server_listener(const Options& options, std::string_view name, std::string_view host, std::uint16_t port) {
  return Proto()
      .text(listener::kName, name)
      .message(listener::kAddress, tcp_address(host, port))
      .number(listener::kTrafficDirection, listener::kInbound)
      .message(listener::kFilterChains,
               chain_of(guarded_manager()).message(filter_chain::kTransportSocket, server_tls(options)));
}

}  // namespace sluice::agent::xds
