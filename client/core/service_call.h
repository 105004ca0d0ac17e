// A request's search for a node that has its service.
// Invariant: a request is sent again only after a refusal, so at most one service gets it.
// Thread safety: the loop's thread.
#pragma once

#include "client/core/core.h"

namespace sluice {

/// Sends the request to any node. If nobody serves its subject there, up to two other nodes are asked.
void ask_service(std::shared_ptr<Core> core, std::shared_ptr<native::pb::Request> question, SharedBytes body,
                 SteadyTime deadline, Answer done);

}  // namespace sluice
