// The broker of a program that names none. The command line reads the same variables.
#pragma once

#include <sluice/client.h>

namespace sluice {

/// Whether the options have the default address, although SLUICE_BROKER names another broker.
bool overlooks_environment(const ClientOptions& options);

}  // namespace sluice
