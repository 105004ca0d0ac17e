// Looks into replies that have an error for each partition. Pure.
#pragma once

#include "client/core/connection.h"

namespace sluice {

/// Whether the reply to a question of this kind lacks a partition only because its leader changes, or because its
/// topic is being created.
bool lacks_a_leader(native::FrameKind question, const native::Frame& frame);

}  // namespace sluice
