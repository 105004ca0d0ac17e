#include "client/cli/gateway/gateway.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/values.h"

namespace sluice::cli {

Command gateway_verb(Session& session, GatewayOptions& given, Command verb, std::function<int(const GatewaySet&)> run,
                     std::function<Result<void>()> check) {
  verb.flags.push_back(
      {"--name", "SET", "the set of gateways, as their own --name says [sluice-gateway]", &given.names.set});
  verb.flags.push_back(output_flag(given.output));
  verb.run = [&session, &given, run = std::move(run), check = std::move(check),
              example = verb.examples.front().command] {
    if (const auto named = gateway::check_set_name(given.names.set); !named)
      return session.misused("--name: " + visible(named.error().message),
                             "leave --name out, unless the gateways run with it");
    if (const auto checked = check ? check() : Result<void>(); !checked)
      return session.misused(visible(checked.error().message),
                             fmt::format("for example `{}`; --help explains the flags", example));
    const auto client = session.connect();
    return client ? run({session, *client, given.names}) : kFailed;
  };
  return verb;
}

Argument route_argument(std::string& into) { return {"ROUTE", "the route's name", &into, true, Completes::routes}; }
Argument webhook_argument(std::string& into) {
  return {"WEBHOOK", "the webhook's name", &into, true, Completes::webhooks};
}

int complain_of_missing(const GatewaySet& set, std::string_view what, const std::string& name) {
  if (set.session.options.if_exists) return set.session.skipped(name);
  return set.session.complain(
      ErrorCode::not_found, fmt::format("there is no {} '{}'", what, visible(name)),
      fmt::format("{} shows those that you may read", set.command(fmt::format("{} list", what))));
}

int complain_of_existing(const GatewaySet& set, std::string_view what, const std::string& name) {
  if (set.session.options.if_missing) return set.session.skipped(name);
  return set.session.complain(
      ErrorCode::name_taken, fmt::format("the {} '{}' exists", what, name),
      set.command(fmt::format("{} set", what), name) + " changes it" +
          (what == "webhook" ? fmt::format(", and {} prints its secret", set.command("webhook secret", name)) : ""));
}

int complain_of_unreadable(const GatewaySet& set, std::string_view what, const std::string& name,
                           std::string_view flaw) {
  return set.session.complain(
      fmt::format("cannot change the {} '{}': {}", what, visible(name), visible(flaw)),
      fmt::format("use a newer `sluice` if a newer release wrote it. Otherwise run {}, and add it again",
                  set.command(fmt::format("{} delete", what), name)));
}

int report_gateway_change(const GatewaySet& set, const GatewayOptions& given, std::string_view what,
                          std::string_view change, std::uint64_t revision) {
  if (given.wants_json()) return set.session.print(config_json({{what, given.name}, {"revision", revision}}));
  if (set.session.terminal.err) set.session.note(fmt::format("the {} '{}' is {}", what, visible(given.name), change));
  return kDone;
}

nlohmann::ordered_json last_change_json(const ConfigEntry& entry) {
  return {{"revision", entry.revision},
          {"time", moment_text(entry.changed_ms)},
          {"time_ms", entry.changed_ms},
          {"by", entry.by},
          {"comment", entry.comment}};
}

std::string last_change_text(const ConfigEntry& entry) {
  return shown_line("changed", fmt::format("{} by {}", moment_text(entry.changed_ms), entry.by)) +
         shown_line("comment", entry.comment);
}

std::string shown_line(std::string_view label, std::string_view value) {
  return value.empty() ? "" : fmt::format("{:<9} {}\n", label, visible(value));
}

Command gateway_verbs(Session& session) {
  Command routes{
      .name = "route", .summary = "lead callers of HTTP to services, topics and requests", .also = {"routes"}};
  for (const auto verb : {route_add_verb, route_list_verb, route_show_verb, route_set_verb, route_remove_verb})
    routes.commands.push_back(verb(session));
  Command webhooks{.name = "webhook", .summary = "post the records of a topic to a URL", .also = {"webhooks"}};
  for (const auto verb : {webhook_add_verb, webhook_list_verb, webhook_show_verb, webhook_set_verb, webhook_remove_verb,
                          webhook_secret_verb, webhook_rotate_verb})
    webhooks.commands.push_back(verb(session));
  Command family{
      .name = "gateway",
      .summary = "change the routes and webhooks of gateways, and watch them",
      .details =
          {"The program sluice-gateway serves callers of HTTP; `man 8 sluice-gateway` has its flags. The broker keeps "
           "the routes and webhooks, and running gateways follow each change at once."},
      .foreign = {{"run", "the gateway is a program of its own: `sluice-gateway --help`"}},
      .also = {"gateways"}};
  family.commands.push_back(std::move(routes));
  family.commands.push_back(std::move(webhooks));
  for (const auto verb : {gateway_status_verb, gateway_usage_verb}) family.commands.push_back(verb(session));
  return family;
}

}  // namespace sluice::cli
