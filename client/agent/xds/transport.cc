#include "client/agent/xds/transport.h"

#include <sluice/discovery.h>

#include "client/agent/xds/names.h"

namespace sluice::agent::xds {
namespace {

Proto secret_in_file(std::string_view name, std::string_view path) {
  const Proto source = Proto()
                           .message(config_source::kPathConfigSource, Proto().text(path_config_source::kPath, path))
                           .number(config_source::kResourceApiVersion, config_source::kV3);
  return Proto().text(sds_secret_config::kName, name).message(sds_secret_config::kSdsConfig, source);
}

/// An empty `peer_name` admits each certificate of the mesh.
Proto envoy_tls(const Paths& paths, std::string_view peer_name) {
  Proto checks;
  if (!peer_name.empty())
    checks.message(
        validation_context::kMatchTypedSubjectAltNames,
        Proto().number(san_matcher::kSanType, san_matcher::kDns).message(san_matcher::kMatcher, exact_text(peer_name)));
  const Proto validation = Proto()
                               .message(combined_validation::kDefaultValidationContext, checks)
                               .message(combined_validation::kValidationContextSdsSecretConfig,
                                        secret_in_file(kBundleSecret, paths.bundle_sds));
  return Proto()
      .message(common_tls_context::kTlsParams,
               Proto().number(tls_parameters::kTlsMaximumProtocolVersion, tls_parameters::kTlsv13))
      .message(common_tls_context::kTlsCertificateSdsSecretConfigs,
               secret_in_file(kCertificateSecret, paths.certificate_sds))
      .message(common_tls_context::kCombinedValidationContext, validation);
}

/// gRPC ignores the typed list of names that Envoy takes.
Proto grpc_tls(std::string_view peer_name) {
  const Proto provider = Proto().text(provider_instance::kInstanceName, kCertificateProvider);
  Proto checks = Proto().message(validation_context::kCaCertificateProviderInstance, provider);
  if (!peer_name.empty()) checks.message(validation_context::kMatchSubjectAltNames, exact_text(peer_name));
  return Proto()
      .message(common_tls_context::kTlsCertificateProviderInstance, provider)
      .message(common_tls_context::kCombinedValidationContext,
               Proto().message(combined_validation::kDefaultValidationContext, checks));
}

Proto tls_socket(std::string_view type, const Proto& context) {
  return Proto()
      .text(transport_socket::kName, "envoy.transport_sockets.tls")
      .any(transport_socket::kTypedConfig, type, context);
}

}  // namespace

Proto tcp_address(std::string_view host, std::uint16_t port, bool also_ipv4) {
  Proto socket = Proto().text(socket_address::kAddress, host).number(socket_address::kPortValue, port);
  if (also_ipv4) socket.number(socket_address::kIpv4Compat, true);
  return Proto().message(address::kSocketAddress, socket);
}

Proto from_agent() {
  return Proto()
      .message(config_source::kAds, {})
      .duration(config_source::kInitialFetchTimeout, kNoTimeLimit)
      .number(config_source::kResourceApiVersion, config_source::kV3);
}

Proto exact_text(std::string_view text) { return Proto().text(string_matcher::kExact, text); }

Proto set_header(std::string_view name, std::string_view value) {
  return Proto()
      .message(header_value_option::kHeader, Proto().text(header_value::kKey, name).text(header_value::kValue, value))
      .number(header_value_option::kAppendAction, header_value_option::kOverwriteIfExistsOrAdd);
}

// Neither side resumes sessions, because a resumed session would outlive its certificate and its CA.
Proto client_tls(const Options& options, std::string_view service) {
  const std::string name = sluice_discovery::mesh_server_name(service);
  Proto context;
  if (options.mode == Mode::grpc)
    context.message(upstream_tls_context::kCommonTlsContext, grpc_tls(name));
  else
    context.message(upstream_tls_context::kCommonTlsContext, envoy_tls(options.paths, name))
        .text(upstream_tls_context::kSni, name)
        .wrapped(upstream_tls_context::kMaxSessionKeys, 0);
  return tls_socket(upstream_tls_context::kMessage, context);
}

Proto server_tls(const Options& options) {
  Proto context = Proto().wrapped(downstream_tls_context::kRequireClientCertificate, true);
  if (options.mode == Mode::grpc) {
    context.message(downstream_tls_context::kCommonTlsContext, grpc_tls({}));
  } else {
    // The program gets the caller's version. So a caller that offers both, as curl does, must get HTTP/1.1.
    const Proto common = envoy_tls(options.paths, {})
                             .text(common_tls_context::kAlpnProtocols, "http/1.1")
                             .text(common_tls_context::kAlpnProtocols, "h2");
    context.message(downstream_tls_context::kCommonTlsContext, common)
        .number(downstream_tls_context::kDisableStatelessSessionResumption, true)
        .number(downstream_tls_context::kDisableStatefulSessionResumption, true);
  }
  return tls_socket(downstream_tls_context::kMessage, context);
}

Proto http_options(std::chrono::milliseconds longest_idle) {
  constexpr std::uint32_t kMostHeaders = 2'000;
  return Proto().duration(http::kIdleTimeout, longest_idle).wrapped(http::kMaxHeadersCount, kMostHeaders);
}

Proto http1_options() { return Proto().number(http1::kEnableTrailers, true).number(http1::kAllowCustomMethods, true); }

Proto http2_options() {
  constexpr std::uint32_t kMostStreams = 100'000, kStreamWindowBytes = 1U << 20, kConnectionWindowBytes = 1U << 30;
  // Streams that wait for their readers must not use up the window of their connection.
  return Proto()
      .wrapped(http2::kMaxConcurrentStreams, kMostStreams)
      .wrapped(http2::kInitialStreamWindowSize, kStreamWindowBytes)
      .wrapped(http2::kInitialConnectionWindowSize, kConnectionWindowBytes);
}

}  // namespace sluice::agent::xds
