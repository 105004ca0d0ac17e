// `sluice gateway`: the parts that its verbs share.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "client/cli/gateway/gateway_set.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

struct GatewayOptions {
  gateway::Names names;
  std::string output = "table";
  std::string name;  ///< of the route or the webhook
  std::string comment;
  bool yes = false, take_over = false;

  bool wants_json() const { return output == "json"; }
};

/// Adds --name and --output to a verb. The verb then calls `check`, connects, and calls `run`. `run` must keep `given` alive.
Command gateway_verb(Session& session, GatewayOptions& given, Command verb, std::function<int(const GatewaySet&)> run,
                     std::function<Result<void>()> check = {});
Argument route_argument(std::string& into);
Argument webhook_argument(std::string& into);

// `what` is "route" or "webhook". These return the exit status.
int complain_of_missing(const GatewaySet& set, std::string_view what, const std::string& name);
int complain_of_existing(const GatewaySet& set, std::string_view what, const std::string& name);
int complain_of_unreadable(const GatewaySet& set, std::string_view what, const std::string& name,
                           std::string_view flaw);
int report_gateway_change(const GatewaySet& set, const GatewayOptions& given, std::string_view what,
                          std::string_view change, std::uint64_t revision);

/// The last change of a key.
nlohmann::ordered_json last_change_json(const ConfigEntry& entry);
std::string last_change_text(const ConfigEntry& entry);
/// One line of a `show`.
std::string shown_line(std::string_view label, std::string_view value);

Command route_add_verb(Session& session);
Command route_set_verb(Session& session);
Command route_remove_verb(Session& session);
Command route_list_verb(Session& session);
Command route_show_verb(Session& session);
Command webhook_add_verb(Session& session);
Command webhook_set_verb(Session& session);
Command webhook_remove_verb(Session& session);
Command webhook_secret_verb(Session& session);
Command webhook_rotate_verb(Session& session);
Command webhook_list_verb(Session& session);
Command webhook_show_verb(Session& session);
Command gateway_status_verb(Session& session);
Command gateway_usage_verb(Session& session);

/// `GET,PUT api.example/orders`
std::string route_place_text(const StoredRoute& route);
/// `service orders`
std::string route_target_text(const StoredRoute& route);
nlohmann::ordered_json stored_route_json(const std::string& name, const StoredRoute& route);

std::string new_webhook_salt();
/// Prints the present secret of the webhook `given.name`. Returns the exit status.
int print_webhook_secret(const GatewaySet& set, const GatewayOptions& given);
/// Reads a webhook to change it. If it is missing or has an error, this reports the reason and returns nothing.
std::optional<StoredWebhook> webhook_to_change(const GatewaySet& set, const std::string& name);

}  // namespace sluice::cli
