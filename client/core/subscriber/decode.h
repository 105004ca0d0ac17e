// Turns the batches of a delivery into records. Pure. Owner: Poller.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice {

/// Fills the records of `decoded`, and returns the offset behind them. A batch that can't be read adds to `corrupt`.
std::int64_t decode_delivery(Inbox::Decoded& decoded, std::vector<SubscriptionNotice>& corrupt);

}  // namespace sluice
