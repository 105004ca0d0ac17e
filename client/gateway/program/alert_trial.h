// `--alert-test` posts one alert to each receiver. It needs no broker, and opens no port. Owner: main.cc.
#pragma once

#include "client/gateway/program/flags.h"

namespace sluice::gateway {

/// Prints a line for each receiver that has taken the alert. Errors: io_error, with the reasons of the others.
base::Result<void> try_alerts(const Flags& flags);

}  // namespace sluice::gateway
