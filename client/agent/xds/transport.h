// The parts that several kinds of resources share: addresses, TLS, and the options of HTTP.
// Pure. Owner: client/agent/xds.
#pragma once

#include "client/agent/xds/proto.h"
#include "client/agent/xds/xds_options.h"

namespace sluice::agent::xds {

inline constexpr std::uint32_t kMostHeadKiB = 256;
/// Streams may be idle for any time, so only TCP's probes find a dead peer.
inline constexpr std::uint32_t kProbeAfterSeconds = 30, kProbeEverySeconds = 10, kMostProbes = 3;
inline constexpr std::chrono::milliseconds kNoTimeLimit{0};

Proto tcp_address(std::string_view host, std::uint16_t port, bool also_ipv4 = false);
/// The ConfigSource for resources that come on the same stream.
Proto from_agent();
Proto exact_text(std::string_view text);
/// The HeaderValueOption that replaces a header. Envoy expands `%NAME%` in the value.
Proto set_header(std::string_view name, std::string_view value);

/// The TransportSocket of a caller, which checks the server's name.
Proto client_tls(const Options& options, std::string_view service);
/// The TransportSocket of a server, which demands a certificate.
Proto server_tls(const Options& options);

Proto http_options(std::chrono::milliseconds longest_idle);
Proto http1_options();
Proto http2_options();

}  // namespace sluice::agent::xds
