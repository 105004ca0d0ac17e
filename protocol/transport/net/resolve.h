// Resolves host names to addresses. Thread safety: any thread. The functions block. Owner: protocol/transport/net.
#pragma once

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

/// Returns all addresses of `host`, in the order that the system prefers. Errors: as for resolve_to_listen().
Result<std::vector<std::string>> resolve_to_connect(const std::string& host);
bool is_numeric_host(const std::string& host);

/// The name of this machine with its domain, as `hostname --fqdn` finds it.
std::string full_host_name();

}  // namespace sluice::broker
