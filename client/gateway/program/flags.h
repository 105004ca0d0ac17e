// The flags of sluice-gateway. Only flags.cc includes CLI11. Owner: main.cc.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/gateway/alerts/settings.h"
#include "client/gateway/base/context.h"
#include "protocol/base/log.h"
#include "protocol/transport/net/address.h"

namespace sluice::gateway {

struct Flags {
  Options options;
  alerts::Settings alerts;
  std::vector<std::string> brokers;
  std::string cache_dir;
  std::vector<broker::HostPort> listen, client_cert_listen, admin_listen, otlp, registry, nats;
  bool needs_listen = true;  ///< false: `listen` is only the default, and another program may have that port
  std::vector<std::string> tls_certs, tls_keys;  ///< in pairs
  bool reuse_port = false;
  std::size_t max_connections = 50'000, max_address_connections = 1'000;
  Millis stop_delay = std::chrono::seconds(5), stop_timeout = std::chrono::seconds(20);
  base::LogLevel log_level = base::LogLevel::info;
};

/// Returns nothing if a flag such as --help has done all the work. Errors: config, io_error.
base::Result<std::optional<Flags>> parse_flags(int argc, char** argv);

}  // namespace sluice::gateway
