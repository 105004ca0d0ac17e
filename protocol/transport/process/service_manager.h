// Tells the service manager about the process, as sd_notify(3) describes.
#pragma once

#include <string_view>

namespace sluice::broker {

/// Sends a state such as `READY=1` to systemd if it started the process as a service of Type=notify (NOTIFY_SOCKET).
void tell_service_manager(std::string_view state);

}  // namespace sluice::broker
