// These functions find the broker that uses a data directory. They read the kernel's tables and never take the lock of
// the directory: a broker that starts at that moment would fail. Processes of other containers are not seen. Stateless.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

namespace sluice::broker {

/// The process that has locked this data directory.
std::optional<pid_t> find_running_broker(const std::string& data_dir);
/// Whether that process listens on this port. Also true if its sockets can't be read.
bool may_listen_on(pid_t process, int port);

}  // namespace sluice::broker
