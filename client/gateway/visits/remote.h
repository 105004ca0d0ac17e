// The place from which a call comes, also behind trusted proxies. Pure. Owner: a Visit.
#pragma once

#include <span>
#include <string>

#include "protocol/transport/web/server/exchange.h"

namespace sluice::gateway {

struct Remote {
  web::IpAddress address;
  std::string address_text;
  bool https = false;
  bool confidential = false;  ///< it may send credentials

  /// Behind a trusted proxy, the address is the last entry of X-Forwarded-For that is not trusted.
  static Remote of(const web::Peer& peer, const web::Fields& request, std::span<const web::IpRange> trusted);
};

}  // namespace sluice::gateway
