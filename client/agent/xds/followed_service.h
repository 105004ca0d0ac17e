// Keeps the Destination of one service fresh. It looks up host names, and asks again for a right that is missing.
//
// Invariants: a slow name service delays only the first destination, and never a drain. No event runs inside the
// constructor. Thread safety: the loop's thread. Owner: the XdsServer.
#pragma once

#include <sluice/client.h>

#include <functional>

#include "client/agent/xds/destination.h"
#include "protocol/base/deadline.h"
#include "protocol/base/lifetime.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/host_resolver.h"

namespace sluice::agent::xds {

class FollowedService {
 public:
  struct Context {
    Client& client;
    std::shared_ptr<broker::EventLoop> loop;
    std::unique_ptr<broker::HostResolver> resolver;
    std::string user;
    std::vector<Upstream> upstreams;
    std::function<void(const std::string& service, const Destination&)> changed;
    std::function<void(const std::string&)> note;
  };

  FollowedService(const Context& context, std::string name);

 private:
  void follow();
  void take_change();
  void take_failure(const Error& failure);
  void look_up();
  void take_list();
  void publish();
  /// Logs a line unless it equals the `last` one.
  void tell(std::string& last, std::string line) const;

  const Context& context_;
  const std::string name_;
  Service service_;
  Destination destination_;
  std::set<std::string> host_names_;
  HostAddresses hosts_;
  unsigned failures_ = 0;  ///< in a row
  std::string told_state_, told_address_;
  Deadline first_list_, next_attempt_, next_look_up_, handover_;
  Lifetime following_, looking_up_;
};

}  // namespace sluice::agent::xds
