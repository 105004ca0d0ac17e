// A rollout moves the calls of a service to a new version. `sluice rollout` does the work, and keeps its state in the row
// of the service's split. The broker only shows that state, and notices if the row stands still. Plain values.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/base/clock.h"
#include "protocol/platform/route_choice.h"

namespace sluice::broker {

/// The member `rollout` of a row `route/SERVICE`. Route.Rollout in protocol/native/instances.proto explains the fields.
struct RolloutRow {
  std::string version;
  std::uint32_t percent = 0;
  std::uint64_t run = 0, beat = 0;
  Split before;
};

/// A rollout as one node sees it.
struct SeenRollout {
  std::string service, version;
  std::uint32_t percent = 0;
  Nanos still_for{0};  ///< since the row's last change or the node's start, by the node's steady clock
};

/// See RegistryView::stand_in().
struct StandInVersion {
  std::string service, version;
};

}  // namespace sluice::broker
