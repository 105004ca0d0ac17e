// The figures of the service registry, for metrics and for `sluice status`. Plain values of a bounded size.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/registry/instance.h"
#include "broker/core/registry/marked_service.h"
#include "broker/core/registry/policy_row.h"
#include "broker/core/registry/rollout.h"

namespace sluice::broker {

struct RegistryStats {
  static constexpr std::size_t kMostServices = 1'000;
  struct Service {
    std::string name;
    std::array<std::uint32_t, kStateNames.size()> by_state = {};
  };
  std::vector<Service> services = {};
  std::vector<std::string> unavailable = {};  ///< the first services without an instance that is up
  std::size_t unavailable_count = 0;
  std::vector<std::string> refusing = {};  ///< the first services with an instance that refuses a setting
  std::size_t refusing_count = 0;
  std::vector<MarkedService> marked = {};  ///< of up to kMostServices services
  std::size_t marked_services = 0;
  std::array<std::size_t, kCheckKindNames.size()> leases = {};
  std::uint64_t became_suspect = 0, became_down = 0, forgotten = 0, taken_over = 0;
  bool holds = false;                          ///< as LeaseBook::holds()
  std::vector<SeenRollout> rollouts = {};      ///< up to kMostServices; those that have stood still longest come first
  std::vector<MeshedService> meshed = {};      ///< up to kMostServices; those that their policy cuts off come first
  std::vector<StandInVersion> stand_ins = {};  ///< up to kMostServices
};

}  // namespace sluice::broker
