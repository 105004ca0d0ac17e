// See broker_address.h.
#include "client/core/broker_address.h"

#include <fmt/format.h>

namespace sluice {

base::Result<broker::HostPort> parse_broker_address(std::string_view text) {
  // The name service must not get a secret.
  if (text.starts_with("slu_"))
    return fail(Errc::config,
                "this is a secret, not an address: give the whole connection line, which begins with sluice://");
  const bool has_port = text.find(':', text.starts_with('[') ? text.find(']') : 0) != std::string_view::npos;
  if (text.empty() || has_port) return broker::parse_host_port(text);
  return broker::parse_host_port(fmt::format("{}:{}", text, kNativePort));
}

}  // namespace sluice
