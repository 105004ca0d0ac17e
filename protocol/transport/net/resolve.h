// Resolves host names to addresses. Thread safety: any thread. The functions block. Owner: protocol/transport/net.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "protocol/base/error.h"

namespace sluice::broker {

/// Returns the addresses of `host` that this machine has, as text, each once. An address
/// resolves to itself, and an empty host to every IPv4 interface. Errors: not_ready (the
/// name service does not answer yet), config (it does not know the name).
Result<std::vector<std::string>> resolve_to_listen(const std::string& host);

/// Checks whether a process could listen there at this moment. It binds the
/// address for a moment, and does not listen. Errors: in_use, io_error.
Result<void> check_address(const std::string& address, int port);

/// Returns all addresses of `host`, in the order that the system prefers. Errors: config.
Result<std::vector<std::string>> resolve_to_connect(const std::string& host);
bool is_numeric_host(const std::string& host);

/// The name of this machine with its domain, as `hostname --fqdn` finds it.
std::string full_host_name();

/// The addresses of a few hosts. It never blocks: a thread looks a name up again whenever it is used.
class NameCache : public std::enable_shared_from_this<NameCache> {
 public:
  /// The addresses of a host take turns. Errors: not_ready (the first look-up is under way), config.
  Result<std::string> next_address(const std::string& host);

 private:
  struct Name {
    std::vector<std::string> addresses;  ///< of the last look-up that succeeded
    Error error{Errc::not_ready, "its name is being looked up"};
    std::size_t uses = 0;
    bool looking = false;
  };
  std::mutex mutex_;
  std::map<std::string, Name> names_;
};

}  // namespace sluice::broker
