// The addresses, names and options that follow from several settings.
#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "broker/app/settings/settings.h"
#include "broker/app/settings/usual_addresses.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {

std::string native_listen_address(const Settings& settings) {
  if (settings.native_listen != kAuto) return settings.native_listen;
  const auto kafka = parse_host_port("kafka.listen", settings.kafka_listen);
  if (!kafka) return {};  // opening that listener reports the error
  return host_port_text(kafka->first, kafka->second == kUsualKafkaPort ? kUsualNativePort : 0);
}

std::string peer_listen_address(const Settings& settings, int last_port) {
  if (settings.peer_listen != kAuto) return settings.peer_listen;
  const auto kafka = parse_host_port(settings.kafka_listen), native = parse_host_port(native_listen_address(settings));
  if (!kafka) return {};  // opening that listener reports the error
  return host_port_text((native ? native : kafka)->host, kafka->port == kUsualKafkaPort ? kUsualPeerPort : last_port);
}

std::string token_issuer(const Settings& settings, const std::string& http_address,
                         const std::string& advertised_host) {
  const auto address = parse_host_port(http_address);
  if (!settings.auth_issuer.empty() || !address) return settings.auth_issuer;
  if (address->host.starts_with("127.") || address->host == "::1" || address->host == "localhost")
    return "http://" + http_address;
  return "https://" + host_port_text(advertised_host, address->port);
}

std::string http_listen_address(const Settings& settings) {
  return settings.http_listen == kAuto ? "127.0.0.1:8500" : settings.http_listen;
}

std::string dns_listen_address(const Settings& settings) {
  return settings.dns_listen == kAuto ? "127.0.0.1:8600" : settings.dns_listen;
}

std::vector<std::string> host_names(const Settings& settings) {
  std::vector<std::string> names;
  std::istringstream all(
      fmt::format("{},{},{}", settings.tls_names, settings.kafka_advertise, settings.native_advertise));
  for (std::string name; std::getline(all, name, ',');)
    if (const auto address = parse_host_port(name); !name.empty()) names.push_back(address ? address->host : name);
  return names;
}

DiscoveryOptions discovery_options(const Settings& settings) {
  const bool is_set = !settings.datacenter.empty();
  return {{is_set ? settings.datacenter : settings.environment, is_set},
          Networks::parse(settings.discovery_check_networks).value_or(Networks()),
          settings.discovery_unique_ids};
}

}  // namespace sluice::broker
