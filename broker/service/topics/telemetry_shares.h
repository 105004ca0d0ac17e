// Divides the budget of telemetry among its topics.
#pragma once

namespace sluice::broker {

class TelemetryShares {};

}  // namespace sluice::broker
