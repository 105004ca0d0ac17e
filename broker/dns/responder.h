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

#include "broker/core/registry/registry_view.h"
#include "protocol/base/bytes.h"
#include "protocol/base/random.h"

namespace sluice::broker {

/// The number of queries by type and by response code. The names are constants.
using DnsStats = std::map<std::pair<std::string_view, std::string_view>, std::uint64_t>;

class DnsResponder {
 public:
  enum class Transport : std::uint8_t { udp, tcp };

  DnsResponder(const RegistryView& registry, std::string environment, Random& random)
      : registry_(registry), environment_(std::move(environment)), random_(random) {}

  /// Returns nothing for a message that is no query.
  std::vector<std::byte> answer(ByteSpan message, Transport transport);
  const DnsStats& stats() const { return stats_; }

 private:
  const RegistryView& registry_;
  const std::string environment_;
  Random& random_;
  DnsStats stats_;
};

}  // namespace sluice::broker
