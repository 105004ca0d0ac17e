// `sluice service`: the parts that its verbs share.
#pragma once

#include <sluice/discovery.h>

#include <nlohmann/json_fwd.hpp>

#include "client/cli/verbs.h"
#include "protocol/platform/port_number.h"

namespace sluice::cli {

/// The flags that describe an instance.
struct InstanceFlags {
  std::string id, version;
  std::vector<std::string> tags, meta, endpoints;
  std::int64_t weight = 1;

  std::vector<Flag> flags();
  /// If the flags are wrong, it reports the reason and returns nothing.
  std::optional<RegisterOptions> options(const Session& session, const std::string& service) const;
};

using agent::complain_of_service;

Argument service_argument(Target into, bool required = true);
std::string split_text(const std::vector<RoutePart>& split);
nlohmann::ordered_json split_json(const std::vector<RoutePart>& split);
/// Adds `rollout` to the JSON of a service that has one under way. Returns `1.5.0 at 25 %`, or an empty text.
std::string add_rollout(const Catalog& catalog, const std::string& service, nlohmann::ordered_json& json);

Command service_list_verb(Session& session);
Command service_show_verb(Session& session);
Command service_watch_verb(Session& session);
Command service_resolve_verb(Session& session);
Command service_run_verb(Session& session);
Command service_register_verb(Session& session);
Command service_drain_verb(Session& session);
Command service_remove_verb(Session& session);
Command service_route_verb(Session& session);

/// Whether the value of --check begins like a check. The broker reads the rest.
bool is_check(std::string_view text);

}  // namespace sluice::cli
