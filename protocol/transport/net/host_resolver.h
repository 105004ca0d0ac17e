// The seam for the addresses of host names that clients have registered. The real one asks the system on helper threads.
// Thread safety: the loop's thread. A resolver never outlives its loop. Owner: protocol/transport/net.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "protocol/base/unique_function.h"

namespace sluice::broker {

class EventLoop;

class HostResolver {
 public:
  /// It has each name that was asked for. An unknown name has no addresses.
  using Found = std::map<std::string, std::vector<std::string>>;

  virtual ~HostResolver() = default;
  /// `done` may be called inside this call. It is not called after the resolver's end.
  virtual void resolve(const std::set<std::string>& names, UniqueFunction<void(Found)> done) = 0;
  /// Whether this machine has the address.
  virtual bool is_own(const std::string& address) const = 0;
};

/// It has a NameCache with the rules for services.
std::unique_ptr<HostResolver> make_host_resolver(EventLoop& loop);

}  // namespace sluice::broker
