// A gateway's figures in the text format of Prometheus. docs/reference/gateway.md lists them. Pure. Owner: Process.
#pragma once

#include <string>

#include "client/gateway/alerts/alerter.h"
#include "client/gateway/definitions/figures.h"

namespace sluice::gateway {

std::string metrics_page(const Figures& figures, const alerts::Counts& alerts);

}  // namespace sluice::gateway
