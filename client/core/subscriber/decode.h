// Turns the batches of a delivery into records. Pure. Owner: Poller.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice {

/// Fills the records of `decoded`, and its offsets. A batch that can't be read adds to `corrupt`.
void decode_delivery(Inbox::Decoded& decoded, std::vector<SubscriptionNotice>& corrupt);

}  // namespace sluice
