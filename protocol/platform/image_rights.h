// The rights on repositories of images. They are rules for a topic name that no topic can have, so Kafka's tools and
// earlier releases keep them. Pure. Owners: `sluice auth` makes the rules, and the gateway's registry checks them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/right.h"

namespace sluice::broker {

inline constexpr std::string_view kRepositoryRules = "objects.oci.repo/";

inline constexpr Right kToPull{Resource::topic, Operation::read};
inline constexpr Right kToPush{Resource::topic, Operation::write};
inline constexpr Right kToDeleteImages{Resource::topic, Operation::remove};

inline std::string repository_rule_name(std::string_view repository) {
  return std::string(kRepositoryRules).append(repository);
}

/// The repository, or the start of repositories, that a rule names; nullopt: it is about something else.
constexpr std::optional<std::string_view> repository_in(Resource resource, std::string_view name) {
  if (resource != Resource::topic || !name.starts_with(kRepositoryRules)) return std::nullopt;
  return name.substr(kRepositoryRules.size());
}

}  // namespace sluice::broker
