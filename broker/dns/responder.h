// Answers DNS messages from the registry. ldns reads and writes the messages.
//
// No record may be cached, nor may the lack of one. A response that is too long for its transport is cut, and has the TC
// bit. Thread safety: the platform's thread. Owner: DnsServer.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/dns/zone.h"
#include "protocol/base/bytes.h"
#include "protocol/base/random.h"
#include "protocol/transport/net/host_resolver.h"

namespace sluice::broker {

/// The number of queries by type and by response code. The names are constants.
using DnsStats = std::map<std::pair<std::string_view, std::string_view>, std::uint64_t>;

class DnsResponder {
 public:
  enum class Transport : std::uint8_t { udp, tcp };

  /// The resolver must not call back after this object's end.
  DnsResponder(const RegistryView& registry, const ClusterView& cluster, Datacenter datacenter, HostResolver& resolver,
               Random& random)
      : zone_(registry, cluster, std::move(datacenter), random), resolver_(resolver) {}

  /// `done` gets nothing for a message that is no query. It is called inside this call, unless the answer waits for the
  /// addresses of a host name.
  void answer(ByteSpan message, Transport transport, UniqueFunction<void(std::vector<std::byte>)> done);
  const DnsStats& stats() const { return stats_; }

 private:
  Zone zone_;
  HostResolver& resolver_;
  std::size_t waiting_bytes_ = 0;  ///< of the answers that wait, roughly
  DnsStats stats_;
};

}  // namespace sluice::broker
