// The control plane of one program: it serves ADS on a Unix socket. It follows the services that the program calls,
// and the callers of the program's own service. It has its own thread, which blocks all signals.
// Any thread may call the methods. The Client and the Identity must outlive the server.
// Owner: the agent.
#pragma once

#include <sluice/client.h>
#include <sluice/mesh.h>

#include <functional>
#include <memory>
#include <string>

#include "client/agent/xds/xds_options.h"

namespace sluice::agent::xds {

class XdsServer {
 public:
  /// These run on the server's thread, and must not block. Each may be empty.
  struct Events {
    std::function<void(const std::string&)> note;  ///< a line for the log: a rejection, a missing right, plaintext
    std::function<void()> changed;                 ///< accepted(), rejection() or turns_away() has changed
  };

  /// The socket listens when this returns. `identity` must have the service if `options.program_port` is set.
  static Result<std::unique_ptr<XdsServer>> start(Client& client, Identity& identity, Options options, Events events);
  virtual ~XdsServer() = default;  ///< No event runs after it.

  /// Opens or closes Envoy's port for callers. It is closed at the start, and accepted() does not depend on it.
  virtual void admit(bool open) = 0;
  /// Makes Envoy send new calls back to their callers, or stop that. A closed port still has its open connections.
  virtual void turn_away(bool turns_away) = 0;
  /// Whether Envoy has confirmed that it turns calls away.
  virtual bool turns_away() const = 0;
  /// Whether a connected peer has accepted a whole configuration. It is false again when that peer is gone.
  /// A gRPC program with a port must have accepted the list of its callers.
  virtual bool accepted() const = 0;
  /// Why a connected peer refuses its newest configuration, such as a port in use. Empty if none does.
  virtual std::string rejection() const = 0;
};

}  // namespace sluice::agent::xds
