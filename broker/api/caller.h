// The client for which a listener calls the broker. Every call of BrokerApi has a
// Caller, so that no way into the broker can leave it out. It travels with a request
// that another thread answers. Immutable, and shared by the requests of a connection.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "broker/core/access/login.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

struct Caller {
  /// Clients choose their own ids; longer ones are cut.
  static constexpr std::size_t kMostClientIdBytes = 255;

  Login login = {};
  std::string address = {};                   ///< of the client
  std::string client_id = {};                 ///< the name that the client gives itself
  std::weak_ptr<const void> connection = {};  ///< expires when the client's connection ends
  SteadyTime connected_at = {};               ///< known only for Kafka's clients
  SteadyTime added_offsets_at = {};           ///< the arrival of the connection's last AddOffsetsToTxn
  bool only_plans = false;                    ///< it asks the console's API for a plan, so its denials are not recorded

  /// The address without its port. `10.0.0.7:51234` and `[::ffff:10.0.0.7]:51234` are both 10.0.0.7.
  std::string_view host() const {
    std::string_view host = std::string_view(address).substr(0, address.rfind(':'));
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    constexpr std::string_view kMapped = "::ffff:";
    if (host.starts_with(kMapped) && host.find('.') != std::string_view::npos) host.remove_prefix(kMapped.size());
    return host;
  }
};
using CallerPtr = std::shared_ptr<const Caller>;

/// Returns the caller of a request with this client id. That is
/// `current`, unless the connection's client id has changed. It keeps the login.
inline CallerPtr caller_named(CallerPtr current, std::string_view client_id, const std::string& address,
                              const std::shared_ptr<const void>& connection, SteadyTime connected_at = {}) {
  client_id = client_id.substr(0, Caller::kMostClientIdBytes);
  if (current && current->client_id == client_id) return current;
  return std::make_shared<const Caller>(
      Caller{current ? current->login : Login(), address, std::string(client_id), connection, connected_at});
}

/// Returns the same client after an AddOffsetsToTxn. It sends its positions only when it has the answer.
inline CallerPtr caller_adding_offsets(Caller caller, SteadyTime now) {
  caller.added_offsets_at = now;
  return std::make_shared<const Caller>(std::move(caller));
}

/// Returns the same client with another login.
inline CallerPtr caller_as(const Caller& caller, Login login) {
  return std::make_shared<const Caller>(
      Caller{std::move(login), caller.address, caller.client_id, caller.connection, caller.connected_at});
}

}  // namespace sluice::broker
